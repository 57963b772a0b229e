using Cairn.Tables.Iceberg;
using Cairn.Tables.Log;
using Cairn.Tables.Schemas;

namespace Cairn.Tables.Definitions;

/// <summary>Defines exact tables, which have only the columns that CREATE TABLE declares.</summary>
/// <remarks>
/// Invariants: such a table is unpartitioned, and never uses the field IDs of id and timestamp. The code for those two
/// columns therefore never applies to a declared column of the same name.
/// </remarks>
internal static class ExactTables
{
    public const string Remedy = "Create the table on the PostgreSQL port after SET cairn.postgres_semantics = on.";

    /// <summary>Numbers the declared columns, and marks those of the primary key.</summary>
    public static List<Column> Define(IReadOnlyList<Column> declared, IReadOnlyList<string> key)
    {
        List<Column> columns = [];
        foreach (Column column in declared)
        {
            if (SchemaPlan.IndexOf(columns, column.Name) >= 0)
            {
                throw ColumnName.Repeated(column.Name);
            }

            SchemaPlan.Add(columns, column);
        }

        MarkKey(columns, key);
        if (columns.Find(column => column.Rules is { LastSerial: not null, KeyPosition: null }) is { } serial)
        {
            // Only the key makes concurrent inserts conflict, which keeps them from generating the same numbers.
            throw TableException.NotSupported(
                $"The generated column {serial.Name} must be part of the primary key. Add PRIMARY KEY.");
        }

        // The key is numbered first, because data files record the bounds of the columns with the lowest field IDs.
        int lastId = FixedColumns.Timestamp.Id;
        foreach ((int index, Column column) in
            columns.Index().OrderBy(pair => pair.Item.Rules.KeyPosition ?? int.MaxValue).ToArray())
        {
            columns[index] = SchemaPlan.Number(column, ref lastId);
        }

        return columns;
    }

    /// <summary>Refuses a commit of another engine after which Cairn could not write to the table.</summary>
    public static void CheckCommit(TableMetadata before, TableMetadata after)
    {
        // Rows in the log already have the types of their columns, so a type can only become wider.
        ILookup<int, string> types =
            before.Schemas.Values.SelectMany(columns => columns).ToLookup(column => column.Id, column => column.Type);
        bool CanBeWritten(Column column) => column.Id > FixedColumns.Timestamp.Id
            && (before.Columns.Any(own => own.Id == column.Id && own.Type == column.Type)
                || (ColumnTypes.Find(column.Type) is not null
                    && types[column.Id].All(type => ColumnTypes.CanWiden(type, column.Type))));

        HashSet<Column> required = [.. before.Columns.Where(column => column.IsRequired)];
        if (after.Specs.Count != 1 || after.Specs.GetValueOrDefault(0) is not { Fields: [] }
            || !required.SetEquals(after.Columns.Where(column => column.IsRequired))
            || !after.Columns.Except(before.Columns).All(CanBeWritten))
        {
            throw TableException.Invalid(
                "Cairn writes to this table, so the table must keep its NOT NULL columns and stay "
                + "unpartitioned. All other columns must be optional and use types that Cairn can write, and a type "
                + "can only be widened.");
        }

        foreach (Column column in after.Columns)
        {
            ColumnName.Check(column.Name);
        }
    }

    private static void MarkKey(List<Column> columns, IReadOnlyList<string> key)
    {
        if (key.Count > KeyColumns.MaxCount)
        {
            throw TableException.Invalid(
                SqlCondition.TooManyColumns, $"A primary key can have at most {KeyColumns.MaxCount} columns.");
        }

        foreach ((int place, string name) in key.Index())
        {
            int index = SchemaPlan.IndexOf(columns, name);
            if (index < 0)
            {
                throw TableException.Invalid(
                    SqlCondition.UndefinedColumn,
                    $"The primary key names the column {name}, which the table does not have.");
            }

            Column column = columns[index];
            if (column.Rules.KeyPosition is not null)
            {
                throw ColumnName.Repeated(name);
            }

            columns[index] = column with { IsRequired = true, Rules = column.Rules with { KeyPosition = place + 1 } };
        }
    }
}
