using Cairn.Sql.Text;
using Cairn.Tables;
using Cairn.Tables.Engine;

namespace Cairn.Sql.ObjectQueries;

/// <summary>Writes the SQL that reads JSON objects of one compression without changing a value.</summary>
/// <remarks>
/// Purpose: DuckDB's parser turns a number with a fraction into a double, and its reader rounds values to the type of
/// their column. Values that are at risk are therefore read as text, and converted with a check. To get the text of a
/// long number, the SQL puts quotes around it before the row is parsed. That is slow, so it needs a reason in the data.
/// </remarks>
/// <param name="scan">The options and the address.</param>
/// <param name="files">The first arguments of a reader.</param>
/// <param name="hasLongNumbers">The result of <see cref="HasLongNumbersAsync"/>.</param>
internal sealed class JsonReading(ObjectScan scan, string files, bool hasLongNumbers)
{
    // These patterns may also match inside a string, which only costs time.
    private const string NumberStart = @"[:,\[]\s*-?";
    private const string LongInteger = @"\d{16}";
    private const string LongExponent = @"[\d.]+[eE][-+]?\d{3}";

    // Each match is a string, a number, or the text between them.
    private const string Token = @"""(?:[^""\\]|\\.)*""|-?\d[-+.\deE]*|[^""\d-]+|-";

    private readonly ObjectOptions _options = scan.Reference.Options;

    /// <summary>Returns the call of a reader that converts nothing but the types of these fields.</summary>
    public static string Read(string files, IEnumerable<ResultColumn> fields) =>
        $"read_json({files}, records = true, format = 'auto', columns = "
        + $"{{{SqlText.List(fields.Select(field => $"{SqlText.Text(field.Name)}: {SqlText.Text(field.Type)}"))}}})";

    /// <summary>Finds out whether the objects may have a number that one of these columns would round.</summary>
    public static async Task<bool> HasLongNumbersAsync(
        ObjectOptions options, string files, IEnumerable<ResultColumn> columns, WorkerQuery ask,
        CancellationToken cancellationToken)
    {
        HashSet<string> leaves = [.. columns.SelectMany(column => TypeTree.Parse(column.Type).Leaves)];
        if (options.Types.Count == 0 && !leaves.Overlaps(["DOUBLE", "JSON"]))
        {
            return false;
        }

        string pattern = LongFraction(options) + (leaves.Contains("DOUBLE") ? $"|{NumberStart}{LongInteger}" : "");
        string sql = $"SELECT 1 FROM {ReadTexts(files)} WHERE regexp_matches(json, {SqlText.Text(pattern)}) LIMIT 1";
        return await ask(sql, cancellationToken) is not [];
    }

    /// <summary>Returns a relation with one field for each column, and with file_index.</summary>
    /// <param name="columns">The keys of a row.</param>
    /// <param name="list">The key of the array that holds the rows, or null if each document is a row.</param>
    public string Read(IReadOnlyList<ResultColumn> columns, string? list)
    {
        ResultColumn[] fields = [.. columns.Select(column => column with { Type = $"{TypeToRead(column)}" })];
        if (list is null)
        {
            return ReadDocuments(fields);
        }

        string members = SqlText.List(fields.Select(field => $"{SqlText.Name(field.Name)} {field.Type}"));
        string documents = ReadDocuments([new ResultColumn(list, $"STRUCT({members})[]")]);
        return Unpack(fields, $"SELECT unnest(c0) AS item, source.file_index FROM {documents} AS source(c0)");
    }

    /// <summary>Returns the value of the column at this position of the relation.</summary>
    public ObjectCell Convert(ResultColumn column, int index)
    {
        bool isDeclared = _options.FindType(column.Name) is not null;
        TypeTree target = TypeTree.Parse(column.Type);
        string sql = TypeToRead(column).ConvertTo(ObjectSql.Field(index), target, (text, _, type) =>
        {
            string problem = $"in the column {column.Name} of {scan.Reference.Addresses[0]} does not fit the type "
                + $"{type}. Call read_json with an option such as types = {{{SqlText.Text(column.Name)}: 'VARCHAR'}}, "
                + "or load the file with cairn sql import.";
            return $"coalesce({ExactText.TryCast(text, type.Name, isDeclared)}, CASE WHEN {text} IS NOT NULL "
                + $"THEN {ObjectSql.Refuse(SqlCondition.InvalidText, text, problem)} END)";
        });
        return new ObjectCell(column.Name, sql, column.Type);
    }

    private static string ReadTexts(string files) => $"read_json_objects({files}, format = 'auto')";

    /// <summary>A double is near enough to a fraction of 17 digits, but a declared type may need every digit.</summary>
    private static string LongFraction(ObjectOptions options)
    {
        int digits = options.Types.Count > 0 ? 16 : 18;
        return $@"{NumberStart}([0.]*[1-9](\.?\d){{{digits - 1}}}|{LongExponent})";
    }

    private static string Unpack(IEnumerable<ResultColumn> fields, string items)
    {
        IEnumerable<string> values =
            fields.Select((field, index) => $"struct_extract(item, {SqlText.Text(field.Name)}) AS c{index}");
        return $"(SELECT {SqlText.List(values)}, file_index FROM ({items}))";
    }

    private TypeTree TypeToRead(ResultColumn column) => _options.FindType(column.Name) is not null
        ? TypeTree.Scalar("VARCHAR")
        : TypeTree.Parse(column.Type).ReplaceLeaves(type => hasLongNumbers && type == "DOUBLE" ? "VARCHAR" : type);

    private string ReadDocuments(ResultColumn[] fields)
    {
        if (!hasLongNumbers)
        {
            return Read(files, fields);
        }

        string isKept = _options.Types.Count > 0
            ? ExactText.HasSameDigits("token", "TRY_CAST(token AS DOUBLE)")
            : ExactText.FitsDouble("token");
        string token = $@"CASE WHEN NOT regexp_matches(token, '^-?\d+[.eE]') THEN token WHEN {isKept} THEN token "
            + "ELSE '\"' || token || '\"' END";
        string quoted =
            $"array_to_string(list_transform(regexp_extract_all(json, '{Token}'), lambda token: {token}), '')";
        string fail = SqlFailure.Raise(
            SqlCondition.BadFileFormat,
            $"Each row of {scan.Reference.Addresses[0]} must be a JSON object. Correct the file.");
        string json = $"CASE WHEN json::VARCHAR <> 'null' AND NOT prefix(json, '{{') THEN {fail} "
            + $"WHEN regexp_matches(json, '{LongFraction(_options)}') THEN {quoted} ELSE json::VARCHAR END";
        string structure = JsonText.EncodeText(fields.ToDictionary(field => field.Name, field => field.Type));
        return Unpack(
            fields,
            $"SELECT json_transform({json}, {SqlText.Text(structure)}) AS item, file_index FROM {ReadTexts(files)}");
    }
}
