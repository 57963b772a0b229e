using System.Text;
using Cairn.Tables.Catalog;
using Cairn.Tables.Iceberg;
using Cairn.Tables.Schemas;

namespace Cairn.Tables.Log;

/// <summary>
/// Computes the columns that a table has after new rows or declarations. Field ids are never used twice.
/// </summary>
internal static class SchemaPlan
{
    /// <summary>Adds a column for each new key, with a type that holds all its values. Returns the same list if none is new.</summary>
    public static IReadOnlyList<Column> Extend(TableMetadata table, IReadOnlyList<LogObject> log) =>
        Extend(table.Columns, table.LastColumnId, [.. log.Select(item => item.NamedAsIn(table))], () => ReadSettings(table));

    public static IReadOnlyList<Column> Extend(
        IReadOnlyList<Column> present, int lastId, IReadOnlyList<LogObject> log, Func<TableSettings> readSettings)
    {
        HashSet<string> known = [.. present.Select(column => ColumnName.Fold(column.Name))];
        OrderedDictionary<string, ValueKinds> fresh = [];
        foreach ((string name, ValueKinds kinds) in log.SelectMany(item => item.Header.Kinds).Where(pair => !known.Contains(pair.Key)))
        {
            fresh[name] = fresh.GetValueOrDefault(name) | kinds;
        }

        int id = lastId;
        List<Column> columns = [.. present];
        columns.AddRange(fresh
            .Take(fresh.Count == 0 ? 0 : readSettings().MaxAutoColumns - columns.Count)
            .Select(pair => new Column(++id, pair.Key, ColumnTypes.Infer(pair.Value))));
        RowShape shape = new(columns);
        if (!known.Contains(FixedColumns.Rest) && log.Any(item => item.HasMisfits(shape)))
        {
            columns.Add(new Column(++id, FixedColumns.Rest, "string"));
        }

        return columns.Count == present.Count ? present : columns;
    }

    /// <summary>Adds the declared columns that are not there. Those that are there keep their types.</summary>
    public static List<Column> Declare(IReadOnlyList<Column> present, int lastId, IReadOnlyList<ColumnDeclaration> declared)
    {
        List<Column> columns = [.. present];
        HashSet<string> taken = [];
        ColumnLookup lookup = new(present.Select(column => column.Name));
        foreach (ColumnDeclaration declaration in declared)
        {
            string name = ColumnName.Claim(lookup.Resolve(declaration.Name), taken);
            string type = ColumnTypes.Normalize(declaration.Type);
            if (IndexOf(columns, name) < 0)
            {
                Add(columns, new Column(++lastId, name, type));
            }
        }

        return columns;
    }

    /// <summary>Numbers the columns of CREATE TABLE, and appends id and timestamp unless the statement declares them.</summary>
    public static List<Column> Define(IReadOnlyList<Column> declared)
    {
        List<Column> columns = [];
        int lastId = FixedColumns.Timestamp.Id;
        Column[] builtIn = [FixedColumns.Id, FixedColumns.Timestamp];
        foreach (Column column in declared.Concat(builtIn.ExceptBy(declared.Select(each => each.Name), each => each.Name)))
        {
            Add(columns, (column.Name, column.Type) switch
            {
                _ when IndexOf(columns, column.Name) >= 0 => throw ColumnName.Repeated(column.Name),
                ("id", "string" or "int" or "long" or "uuid") => FixedColumns.Id with { Type = column.Type },
                ("timestamp", "timestamptz" or "timestamp") => FixedColumns.Timestamp,
                (FixedColumns.Rest, "string") when !column.IsRequired => column with { Id = ++lastId },
                ("id" or "timestamp", _) => throw TableException.Invalid("The column id must be VARCHAR, INTEGER, BIGINT or UUID, and the "
                    + $"column timestamp must be TIMESTAMPTZ. Change the type or the name of the column {column.Name}."),
                _ when FixedColumns.IsReserved(column.Name) => throw ColumnName.Reserved(column.Name),
                _ => Number(column, ref lastId),
            });
        }

        return columns;
    }

    /// <summary>Whether rows can be written to a column that another engine has added or changed.</summary>
    public static bool CanBeWritten(Column column) =>
        column.Name == ColumnName.Clean(column.Name) && !FixedColumns.IsReserved(column.Name) && ColumnTypes.Find(column.Type) is not null;

    /// <summary>Whether a node of an earlier release would misread the column, or ignore its rules.</summary>
    public static bool NeedsPostgresTables(Column column) =>
        column.Name != ColumnName.Clean(column.Name) || ColumnTypes.Find(column.Type) is null
            || column.Rules != ColumnRules.None;

    /// <summary>Gives a new column, and the elements of a list, the next field IDs.</summary>
    public static Column Number(Column column, ref int lastId)
    {
        int id = ++lastId;
        string type =
            ColumnTypes.FindElement(column.Type) is { } element ? ColumnTypes.ListOf(element, ++lastId) : column.Type;
        return column with { Id = id, Type = type };
    }

    public static void Add(List<Column> columns, Column column)
    {
        if (columns.Count >= TableLimits.Columns)
        {
            throw TableException.Invalid(
                SqlCondition.TooManyColumns,
                $"A table can have at most {TableLimits.Columns} columns. Group rarely used fields into one nested "
                    + $"JSON object. {TableLimits.ColumnRemedy}");
        }

        columns.Add(column);
    }

    public static int IndexOf(List<Column> columns, string name)
    {
        string folded = ColumnName.Fold(name);
        return columns.FindIndex(column => ColumnName.Fold(column.Name) == folded);
    }

    private static TableSettings ReadSettings(TableMetadata table) => JsonText.Decode<TableSettings>(
        Encoding.UTF8.GetBytes(table.Properties.GetValueOrDefault(TableProperties.Settings, "{}")),
        $"The property {TableProperties.Settings}");
}
