using Cairn.Tables.Catalog;

namespace Cairn.Tables.Rows;

/// <summary>Keeps a stream of rows from adding more columns than the node has memory to flush.</summary>
/// <remarks>Concurrency: any caller. It does not know the unflushed columns of other writers.</remarks>
internal sealed class ColumnBudget(long maxColumns)
{
    private readonly Lock _gate = new();
    private readonly HashSet<string> _unflushed = [];

    /// <summary>Admits the new columns of one row, all of them or none.</summary>
    /// <exception cref="TableException">Invalid: the table would become too wide.</exception>
    public void Take(TableOutline table, IEnumerable<string> newColumns)
    {
        // Beyond the general limit, new keys go to the column _rest.
        if (maxColumns >= TableLimits.Columns)
        {
            return;
        }

        lock (_gate)
        {
            _unflushed.RemoveWhere(name => table.Shape.Find(name) is not null);
            string[] added = [.. newColumns.Where(name => !_unflushed.Contains(name))];

            // One column stays free for _rest.
            if (added.Length > 0 && table.ColumnCount + _unflushed.Count + added.Length >= maxColumns)
            {
                throw TableException.Invalid("The row adds columns, but this node only has enough memory to flush "
                    + $"{maxColumns}. Use fewer columns, or give the node more memory.");
            }

            _unflushed.UnionWith(added);
        }
    }
}
