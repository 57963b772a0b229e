using System.Diagnostics.CodeAnalysis;
using Cairn.Tables.Catalog;
using Cairn.Tables.Core;
using Cairn.Tables.Flushing;
using Cairn.Tables.Rows;
using Cairn.Tables.Storage;

namespace Cairn.Tables.Writing;

/// <summary>Takes rows into the log. Success means that they are durable, and that every later query on any node sees them.</summary>
[SuppressMessage("Design", "CA1001", Justification = "A semaphore whose wait handle is never asked for holds nothing.")]
public sealed class TableWrites
{
    private const long WaitingBytes = 256 << 20;
    private const int BatchBytes = 128 << 20;
    private const int OpenLanes = 10_000;
    private const int LaneBytes = 1024;
    private const int NewColumnsBytes = 2 << 20;
    private const int NameBytes = 128;

    // The first attempt may use an outdated table, a migration changes a table several times in a row, and so do new keys.
    private const int MaxAttempts = 8;

    // A worker needs this much to flush a column. Rows of a wider table would stay in the log, and queries of it would fail.
    private const int WriterBytesPerColumn = 512 << 10;

    // A flush is a dozen calls in a row. Behind the puts of a thousand lanes in a busy store, folds would starve and the logs would grow.
    private const int LanesAtOnce = 64;

    // How long rows are checked against settings and columns that another node may have changed.
    private static readonly TimeSpan StateLife = TimeSpan.FromSeconds(1);

    private readonly TableCore _core;
    private readonly LogWatch _watch;
    private readonly RowIds _ids;
    private readonly Lock _gate = new();
    private readonly SemaphoreSlim _turns = new(LanesAtOnce);

    // It does not shrink with the memory: each lane that is opened again adds an entry to the metadata of its table.
    private readonly LruCache<Lane> _lanes = new(OpenLanes * LaneBytes);
    private readonly LruCache<SerialQueue> _serials = new(OpenLanes * LaneBytes);
    private readonly LruCache<HashSet<string>> _newColumns = new(NewColumnsBytes);
    private readonly LruCache<Tuple<long, Task<TableOutline>>> _tables;
    private long _waitingBytes;

    internal TableWrites(TableCore core, LogWatch watch, RowIds ids)
    {
        (_core, _watch, _ids) = (core, watch, ids);
        _tables = new(core.Parts.Memory.ScaleCache(TableRoots.OutlineCacheBytes));
    }

    /// <summary>The width of the widest table that this node can flush.</summary>
    internal long MaxColumns => _core.Parts.WriterBytes / WriterBytesPerColumn;

    /// <summary>Writes the rows that are acceptable, all of them or none. The first write makes the table.</summary>
    /// <remarks>A producer's batch is refused whole if one of its rows is, so that the producer can mend it and keep its number.</remarks>
    public async Task<WriteReceipt> WriteAsync(
        string table, IReadOnlyList<RowInput> rows, ProducerBatch? producer, CancellationToken cancellationToken)
    {
        TableName name = TableName.Parse(table);
        long size = rows.Sum(row => (long)row.Payload.Length);
        if (rows.Count is 0 or > TableLimits.BatchRows || size > BatchBytes)
        {
            throw TableException.Invalid(
                $"A batch must have 1 to {TableLimits.BatchRows} rows and at most {BatchBytes >> 20} MiB in total. Split it, or "
                + "load a file.");
        }

        try
        {
            // A batch that is larger than the queue is accepted when it is alone.
            if (Interlocked.Add(ref _waitingBytes, size) > Math.Max(size, _core.Parts.Memory.ScaleCache(WaitingBytes)))
            {
                throw new TableException(
                    TableError.Busy, "Too many rows are waiting to be written. Try again in a moment.");
            }

            List<string> notes = [];
            for (int attempt = 0; attempt < MaxAttempts; attempt++)
            {
                if (await TryWriteAsync(name, rows, producer, notes, cancellationToken) is { } receipt)
                {
                    return notes.Count == 0 ? receipt : receipt with { Notes = [.. notes.Distinct()] };
                }
            }

            throw new TableException(
                TableError.Conflict, $"The table {name} kept changing. No row was written; try again.");
        }
        finally
        {
            Interlocked.Add(ref _waitingBytes, -size);
        }
    }

