namespace Cairn.Client.Sql;

/// <summary>What a user can say about a file: the flags of cairn sql import, which are also the parameters of the route.</summary>
public static class ImportFlags
{
    public static IReadOnlyList<(string Name, string Value, string Help)> All { get; } =
    [
        ("separator", "char", "The field separator of a text file; use tab for the tab character."),
        ("decimal", "comma|point", "The decimal separator in numbers."),
        ("dates", "dmy|mdy", "The date order: 01/02/2024 is in February (dmy) or January (mdy)."),
        ("time-zone", "zone", "The time zone for times without one, such as Europe/Berlin (default: UTC)."),
        ("encoding", "name", "The character encoding, such as windows-1250 or shift_jis."),
        ("header-line", "number", "The line that has the column names; 0 if there is none."),
        ("last-line", "number", "The last line to load. Later lines, such as totals, are skipped."),
        ("sheet", "name", "The sheet to load, if the workbook has several."),
        ("id-column", "name", "The column that becomes the id of a row (default: id)."),
        ("timestamp-column", "name", "The column that becomes the timestamp of a row; none uses the load time (default: timestamp)."),
        ("types", "list", "The types of new columns, such as 'zip:string;price:decimal(10,2)'."),
    ];

    public static IReadOnlyList<string> Parameters { get; } = [.. All.Select(flag => ToParameter(flag.Name))];

    public static string ToParameter(string name) => name.Replace('-', '_');
}
