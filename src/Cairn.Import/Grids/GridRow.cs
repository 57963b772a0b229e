namespace Cairn.Import.Grids;

/// <param name="Line">Where it begins, from 1.</param>
/// <param name="Cells">From the left.</param>
internal sealed record GridRow(long Line, IReadOnlyList<Cell> Cells)
{
    public int Filled => Cells.Count(cell => !cell.IsEmpty);

    public Cell this[int column] => column < Cells.Count ? Cells[column] : new Cell("");
}