    /// <summary>Checks and converts rows for a caller that puts them into a lane of its own.</summary>
    /// <returns>The result of the put, or null if the table has changed.</returns>
    internal async Task<T?> TryWriteWithAsync<T>(
        TableOutline table, IReadOnlyList<RowInput> rows, ColumnBudget budget,
        Func<RowBatch, WriteReceipt, Task<T?>> putAsync, CancellationToken cancellationToken)
        where T : class
    {
        using SerialRequest? numbering = table.Shape.HasSerials ? NewNumbering(table, rows) : null;
        if (await TryFillAsync(table, rows, numbering, budget, cancellationToken) is not var (batch, receipt))
        {
            return null;
        }

        _watch.Admit(table, batch);
        return await Watch(numbering, putAsync(batch, receipt));
    }

    /// <summary>Checks and converts rows. It stores nothing.</summary>
    internal (RowBatch Batch, WriteReceipt Receipt) Fill(
        TableOutline table, IReadOnlyList<RowInput> rows, SerialNumbers? serials, ColumnBudget? budget = null)
    {
        RowBatch batch = new(table, _ids) { Serials = serials, Budget = budget };
        DateTimeOffset now = _core.Time.GetUtcNow();
        string?[] ids = new string?[rows.Count];
        List<RowProblem> refused = [], misfits = [];
        for (int index = 0; index < rows.Count; index++)
        {
            try
            {
                (ids[index], string? misfit) = batch.Add(rows[index], now);
                if (misfit is not null)
                {
                    misfits.Add(new RowProblem(index, misfit));
                }
            }
            catch (TableException failure)
            {
                refused.Add(new RowProblem(index, failure.Message));
            }
        }

        return (batch, new WriteReceipt(ids, refused, misfits));
    }

    private static Task<T> Watch<T>(SerialRequest? numbering, Task<T> put) => numbering?.WatchAsync(put) ?? put;

    /// <returns>Null if no row was written, because the table has changed.</returns>
    private async Task<WriteReceipt?> TryWriteAsync(
        TableName name, IReadOnlyList<RowInput> rows, ProducerBatch? producer, List<string> notes, CancellationToken cancellationToken)
    {
        TableOutline table = (await OpenAsync(name).WaitAsync(cancellationToken)).RequireManaged();
        table = _core.Roots.FindCached(table.Id) ?? table;
        using SerialRequest? numbering = table.Shape.HasSerials ? NewNumbering(table, rows) : null;
        if (!table.IsCalled(name)
            || await TryFillAsync(table, rows, numbering, budget: null, cancellationToken) is not var (batch, receipt))
        {
            _tables.Remove(name.Key);
            return null;
        }

        // The counter may have passed the numbers of a batch since it was first sent.
        if (numbering is not null && producer is not null && receipt.Refused.Count > 0
            && await ProducerLane.IsWrittenAsync(_core, table.Id, producer, cancellationToken))
        {
            await LogFence.PassAsync(_core.Roots, table, cancellationToken);
            return receipt with { Refused = [], IsRepeat = true };
        }

        if (batch.Rows == 0 || (producer is not null && receipt.Refused.Count > 0))
        {
            return producer is null
                ? receipt
                : throw TableException.Invalid($"No row was written. Row {receipt.Refused[0].Index}: {receipt.Refused[0].Message}");
        }

        if (!await TryAdmitColumnsAsync(table, batch, notes, cancellationToken))
        {
            _tables.Remove(name.Key);
            return null;
        }

        _watch.Admit(table, batch);
        (TableOutline? seen, bool isRepeat) = producer is null
            ? (await Watch(numbering, LaneOf(table.Id).AppendAsync(batch)), false)
            : await Watch(numbering, ProducerLane.AppendAsync(_core, table.Id, producer, batch, cancellationToken));
        if (batch.Fits(seen))
        {
            return receipt with { IsRepeat = isRepeat };
        }

        _tables.Remove(name.Key);

        // Without a root the table was purged, or the catalog is lost.
        if (seen is null
            && await _core.Roots.ReadOutlineAsync(table.Id, cancellationToken) is null
            && (await _core.Store.ListAsync(StoreKeys.FolderOf(table.Id), "", cancellationToken)).Objects.Count > 0)
        {
            throw new TableException(
                TableError.Unavailable,
                $"The root of the table {name} is missing. The root is the object that points to the table's current "
                + "metadata. Restore it with POST /api/v1/metadata/restore.");
        }

        return null;
    }

