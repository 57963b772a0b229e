namespace Cairn.Cli.Commands;

/// <summary>What a user can say about a file: the flags of cairn sql import, which are also the parameters of the route.</summary>
public static class ImportFlags
{
    public static IReadOnlyList<(string Name, string Value, string Help)> All { get; } =
    [
        ("separator", "char", "Between the fields of a text file; tab for a tabulator."),
        ("decimal", "comma|point", "The sign before the fraction of a number."),
        ("dates", "dmy|mdy", "Whether 01/02/2024 is in February or in January."),
        ("time-zone", "zone", "Of times that name none, such as Europe/Berlin (default: UTC)."),
        ("encoding", "name", "Such as windows-1250 or shift_jis."),
        ("header-line", "number", "The line with the names of the columns; 0 if there is none."),
        ("last-line", "number", "Lines behind it, such as totals, are left out."),
        ("sheet", "name", "Of a workbook that has several."),
        ("id-column", "name", "The column that becomes the id of a row (default: id)."),
        ("timestamp-column", "name", "The column that becomes the timestamp of a row; none for the time of the load (default: timestamp)."),
        ("types", "list", "Of new columns, such as 'zip:string;price:decimal(10,2)'."),
    ];

    public static IReadOnlyList<string> Parameters { get; } = [.. All.Select(flag => ToParameter(flag.Name))];

    internal static string ToParameter(string name) => name.Replace('-', '_');
}
