using Cairn.Primitives.Memory;

namespace Cairn.Drives.Index.Log;

/// <summary>The latest change of each row that is durable in the log but not yet in RocksDB.</summary>
/// <remarks>
/// Purpose: a row that changes several times in quick succession is written to RocksDB only once.
/// Ownership: keys and values are slices of their log records, which return to the pool when the rows are released.
/// Concurrency: one writer and any number of readers.
/// </remarks>
internal sealed class BufferedRows
{
    private readonly Lock _gate = new();
    private readonly Dictionary<IndexKey, ReadOnlyMemory<byte>?> _rows = [];
    private readonly Dictionary<IndexKey, ReadOnlyMemory<byte>?> _shardRows = [];
    private readonly List<PooledBuffer<byte>> _records = [];
    private volatile bool _hasRows;
    private bool _isClosed;

    /// <summary>The total size of the records in bytes.</summary>
    public long SizeBytes { get; private set; }

    public bool HasRows => _hasRows;

    /// <param name="record">The log record. This instance takes ownership of it.</param>
    /// <param name="size">The record's size in bytes, including its header.</param>
    /// <returns>False if this instance is closed. The caller then still owns the record.</returns>
    public bool TryAdd(PooledBuffer<byte> record, int size)
    {
        lock (_gate)
        {
            if (_isClosed)
            {
                return false;
            }

            _records.Add(record);
            SizeBytes += size;
            foreach (IndexChange change in LogRecord.Decode(record.Memory[LogRecord.HeaderSize..size]))
            {
                // The cast is needed, because a bare null would become empty memory, which is a valid value. The
                // dictionary keeps the key of an earlier change, which is safe because that change's record is kept
                // too.
                RowsOf(change.Family)[new IndexKey(change.Family, change.Key)] =
                    change.IsDelete ? (ReadOnlyMemory<byte>?)null : change.Value;
            }

            _hasRows = true;
            return true;
        }
    }

    /// <summary>Stops accepting rows.</summary>
    public void Close()
    {
        lock (_gate)
        {
            _isClosed = true;
        }
    }

    /// <summary>Whether the latest change of a row is here.</summary>
    /// <param name="family">The row's family.</param>
    /// <param name="key">The row's key.</param>
    /// <param name="value">A copy of the value, or null if the row was deleted.</param>
    public bool TryGet(IndexFamily family, ReadOnlyMemory<byte> key, out byte[]? value)
    {
        value = null;
        if (!_hasRows)
        {
            return false;
        }

        lock (_gate)
        {
            if (!RowsOf(family).TryGetValue(new IndexKey(family, key), out ReadOnlyMemory<byte>? row))
            {
                return false;
            }

            value = row is { } found ? found.ToArray() : null;
            return true;
        }
    }

    /// <summary>
    /// Returns one change for each row, sorted by family and key. The result is valid until the rows are released.
    /// </summary>
    public List<IndexChange> Sort(bool withShards = true)
    {
        List<IndexChange> changes;
        lock (_gate)
        {
            changes = new(_rows.Count + (withShards ? _shardRows.Count : 0));
            AddChanges(_rows, changes);
            if (withShards)
            {
                AddChanges(_shardRows, changes);
            }
        }

        changes.Sort(static (left, right) => left.Family == right.Family
            ? left.Key.Span.SequenceCompareTo(right.Key.Span)
            : left.Family.CompareTo(right.Family));
        return changes;
    }

    /// <summary>Removes rows that are now in RocksDB, unless they have changed since they were sorted.</summary>
    public void Remove(List<IndexChange> stored)
    {
        lock (_gate)
        {
            foreach (IndexChange change in stored)
            {
                // Values are equal only if they are the same slice of the same record.
                IndexKey key = new(change.Family, change.Key);
                if (RowsOf(change.Family).Remove(key, out ReadOnlyMemory<byte>? row)
                    && !(row is { } value ? !change.IsDelete && value.Equals(change.Value) : change.IsDelete))
                {
                    RowsOf(change.Family)[key] = row;
                }
            }
        }
    }

    /// <summary>Returns the records to the pool. Call it once the rows are in RocksDB.</summary>
    public void Release()
    {
        lock (_gate)
        {
            _hasRows = false;
            _rows.Clear();
            _shardRows.Clear();
            foreach (PooledBuffer<byte> record in _records)
            {
                record.Dispose();
            }

            _records.Clear();
        }
    }

    private static void AddChanges(Dictionary<IndexKey, ReadOnlyMemory<byte>?> rows, List<IndexChange> changes)
    {
        foreach ((IndexKey key, ReadOnlyMemory<byte>? row) in rows)
        {
            changes.Add(new IndexChange(key.Family, key.Bytes, row ?? default, row is null));
        }
    }

    private Dictionary<IndexKey, ReadOnlyMemory<byte>?> RowsOf(IndexFamily family) =>
        family == IndexFamily.Shards ? _shardRows : _rows;
}
