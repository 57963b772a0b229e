namespace Cairn.Objects.Engine.Quorum;

/// <summary>The calls of this node to one drive since the node started. Calls that are answered from memory do not count.</summary>
/// <param name="Reads">Reads and listings.</param>
/// <param name="Writes">All other calls.</param>
/// <param name="Errors">Calls that timed out, or met a failing device or damaged data.</param>
/// <param name="Waited">The sum of the times of all calls.</param>
public readonly record struct DriveCallCounts(long Reads, long Writes, long Errors, TimeSpan Waited);
