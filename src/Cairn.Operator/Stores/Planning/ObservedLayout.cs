namespace Cairn.Operator.Stores.Planning;

/// <summary>The facts about the agreed layout that do not belong to a single node.</summary>
/// <param name="Epoch">The version of the layout.</param>
/// <param name="Code">The erasure code. While the code changes, this is the new one.</param>
/// <param name="DrainedDrives">The number of drives that have ever left the store.</param>
/// <param name="Move">A sentence about the move or code change in progress, or null if the layout is at rest.</param>
internal sealed record ObservedLayout(long Epoch, ObservedCode Code, int DrainedDrives, string? Move);
