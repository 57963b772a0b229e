using Cairn.Client.Admin;

namespace Cairn.Telemetry.History;

/// <summary>One node's answer for a <see cref="HistoryRange"/>. Intervals in which it did not run have no row.</summary>
public sealed record HistoryExcerpt(HistoryRow[] Rows, MetricMark[] Marks);
