using Cairn.Tables.Iceberg;
using Cairn.Tables.Schemas;

namespace Cairn.Tables.Log;

/// <summary>Computes the columns that a table has after new rows, declarations or changes. Field ids are never used twice.</summary>
internal static class SchemaPlan
{
    /// <summary>Adds a column for each new key, with a type that holds all its values. Returns the same list if none is new.</summary>
    public static IReadOnlyList<Column> Extend(TableMetadata table, IReadOnlyList<LogObject> log) =>
        Extend(table.Columns, table.LastColumnId, [.. log.Select(item => item.NamedAsIn(table))]);

    public static IReadOnlyList<Column> Extend(IReadOnlyList<Column> present, int lastId, IReadOnlyList<LogObject> log)
    {
        HashSet<string> known = [.. present.Select(column => column.Name)];
        OrderedDictionary<string, ValueKinds> fresh = [];
        foreach ((string name, ValueKinds kinds) in log.SelectMany(item => item.Header.Kinds).Where(pair => !known.Contains(pair.Key)))
        {
            fresh[name] = fresh.GetValueOrDefault(name) | kinds;
        }

        int id = lastId;
        List<Column> columns = [.. present];
        columns.AddRange(fresh
            .Take(TableLimits.Columns - columns.Count)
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
        foreach (ColumnDeclaration declaration in declared)
        {
            string name = ColumnName.Claim(ColumnName.Clean(declaration.Name), taken), type = ColumnTypes.Normalize(declaration.Type);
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
                _ when IndexOf(columns, column.Name) >= 0 =>
                    throw TableException.Invalid($"The column {column.Name} is specified more than once."),
                ("id", "string" or "int" or "long" or "uuid") => FixedColumns.Id with { Type = column.Type },
                ("timestamp", "timestamptz" or "timestamp") => FixedColumns.Timestamp,
                (FixedColumns.Rest, "string") when !column.IsRequired => column with { Id = ++lastId },
                ("id" or "timestamp", _) => throw TableException.Invalid("The column id must be VARCHAR, INTEGER, BIGINT or UUID, and the "
                    + $"column timestamp must be TIMESTAMPTZ. Change the type or the name of the column {column.Name}."),
                _ when FixedColumns.IsReserved(column.Name) =>
                    throw TableException.Invalid($"The column name {column.Name} is reserved. Choose another name."),
                _ => column with { Id = ++lastId },
            });
        }

        return columns;
    }

    public static List<Column> Change(TableMetadata table, IReadOnlyList<SchemaChange> changes)
    {
        List<Column> columns = [.. table.Columns];
        int lastId = table.LastColumnId;
        foreach (SchemaChange change in changes)
        {
            string Type() =>
                ColumnTypes.Normalize(change.Type ?? throw TableException.Invalid($"To {change.Action} a column, specify a type."));
            if (change.Action == "add")
            {
                Add(columns, new Column(++lastId, FreeName(columns, change.Column), Type()));
                continue;
            }

            int index = Find(columns, change.Column);
            Column column = columns[index];
            if (FixedColumns.IsReserved(column.Name) && change.Action != "move")
            {
                throw TableException.Invalid(
                    $"The column {column.Name} is built in and can only be moved, not dropped, renamed or widened.");
            }

            columns.RemoveAt(index);
            (int, Column)? next = change.Action switch
            {
                "drop" => null,
                "make_optional" => (index, column with { IsRequired = false }),

                // A concurrent write could still use the old name, and would leave the column empty.
                "rename" when column.IsRequired => throw TableException.Invalid(
                    $"The column {column.Name} is NOT NULL and cannot be renamed. Use ALTER COLUMN {column.Name} DROP NOT NULL first."),
                "rename" => (index, column with { Name = FreeName(columns, change.NewName) }),
                "move" => (change.After is null ? 0 : Find(columns, change.After) + 1, column),
                "widen" => ColumnTypes.CanWiden(column.Type, Type())
                    ? (index, column with { Type = Type() })
                    : throw TableException.Invalid($"Cannot widen {column.Name} from {column.Type} to {Type()}. Only int to long, float "
                        + "to double and higher decimal precision are supported. Add a new column and fill it with UPDATE."),
                _ => throw TableException.Invalid(
                    $"The action '{change.Action}' is unknown. Use add, drop, rename, widen, move or make_optional."),
            };
            if (next is var (place, changed))
            {
                columns.Insert(place, changed);
            }
        }

        return columns;
    }

    /// <summary>Whether rows can be written to a column that another engine has added or changed.</summary>
    public static bool CanBeWritten(Column column) =>
        column.Name == ColumnName.Clean(column.Name) && !FixedColumns.IsReserved(column.Name) && ColumnTypes.Find(column.Type) is not null;

    private static void Add(List<Column> columns, Column column) => columns.Add(columns.Count < TableLimits.Columns
        ? column
        : throw TableException.Invalid(
            $"A table can have at most {TableLimits.Columns} columns. Group rarely used fields into one nested JSON object."));

    private static string FreeName(List<Column> columns, string? wanted)
    {
        string name = ColumnName.Clean(wanted is null or "" ? throw TableException.Invalid("Specify a column name.") : wanted);
        return FixedColumns.IsReserved(name) || IndexOf(columns, name) >= 0
            ? throw new TableException(TableError.Exists, $"The column name {name} is already in use. Choose another name.")
            : name;
    }

    private static int Find(List<Column> columns, string name) => IndexOf(columns, ColumnName.Clean(name)) is >= 0 and var index
        ? index
        : throw new TableException(TableError.NotFound, $"The table has no column '{name}'.");

    private static int IndexOf(List<Column> columns, string name) =>
        columns.FindIndex(column => column.Name == name);
}
