namespace Cairn.Tables.Engine;

/// <summary>The structure of one CSV object.</summary>
/// <param name="Separator">Separates fields.</param>
/// <param name="NewLine">Separates records.</param>
/// <param name="SkippedRows">The number of records before the header or, without a header, before the data.</param>
/// <param name="Header">The text of each field in the header, or null if there is no header.</param>
/// <param name="Names">The column of each field, or null for a field that is not used.</param>
public sealed record CsvDialect(
    char Separator, string NewLine, int SkippedRows, IReadOnlyList<string>? Header, IReadOnlyList<string?> Names);
