namespace Cairn.Objects.Engine.Quorum;

/// <summary>
/// The calls of this node to one drive since the node started. Calls that complete at once, from memory, are not
/// counted.
/// </summary>
/// <param name="Reads">Calls that change nothing, such as reads and listings.</param>
/// <param name="Writes">All other calls.</param>
/// <param name="Errors">Calls that timed out, or that failed because of the device or damaged data.</param>
/// <param name="Waited">The total duration of all calls.</param>
public readonly record struct DriveCallCounts(long Reads, long Writes, long Errors, TimeSpan Waited);
