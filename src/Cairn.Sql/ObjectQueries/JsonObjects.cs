using Cairn.Sql.Text;
using Cairn.Tables;
using Cairn.Tables.Engine;

namespace Cairn.Sql.ObjectQueries;

/// <summary>Writes the SELECT over JSON objects.</summary>
/// <remarks>
/// Invariant: the types come from all rows, because DuckDB would drop a key or round a number that a sample had missed. As in an
/// import, a string stays text even if it looks like a date.
/// </remarks>
internal sealed class JsonObjects(ObjectScan scan, WorkerQuery ask)
{
    private const string Detection =
        "records = false, sample_size = -1, maximum_sample_files = -1, map_inference_threshold = -1, field_appearance_threshold = 0";

    // The node holds the detected names and types in memory. Keys that are really data, such as IDs, would make them unbounded.
    private const int MaxSchemaLength = 1 << 20;

    private readonly ObjectOptions _options = scan.Reference.Options;

    public async Task<ObjectSelect> SelectAsync(IReadOnlyList<TextObject> objects, CancellationToken cancellationToken)
    {
        ObjectSql sql = new(scan);
        List<string> names = [];
        List<string> warnings = [];
        foreach (var group in objects.Index().GroupBy(item => item.Item.Compression))
        {
            TextObject[] members = [.. group.Select(item => item.Item)];
            Array.ForEach(members, member => member.CheckComplete(cancellationToken));
            string files = TextObject.Arguments(members);
            IReadOnlyList<ResultColumn> columns = _options.DeclaresColumns
                ? _options.Types
                : await DescribeAsync($"SELECT json.* FROM read_json({files}, {Detection})", cancellationToken);
            ResultColumn? list = await FindWrappedRowsAsync(columns, files, members.Length, cancellationToken);
            if (list is not null)
            {
                warnings.AddRange(CheckOtherFields(list, columns));
                string rows = $"SELECT c0[1] AS item FROM {JsonReading.Read(files, [list])} AS source(c0)";
                columns = await DescribeAsync($"SELECT item.* FROM ({rows})", cancellationToken);
            }
            else if (_options.HasTopLevelRows == false)
            {
                throw TableException.Invalid($"With records = false, each object of {scan.Reference.Addresses[0]} must "
                    + "be one JSON document with exactly one array of objects. Omit the option.");
            }

            bool hasLongNumbers =
                await JsonReading.HasLongNumbersAsync(_options, files, columns, ask, cancellationToken);
            JsonReading reading = new(scan, files, hasLongNumbers);
            names.AddRange(columns.Select(column => column.Name));
            int[] positions = [.. group.Select(item => item.Index)];
            sql.Add(positions, reading.Read(columns, list?.Name), columns.Count, columns.Select(reading.Convert), "");
        }

        _options.RequireColumns(names);
        return new ObjectSelect(sql.Build(), warnings);
    }

    /// <summary>DuckDB guesses these types from the content of strings.</summary>
    private static bool IsGuessed(string type) =>
        type is "DATE" or "UUID" || type.StartsWith("TIME", StringComparison.Ordinal);

    /// <summary>A document with other fields may be a page of rows, or one row, such as an order.</summary>
    /// <returns>The warning for a single object, which is usually the response of a service.</returns>
    private string[] CheckOtherFields(ResultColumn list, IReadOnlyList<ResultColumn> fields)
    {
        if (_options.HasTopLevelRows is not null || fields.FirstOrDefault(field => field != list) is not { } other)
        {
            return [];
        }

        string address = scan.Reference.Addresses[0];
        string remedy = "Call read_json with records = true to get one row for each document, "
            + "or with records = false to get only the rows of the array.";
        if (scan.Objects is not [var only] || only.Address != address)
        {
            throw TableException.Invalid($"The documents of {address} have the array {list.Name} "
                + $"and other fields, such as {other.Name}. {remedy}");
        }

        return [$"The rows of {address} were read from the array {list.Name}. "
            + $"Other fields, such as {other.Name}, were ignored. {remedy}"];
    }

    /// <summary>Finds the array of rows if each object is one document with one array of objects, like {"Records": [...]}.</summary>
    private async Task<ResultColumn?> FindWrappedRowsAsync(
        IReadOnlyList<ResultColumn> fields, string files, int fileCount, CancellationToken cancellationToken)
    {
        ResultColumn[] lists = [.. fields.Where(field =>
            field.Type.StartsWith("STRUCT(", StringComparison.Ordinal) && field.Type.EndsWith(")[]", StringComparison.Ordinal))];
        if (_options.HasTopLevelRows == true || lists is not [var list])
        {
            return null;
        }

        string rows = $"SELECT source.file_index AS file FROM {JsonReading.Read(files, lists)} AS source(c0) "
            + $"LIMIT {fileCount + 1}";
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
            pair[0],
            _options.FindType(pair[0])
                ?? $"{TypeTree.Parse(pair[1]).ReplaceLeaves(type => IsGuessed(type) ? "VARCHAR" : type)}"))];
    }
}
