namespace Cairn.Client.Sql;

/// <summary>What a user can say about a file: the flags of cairn sql import, which are also the parameters of the route.</summary>
public static class ImportFlags
{
    public static IReadOnlyList<(string Name, string Value, string Help)> All { get; } =
    [
        ("separator", "char", "The field separator of a text file; use tab for the tab character."),
        ("decimal", "comma|point", "The decimal separator in numbers."),
        ("dates", "dmy|mdy", "The order of day and month in dates: 01/02/2024 is February 1 with dmy, and January 2 with mdy."),
        ("time-zone", "zone", "The time zone, such as Europe/Berlin, of timestamps that have no offset (default: UTC)."),
        ("encoding", "name", "The character encoding, such as windows-1250 or shift_jis."),
        ("header-line", "number", "The line that has the column names; 0 if there is none."),
        ("last-line", "number", "The last line to load. Later lines, such as totals, are skipped."),
        ("sheet", "name", "The sheet to load, if the workbook has several."),
        ("id-column", "name", "The column that becomes the id of a row (default: id)."),
        ("timestamp-column", "name", "The column that becomes the timestamp of a row (default: timestamp). "
            + "Specify none to use the time of the load."),
        ("types", "list", "The types of new columns, such as 'zip:string;price:decimal(10,2)'."),
    ];

    public static IReadOnlyList<string> Parameters { get; } = [.. All.Select(flag => ToParameter(flag.Name))];

    public static string ToParameter(string name) => name.Replace('-', '_');
}
