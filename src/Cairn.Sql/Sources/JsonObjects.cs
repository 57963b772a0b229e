using System.Text.RegularExpressions;
using Cairn.Tables;
using Cairn.Tables.Engine;

namespace Cairn.Sql.Sources;

/// <summary>Writes the SELECT over JSON objects.</summary>
/// <remarks>
/// Invariant: the types come from all rows, because DuckDB would drop a key or round a number that a sample had missed. As in an
/// import, a string stays text even if it looks like a date.
/// </remarks>
internal sealed partial class JsonObjects(ObjectScan scan, WorkerQuery ask)
{
    private const string Detection =
        "records = false, sample_size = -1, maximum_sample_files = -1, map_inference_threshold = -1, field_appearance_threshold = 0";

    // The node holds the detected names and types in memory. Keys that are really data, such as IDs, would make them unbounded.
    private const int MaxSchemaLength = 1 << 20;

    private readonly ObjectOptions _options = scan.Reference.Options;

    public async Task<string> SelectAsync(IReadOnlyList<TextObject> objects, CancellationToken cancellationToken)
    {
        ObjectSql sql = new(scan);
        List<string> names = [];
        foreach (var group in objects.Index().GroupBy(item => item.Item.Compression))
        {
            TextObject[] members = [.. group.Select(item => item.Item)];
            Array.ForEach(members, member => member.CheckComplete(cancellationToken));
            string files = TextObject.Arguments(members);
            IReadOnlyList<ResultColumn> fields = _options.DeclaresColumns
                ? _options.Types
                : await DescribeAsync($"SELECT json.* FROM read_json({files}, {Detection})", cancellationToken);

            // A cast from the detected type would keep the quotes of a JSON string, and round a long integer.
            fields = [.. fields.Select(field => new ResultColumn(field.Name, _options.FindType(field.Name) ?? field.Type))];
            (string Name, string Sql)[] cells = [.. fields.Select((field, index) => (field.Name, ObjectSql.Field(index)))];
            if (await FindWrappedRowsAsync(fields, files, members.Length, cancellationToken) is { } list)
            {
                fields = [list];
                string rows = $"SELECT item.* FROM (SELECT c0[1] AS item FROM {Read(files, fields)} AS source(c0))";
                IReadOnlyList<ResultColumn> keys = await DescribeAsync(rows, cancellationToken);
                IEnumerable<string> types = keys.Select(key => $"{SqlText.Name(key.Name)} {_options.FindType(key.Name) ?? key.Type}");
                fields = _options.Types.Count == 0 ? fields : [new ResultColumn(list.Name, $"STRUCT({SqlText.List(types)})[]")];
                cells = [.. keys.Select(key => (key.Name, $"unnest({ObjectSql.Field(0)})[{SqlText.Text(key.Name)}]"))];
            }

            names.AddRange(cells.Select(cell => cell.Name));
            sql.Add([.. group.Select(item => item.Index)], Read(files, fields), fields.Count, cells, "");
        }

        _options.RequireColumns(names);
        return sql.Build();
    }

    private static string Read(string files, IEnumerable<ResultColumn> fields) => $"read_json({files}, records = true, format = 'auto', "
        + $"columns = {{{SqlText.List(fields.Select(field => $"{SqlText.Text(field.Name)}: {SqlText.Text(field.Type)}"))}}})";

    [GeneratedRegex("""
        "[^"]*"|\b(?<guessed>DATE|TIME(STAMP)?( WITH TIME ZONE)?|UUID)(?=[,)\[]|\z)
        """)]
    private static partial Regex NameOrGuessedType();

    /// <summary>Finds the array of rows if each object is one document with one array of objects, like {"Records": [...]}.</summary>
    private async Task<ResultColumn?> FindWrappedRowsAsync(
        IReadOnlyList<ResultColumn> fields, string files, int fileCount, CancellationToken cancellationToken)
    {
        ResultColumn[] lists = [.. fields.Where(field =>
            field.Type.StartsWith("STRUCT(", StringComparison.Ordinal) && field.Type.EndsWith(")[]", StringComparison.Ordinal))];
        if (_options.HasTopLevelRows || lists is not [var list])
        {
            return null;
        }

        string rows = $"SELECT source.file_index AS file FROM {Read(files, lists)} AS source(c0) LIMIT {fileCount + 1}";
        if (await ask($"SELECT count(*) - count(DISTINCT file) FROM ({rows})", cancellationToken) is not ["0"])
        {
            return null;
        }

        // The single row of a file may also be the only element of a top-level array.
        string arrays = $"SELECT 1 FROM read_json_objects({files}, format = 'unstructured') WHERE json_type(json) = 'ARRAY' LIMIT 1";
        return await ask(arrays, cancellationToken) is [] ? list : null;
    }

    private async Task<IReadOnlyList<ResultColumn>> DescribeAsync(string select, CancellationToken cancellationToken)
    {
        IReadOnlyList<string> texts;
        try
        {
            texts = await ask(
                "SELECT unnest(flatten(list([column_name, column_type]))) "
                + $"FROM (DESCRIBE {select}) HAVING sum(length(column_name || column_type)) <= {MaxSchemaLength}",
                cancellationToken);
        }
        catch (TableException failure) when (failure.Error == TableError.Invalid && !ObjectErrors.NamesFile(failure.Message))
        {
            throw TableException.Invalid($"The columns of {scan.Reference.Addresses[0]} cannot be detected. It must have rows, and each "
                + "must be a JSON object whose keys differ in more than case. Set the option columns, or use cairn sql import.");
        }

        if (texts.Count is 0 or > 2 * TableLimits.Columns)
        {
            throw TableException.Invalid($"{scan.Reference.Addresses[0]} has too many different keys. "
                + "Choose some with the option columns of read_json, or load the file with cairn sql import.");
        }

        return [.. texts.Chunk(2).Select(pair => new ResultColumn(
            pair[0], NameOrGuessedType().Replace(pair[1], match => match.Groups["guessed"].Success ? "VARCHAR" : match.Value)))];
    }
}
