using System.Globalization;
using System.Text;
using Cairn.Tables;
using Cairn.Tables.Rows;
using Cairn.Tables.Schemas;

namespace Cairn.Import;

/// <summary>What a user says about a file. Whatever is null is found out from the file, or asked for if that leaves a doubt.</summary>
public sealed record ImportOptions
{
    internal const string UtcNote = "Timestamps without a time zone were read as UTC; to use another zone, set the option time_zone.";

    static ImportOptions() => Encoding.RegisterProvider(CodePagesEncodingProvider.Instance);

    public Encoding? Encoding { get; init; }

    public char? Separator { get; init; }

    public bool? HasDecimalComma { get; init; }

    public bool? IsDayFirst { get; init; }

    /// <summary>For times that name no zone; null means UTC.</summary>
    public TimeZoneInfo? TimeZone { get; init; }

    /// <summary>0: the file has no header.</summary>
    public int? HeaderLine { get; init; }

    public int? LastLine { get; init; }

    public string? Sheet { get; init; }

    public string IdColumn { get; init; } = FixedColumns.Id.Name;

    public string TimestampColumn { get; init; } = FixedColumns.Timestamp.Name;

    /// <summary>Iceberg types by the cleaned names of columns.</summary>
    public IReadOnlyDictionary<string, string> Types { get; init; } = new Dictionary<string, string>();

    /// <summary>The same for the columns that the table has.</summary>
    internal IReadOnlyDictionary<string, string> TableTypes { get; init; } = new Dictionary<string, string>();

    /// <summary>The table's rules for names. Null for a table that does not exist.</summary>
    internal KeyNames? Names { get; init; }

    /// <summary>The table has only its declared columns, so no name of a column has a special meaning.</summary>
    internal bool IsExact { get; private init; }

    /// <param name="find">Gives the text of an option, or null.</param>
    public static ImportOptions Parse(Func<string, string?> find)
    {
        T? Read<T>(string name, string accepted, Func<string, T?> parse)
        {
            try
            {
                return find(name) is not { Length: > 0 } text ? default : parse(text) ?? throw new FormatException();
            }
            catch (Exception failure) when (failure is FormatException or ArgumentException or OverflowException or NotSupportedException
                or TimeZoneNotFoundException or InvalidTimeZoneException or System.Security.SecurityException)
            {
                throw TableException.Invalid($"The option {name} must be {accepted}.");
            }
        }

        static int? Line(string text) => int.Parse(text, NumberStyles.None, CultureInfo.InvariantCulture);
        return new ImportOptions
        {
            Encoding = Read("encoding", "a name such as utf-8, windows-1252 or shift_jis", Encoding.GetEncoding),
            Separator = Read<char?>("separator", "one character, or tab", text => text == "tab" ? '\t' : char.Parse(text)),
            HasDecimalComma = Read<bool?>("decimal", "comma or point", text => text == "comma" ? true : text == "point" ? false : null),
            IsDayFirst = Read<bool?>("dates", "dmy or mdy", text => text == "dmy" ? true : text == "mdy" ? false : null),
            TimeZone = Read("time_zone", "a time zone known to the node, such as Europe/Berlin", TimeZoneInfo.FindSystemTimeZoneById),
            HeaderLine = Read("header_line", "a line number, or 0 for none", Line),
            LastLine = Read("last_line", "a line number", Line),
            Sheet = find("sheet"),
            IdColumn = ColumnName.Clean(find("id_column") ?? FixedColumns.Id.Name),
            TimestampColumn = ColumnName.Clean(find("timestamp_column") ?? FixedColumns.Timestamp.Name),
            Types = Read("types", "a list such as zip:string;price:decimal(10,2)", ParseTypes) ?? [],
        };
    }

    internal ImportOptions ForExactTable()
    {
        if (IdColumn is not ("id" or "none") || TimestampColumn is not ("timestamp" or "none"))
        {
            throw TableException.Invalid("The options id_column and timestamp_column do not apply to an exact table. "
                + "Give the file's columns the names of the table's columns.");
        }

        // No cleaned name is empty.
        return this with { IsExact = true, IdColumn = "", TimestampColumn = "" };
    }

    /// <summary>Gives each title of a file its own column. Those of the ID and the timestamp get the names in these options.</summary>
    internal string[] NameColumns(IReadOnlyList<string> titles)
    {
        Dictionary<int, string> roles = [];
        foreach (string role in new[] { IdColumn, TimestampColumn }.Distinct())
        {
            foreach (int place in titles.Index().Where(title => ColumnName.Clean(title.Item) == role)
                .OrderBy(title => title.Item != role).Select(title => title.Index).Take(1))
            {
                roles[place] = role;
            }
        }

        KeyNames names = Names ?? new();
        Queue<string> others = new(names.Resolve([.. titles.Where((_, place) => !roles.ContainsKey(place))], [.. roles.Values]));
        return [.. titles.Select((_, place) => roles.GetValueOrDefault(place) ?? names.Simplify(others.Dequeue()))];
    }

    /// <summary>Refuses a file that lacks a column which the user has named.</summary>
    internal void RequireColumns(IReadOnlyCollection<string> present)
    {
        if (FindMissingColumn(present) is { } missing)
        {
            throw TableException.Invalid($"The file has no column {missing}. Its columns are {string.Join(", ", present.Take(50))}.");
        }
    }

    internal string? FindMissingColumn(IEnumerable<string> present) =>
        new[] { IdColumn, TimestampColumn }.Except(["id", "timestamp", "none", ""])
            .Concat(Types.Keys).Except(present).FirstOrDefault();

    internal string? FindType(string column) => Types.GetValueOrDefault(column) ?? TableTypes.GetValueOrDefault(column);

    private static Dictionary<string, string> ParseTypes(string text) => text.Split(';', StringSplitOptions.RemoveEmptyEntries)
        .Select(pair =>
            pair.Split(':', StringSplitOptions.TrimEntries) is [var name, var type] ? (name, type) : throw new FormatException())
        .ToDictionary(pair => ColumnName.Clean(pair.name), pair => ColumnTypes.Normalize(pair.type));

    internal static string DescribeNumericIds(string column) =>
        $"The numbers in the column {column} became row IDs. The id column is text, so 10 sorts before 9. To keep them as numbers, "
        + "set the option id_column to none.";
}
