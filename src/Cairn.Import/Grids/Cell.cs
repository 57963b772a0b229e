namespace Cairn.Import.Grids;

internal readonly record struct Cell(string Text, CellOrigin Origin = CellOrigin.Typed)
{
    public bool IsEmpty => string.IsNullOrWhiteSpace(Text);
}
