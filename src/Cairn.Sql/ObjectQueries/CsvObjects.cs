using Cairn.Tables;
using Cairn.Tables.Engine;

namespace Cairn.Sql.ObjectQueries;

/// <summary>Writes the SELECT over CSV objects.</summary>
/// <remarks>
/// Invariant: DuckDB detects nothing and reads every field as text. A value is converted only if its spelling means the same to DuckDB
/// and to an import. Any other value fails the statement, whereas a plain cast would, for example, round 1.5 to an integer.
/// </remarks>
internal sealed class CsvObjects(ObjectScan scan, CsvLayout layout)
{
    private const string Day = @"\d{4}-\d\d?-\d\d?";
    private const string Time = @"[T ]\d\d?:\d\d(:\d\d(\.\d+)?)?";

    private readonly ObjectOptions _options = scan.Reference.Options;

    public string Select(IReadOnlyList<TextObject> objects)
    {
        ObjectSql sql = new(scan);
        foreach (var group in objects.Index().GroupBy(item => (Dialect: layout.Dialects[item.Index], item.Item.Compression)))
        {
            if (group.Key.Dialect is not { } dialect)
            {
                continue;
            }

            IEnumerable<ObjectCell> cells = dialect.Names.Index().Where(field => field.Item is not null).Select(field =>
                new ObjectCell(field.Item!, Convert(ObjectSql.Field(field.Index), layout.Columns[field.Item!])));
            string reader = Read([.. group.Select(item => item.Item)], dialect);
            sql.Add([.. group.Select(item => item.Index)], reader, dialect.Names.Count, cells, $"WHERE {IsData(dialect)}");
        }

        return sql.Build();
    }

    private static string Read(TextObject[] objects, CsvDialect dialect)
    {
        string newLine = dialect.NewLine.Replace("\r", @"\r", StringComparison.Ordinal).Replace("\n", @"\n", StringComparison.Ordinal);
        return $"read_csv({TextObject.Arguments(objects)}, auto_detect = false, delim = {SqlText.Text($"{dialect.Separator}")}, "
            + $"quote = '\"', escape = '\"', skip = {dialect.SkippedRows}, header = {dialect.Header is not null}, "
            + (objects[0].HasExactSample ? $"new_line = '{newLine}', " : "")
            + $"columns = {{{SqlText.List(dialect.Names.Select((_, index) => $"c{index}: 'VARCHAR'"))}}})";
    }

    /// <summary>Like an import, this skips empty rows, rows of dashes and repeated headers.</summary>
    private static string IsData(CsvDialect dialect)
    {
        string[] fields = [.. dialect.Names.Select((_, index) => ObjectSql.Field(index))];
        string content = fields.Length == 1 ? @"\S" : @"[^\s=-]|^\s*[=-]{1,2}\s*$";
        string hasContent = string.Join(" OR ", fields.Select(field => $"regexp_matches({field}, '{content}')"));
        if (fields.Length == 1 || dialect.Header is null)
        {
            return hasContent;
        }

        IEnumerable<string> differs = fields.Zip(dialect.Header, (field, title) => $"trim(ifnull({field}, '')) <> {SqlText.Text(title)}");

        // The first field alone decides most rows, at a fraction of the cost.
        return $"CASE WHEN {fields[0]} >= '0' AND NOT prefix({fields[0]}, '=') "
            + $"AND NOT contains({fields[0]}, {SqlText.Text(dialect.Header[0])}) THEN true "
            + $"ELSE ({hasContent}) AND ({string.Join(" OR ", differs)}) END";
    }

    private string Convert(string field, CsvColumn column)
    {
        string text = column.IsPadded ? $@"nullif(regexp_replace({field}, '^[\s\pZ]+|[\s\pZ]+$', '', 'g'), '')" : field;
        if (_options.NullText is { } nullText)
        {
            text = $"nullif({text}, {SqlText.Text(nullText)})";
        }

        if (column.Type == "VARCHAR")
        {
            return $@"CASE WHEN contains({field}, e'\r') THEN replace({text}, e'\r\n', e'\n') ELSE {text} END";
        }

        string option = column.Type switch
        {
            "DATE" => "dateformat = '%d/%m/%Y'",
            "BIGINT" => $"types = {{{SqlText.Text(column.Name)}: 'DOUBLE'}}",
            _ => $"types = {{{SqlText.Text(column.Name)}: 'VARCHAR'}}",
        };
        string problem = $"in the column {column.Name} of {scan.Reference.Addresses[0]} is not a plain {column.Type}, "
            + $"or has more digits than that type. Call read_csv with an option such as {option}, "
            + "or load the file with cairn sql import.";
        return $"coalesce({TryParse(text, column)}, CASE WHEN upper(trim({text})) "
            + $"NOT IN ({SqlText.List(layout.NullWords.Append("").Select(SqlText.Text))}) "
            + $"THEN {ObjectSql.Refuse(SqlCondition.InvalidText, text, problem)} END)";
    }

    /// <summary>Returns an expression that is NULL for text that cannot be converted.</summary>
    private string TryParse(string text, CsvColumn column)
    {
        string? format = column.Type switch
        {
            "DATE" => _options.DateFormat,
            "TIMESTAMP" or "TIMESTAMP WITH TIME ZONE" => _options.TimestampFormat,
            _ => null,
        };
        if (format is not null)
        {
            return $"try_strptime({text}, {SqlText.Text(format)})::{column.Type}";
        }

        // Digits with a leading zero are a code, unless the caller has declared the type.
        bool isDeclared = _options.FindType(column.Name) is not null;
        string digits = isDeclared ? @"\d+" : @"(0|[1-9]\d*)";
        string point = column.HasDecimalComma ? "," : @"\.";
        string pattern = column.Type switch
        {
            "INTEGER" or "BIGINT" => $"[-+]?{digits}",
            "BOOLEAN" => "(?i:true|false|t|f|yes|no|1|0)",
            "DATE" => Day,
            "TIMESTAMP" => $"{Day}({Time}Z?)?",
            "TIMESTAMP WITH TIME ZONE" => $@"{Day}({Time}(Z| UTC|[-+]\d\d(:?\d\d)?)?)?",
            "UUID" or "BLOB" => "(?s:.*)",
            _ => $@"[-+]?({digits}|\d*{point}\d*)([eE][-+]?\d+)?",
        };
        string value = column.HasDecimalComma ? $"replace({text}, ',', '.')" : text;

        // The patterns of these types admit only text that a cast keeps.
        string cast = column.Type is "INTEGER" or "BIGINT" or "DATE" or "TIMESTAMP"
            ? $"TRY_CAST({value} AS {column.Type})"
            : ExactText.TryCast(value, column.Type, isDeclared);
        return $"CASE WHEN regexp_full_match({text}, ' *{pattern} *') THEN {cast} END";
    }
}
