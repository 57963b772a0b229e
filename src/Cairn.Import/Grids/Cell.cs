namespace Cairn.Import.Grids;

internal readonly record struct Cell(string Text, CellOrigin Origin = CellOrigin.Typed)
{
    /// <summary>The reader has removed spaces from its ends.</summary>
    public bool IsTrimmed { get; init; }

    public bool IsEmpty => string.IsNullOrWhiteSpace(Text);
}