    /// <returns>False if keys were given columns. The batch must then be filled again, so that its first rows use them too.</returns>
    private async ValueTask<bool> TryAdmitColumnsAsync(
        TableOutline table, RowBatch batch, List<string> notes, CancellationToken cancellationToken)
    {
        int width = table.ColumnCount + batch.NewColumns.Count;
        if (Math.Min(TableLimits.Columns, width) > MaxColumns)
        {
            throw TableException.Invalid($"No row was written. This node only has enough memory to flush up to {MaxColumns} columns. "
                + "Use fewer columns, or give the node more memory.");
        }

        if (batch.SettleNames())
        {
            notes.AddRange(await _core.TryRecordSpellingsAsync(table.Id, batch, cancellationToken) ? batch.Names.Notes : []);
            return false;
        }

        if (batch.NewColumns.Count > 0 && table.Settings.WarnOfColumns(EstimateWidth(table, batch)) is { } warning)
        {
            notes.Add(warning);
        }

        return true;
    }

    /// <returns>Null if the table has changed.</returns>
    private async ValueTask<(RowBatch, WriteReceipt)?> TryFillAsync(
        TableOutline table, IReadOnlyList<RowInput> rows, SerialRequest? numbering, ColumnBudget? budget,
        CancellationToken cancellationToken)
    {
        if (!table.IsExact)
        {
            return Fill(table, rows, null, budget);
        }

        await _core.Parts.RequireFullExactTablesAsync("rows that the API writes to an exact table", cancellationToken);
        if (numbering is not null && !await _serials.GetOrAdd(table.Id, () => new(_core), LaneBytes)
            .TryNumberAsync(table, numbering, cancellationToken))
        {
            return null;
        }

        (RowBatch Batch, WriteReceipt Receipt) filled = numbering?.Filled ?? Fill(table, rows, null);

        // Another node may just have added the column for which a row was refused.
        bool isCurrent = filled.Receipt.Refused.Count == 0
            || filled.Batch.Fits(await _core.Roots.ReadOutlineAsync(table.Id, cancellationToken));
        return isCurrent ? filled : null;
    }

    /// <summary>Also counts the columns that this node's earlier rows will add. Reading the log for that would slow every write.</summary>
    private int EstimateWidth(TableOutline table, RowBatch batch)
    {
        string key = $"{table.Id} {table.SchemaId}";
        int free = table.Settings.MaxAutoColumns - table.ColumnCount;
        lock (_gate)
        {
            HashSet<string> added = _newColumns.Find(key) ?? [];
            added.UnionWith(batch.NewColumns.Take(free - added.Count));
            return table.ColumnCount + _newColumns.Put(key, added, LaneBytes + (added.Count * NameBytes)).Count;
        }
    }

    private SerialRequest NewNumbering(TableOutline table, IReadOnlyList<RowInput> rows) =>
        new(numbers => Fill(table, rows, numbers));

    /// <summary>Writers that come together share one look at the table, and make it once.</summary>
    private Task<TableOutline> OpenAsync(TableName name)
    {
        lock (_gate)
        {
            return _tables.Find(name.Key) is (long began, { IsFaulted: false } opening)
                && (!opening.IsCompleted || _core.Time.GetElapsedTime(began) < StateLife)
                    ? opening
                    : _tables.Put(name.Key, Tuple.Create(_core.Time.GetTimestamp(), EnsureAsync()), LaneBytes).Item2;
        }

        async Task<TableOutline> EnsureAsync()
        {
            await Task.Yield();
            TableOutline outline = await _core.Names.FindOutlineAsync(name, CancellationToken.None)
                ?? (await _core.EnsureTableAsync(name, new TableSettings(), [], CancellationToken.None)).State.Outline;
            lock (_gate)
            {
                // Only now is its size known.
                if (_tables.Find(name.Key) is { } entry)
                {
                    _tables.Put(name.Key, entry, outline.SizeBytes);
                }
            }

            return outline;
        }
    }

    private Lane LaneOf(string tableId) => _lanes.GetOrAdd(tableId, () => new(_core, tableId, _turns), LaneBytes);
}
