namespace Cairn.Operator.Stores.Planning;

/// <summary>The facts about the agreed layout that do not belong to a single node.</summary>
/// <param name="Epoch">The version of the layout.</param>
/// <param name="Width">The number of shards of an object.</param>
/// <param name="DrainedDrives">The number of drives that have ever left the store.</param>
/// <param name="Move">A sentence about the move in progress, or null if the layout is at rest.</param>
internal sealed record ObservedLayout(long Epoch, int Width, int DrainedDrives, string? Move);
