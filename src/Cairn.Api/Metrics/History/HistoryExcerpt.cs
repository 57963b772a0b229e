using Cairn.Client.Admin;

namespace Cairn.Api.Metrics.History;

/// <summary>One node's answer for a <see cref="HistoryRange"/>. Intervals in which it did not run have no row.</summary>
internal sealed record HistoryExcerpt(HistoryRow[] Rows, MetricMark[] Marks);
