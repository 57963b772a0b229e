namespace Cairn.Import.Grids;

/// <summary>A text file or a sheet as rows of cells.</summary>
/// <param name="Rows">Can be read more than once, one reader at a time.</param>
/// <param name="HasFixedWidth">A row with fewer cells than the header is cut short.</param>
/// <param name="PrefersPoint">Commas separate the fields, so 1.234 is no whole number.</param>
internal sealed record Grid(IEnumerable<GridRow> Rows, bool HasFixedWidth, bool PrefersPoint);
