namespace Cairn.Tables.Catalog;

/// <summary>Keeps errors from describing a table's columns to a caller who may write to the table but not read it.</summary>
public static class HiddenColumns
{
    public static bool CouldLeak(TableException failure, TableAccess access, TableName table) =>
        failure.Error == TableError.Invalid && !access.May(TableAction.Read, table);

    public static TableException Refuse(TableName table) => TableException.Invalid(
        $"The request is invalid, or its values do not fit the columns of the table {table}. Nothing was changed. "
        + "To see the details, you need permission to read the table.");
}
