using Cairn.Tables.Catalog;
using Cairn.Tables.Schemas;

namespace Cairn.Tables.Rows;

/// <summary>Keeps a stream of rows from adding more columns than the node has memory to flush.</summary>
/// <remarks>Concurrency: any caller. Writers that add columns at the same moment can still exceed it.</remarks>
internal sealed class ColumnBudget(long maxColumns)
{
    private readonly Lock _gate = new();
    private readonly HashSet<string> _unflushed = [];
    private string? _etag;

    /// <summary>Beyond the general limit, new keys go to the column _rest.</summary>
    public bool IsLimited => maxColumns < TableLimits.Columns;

    /// <summary>Checks a batch against the columns that all writers have added.</summary>
    /// <returns>False if the batch must be filled again. The budget then knows those columns.</returns>
    public bool TryConfirm(IEnumerable<string> batchColumns, IReadOnlyList<Column> present)
    {
        string[] names = [.. present.Select(column => ColumnName.Fold(column.Name))];
        int added = batchColumns.Except(names).Count();
        if (added == 0 || names.Length + added < maxColumns)
        {
            return true;
        }

        lock (_gate)
        {
            _unflushed.Clear();
            _unflushed.UnionWith(names);
            return false;
        }
    }

    /// <summary>Admits the new columns of one row, all of them or none.</summary>
    /// <exception cref="TableException">Invalid: the table would become too wide.</exception>
    public void Take(TableOutline table, IEnumerable<string> newColumns)
    {
        if (!IsLimited)
        {
            return;
        }

        lock (_gate)
        {
            if (_etag != table.ETag)
            {
                // The names may belong to columns that have been flushed and dropped since.
                _etag = table.ETag;
                _unflushed.Clear();
            }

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
