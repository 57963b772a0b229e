using Cairn.Client.Admin;

namespace Cairn.Http.Tracing;

/// <summary>What a node has traced since it was last asked.</summary>
/// <param name="Sample">Each matching request had the same chance to be in it.</param>
/// <param name="Matched">All matching requests.</param>
/// <param name="IsRefused">The node feeds too many traces already.</param>
public sealed record TraceAnswer(IReadOnlyList<RequestReport> Sample, long Matched, bool IsRefused = false);
