namespace Cairn.Import.Grids;

internal enum CellOrigin
{
    /// <summary>Text as a person may have typed a number or a date.</summary>
    Typed,

    /// <summary>Marked as text.</summary>
    Text,

    /// <summary>A spreadsheet's number or date, written with a decimal point and the year first.</summary>
    Exact,
}
