using Cairn.Sql.Text;
using Cairn.Tables;
using Cairn.Tables.Engine;

namespace Cairn.Sql.ObjectQueries;

/// <summary>Builds the SELECT of an object scan from one branch for each group of objects that have the same structure.</summary>
internal sealed class ObjectSql(ObjectScan scan)
{
    // A SELECT needs a column even if the statement only counts rows.
    private const string Placeholder = "NULL AS \"(see DESCRIBE)\"";

    private readonly List<(IReadOnlyList<int> Objects, ObjectCell[] Cells, string From)> _branches = [];

    /// <summary>The fields of a reader have aliases, so that none hides file_index or file_row_number, which DuckDB adds.</summary>
    public static string Field(int index) => $"source.c{index}";

    /// <summary>Returns the expression that selects, for each row, the value that belongs to the row's file.</summary>
    public static string ValueOfFile(IEnumerable<string?> values, string type) =>
        $"([{SqlText.List(values.Select(value => value is null ? "NULL" : SqlText.Text(value)))}]::{type}[])"
        + "[source.file_index::BIGINT + 1]";

    /// <summary>Returns SQL that fails with a sentence that quotes a value and ends with the problem.</summary>
    public static string Refuse(SqlCondition condition, string text, string problem) =>
        $"error({SqlText.Text(SqlFailure.Encode(condition, "The value '"))} || left({text}, 60) "
        + $"|| {SqlText.Text($"' {problem}")})";

    /// <param name="objects">The positions in the scan of the objects that the reader reads, in the reader's order.</param>
    /// <param name="reader">A call of a table function.</param>
    /// <param name="fieldCount">The number of the reader's fields.</param>
    /// <param name="cells">The columns, and their expressions over <see cref="Field"/>.</param>
    /// <param name="rest">The rest of the branch, such as a WHERE clause.</param>
    public void Add(
        IReadOnlyList<int> objects, string reader, int fieldCount, IEnumerable<ObjectCell> cells, string rest)
    {
        if (_branches.Count == TableLimits.ObjectSchemas)
        {
            throw TableException.Invalid($"The objects have more than {TableLimits.ObjectSchemas} different schemas. Narrow the glob.");
        }

        string aliases = SqlText.List(Enumerable.Range(0, fieldCount).Select(index => $"c{index}"));
        ObjectCell[] shown = [.. cells.Where(cell => !scan.IsKeyColumn(cell.Name))];
        _branches.Add((objects, shown, $"FROM {reader} AS source({aliases}) {rest}"));
    }

    public string Build()
    {
        if (_branches.Count == 0)
        {
            throw TableException.Invalid($"{scan.Objects[0].Address} is empty, so its columns are unknown.");
        }

        Dictionary<string, TypeTree> types = ChooseCommonTypes();
        string sql = string.Join(
            " UNION ALL BY NAME ",
            _branches.Select(branch => $"SELECT {ListColumns(branch.Objects, branch.Cells, types)} {branch.From}"));
        if (sql.Contains('\0'))
        {
            throw TableException.Invalid("A column name or partition value contains a NUL character.");
        }

        return sql;
    }

    /// <summary>Returns a type for each column about whose type the branches disagree.</summary>
    private Dictionary<string, TypeTree> ChooseCommonTypes() => _branches.SelectMany(branch => branch.Cells)
        .GroupBy(cell => cell.Name, cell => cell.Type, StringComparer.OrdinalIgnoreCase)
        .Where(types => _branches.Count > 1 && types.Distinct().Count() > 1)
        .ToDictionary(
            types => types.Key,
            types => types.Distinct().Select(type => TypeTree.Parse(type!)).Aggregate(CommonType.Choose),
            StringComparer.OrdinalIgnoreCase);

    private string ListColumns(IReadOnlyList<int> objects, ObjectCell[] cells, Dictionary<string, TypeTree> types)
    {
        string source = scan.Objects[objects[0]].Address + (objects.Count > 1 ? " or a similar object" : "");
        IEnumerable<ObjectCell> keys = scan.KeyColumns.Select(
            key => new ObjectCell(key.Name, ValueOfFile(objects.Select(index => key.Values[index]), key.Type)));
        return SqlText.List(cells.Concat(keys)
            .Select(cell => $"{Convert(cell)} AS {SqlText.Name(cell.Name.Length == 0 ? "_" : cell.Name)}")
            .DefaultIfEmpty(Placeholder));

        string Convert(ObjectCell cell) => types.TryGetValue(cell.Name, out TypeTree? common)
            ? CommonType.Convert(cell.Sql, TypeTree.Parse(cell.Type!), common, $"the column {cell.Name} of {source}")
            : cell.Sql;
    }
}
