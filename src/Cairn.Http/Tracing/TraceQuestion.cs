namespace Cairn.Http.Tracing;

/// <summary>Begins a trace on a node, or collects what it has gathered and renews its lease.</summary>
/// <param name="Id">Names the trace on all nodes.</param>
/// <param name="Filter">Selects requests.</param>
/// <param name="Rate">Requests a second for the whole cluster, and the size of each node's sample. Zero ends the trace.</param>
/// <param name="HasSpans">Whether to record where the time went.</param>
public sealed record TraceQuestion(Guid Id, RequestFilter Filter, int Rate, bool HasSpans);
