namespace Cairn.Tables.Streaming;

/// <summary>What one node knows of a source. The counters start with the process.</summary>
/// <param name="Name">The name of the source.</param>
/// <param name="State">It is Failing only for an error of this node.</param>
/// <param name="Lag">The lag of this node's partitions, or null if it is unknown.</param>
/// <param name="Rows">The number of rows that this node has written or deleted.</param>
/// <param name="Rejected">The number of messages that it has rejected.</param>
/// <param name="Errors">The number of its failed attempts.</param>
/// <param name="Misfits">The number of its rows that have a value in the column _rest.</param>
public sealed record SourceMetrics(string Name, SourceState State, long? Lag, long Rows, long Rejected, long Errors, long Misfits);
