namespace Cairn.Objects.Layout;

/// <summary>A condition for an operation: a partition must keep a number of its first positions.</summary>
/// <param name="Count">The number of positions that must remain. It is at least 1.</param>
/// <param name="Among">The number of positions that count, from the first one on.</param>
internal readonly record struct MarginNeed(int Count, int Among);
