using System.Buffers;
using Cairn.Primitives.Memory;
using Cairn.Tables.Catalog;
using Cairn.Tables.Core;
using Cairn.Tables.Core.Drafts;
using Cairn.Tables.Engine;
using Cairn.Tables.Flushing;
using Cairn.Tables.Iceberg;
using Cairn.Tables.Log;
using Cairn.Tables.Rows;
using Cairn.Tables.Schemas;
using Cairn.Tables.Storage;

namespace Cairn.Tables.Writing;

/// <summary>Loads any number of rows straight into Parquet files, past the log. One commit makes all of them visible.</summary>
public sealed class TableLoads
{
    // The types of new columns are chosen over the first piece, and a piece is held in memory.
    private const int PieceBytes = 48 << 20;

    // A worker writes a piece mostly with one thread.
    private const int PiecesAtOnce = 2;
    private const int MisfitsNamed = 20;

    private readonly TableCore _core;
    private readonly Flusher _flusher;
    private readonly RowIds _ids;

    internal TableLoads(TableCore core, Flusher flusher, RowIds ids) => (_core, _flusher, _ids) = (core, flusher, ids);

    /// <summary>Returns the rules by which the headers of a file become the columns of a table, which need not exist.</summary>
    public async Task<KeyNames> ReadNamesAsync(string table, CancellationToken cancellationToken)
    {
        // The rows in the log have the first claim to the names of their columns.
        TableName name = TableName.Parse(table);
        return await _core.Names.FindOutlineAsync(name, cancellationToken) is null
            ? new()
            : new((await _flusher.FlushAllAsync(name, cancellationToken)).Outline) { MayBeExport = true };
    }

    /// <summary>Makes a table keep the columns that those rules have chosen. The table is made if it does not exist.</summary>
    public async Task RecordNamesAsync(
        string table, KeyNames names, IReadOnlyList<ColumnDeclaration> columns, CancellationToken cancellationToken)
    {
        if (names.Additions > 0)
        {
            TableName name = TableName.Parse(table);
            (TableState state, _) = await _core.EnsureTableAsync(name, new TableSettings(), columns, cancellationToken);
            Func<string, bool> isUsed = columns.Select(column => column.Name).ToHashSet().Contains;
            _ = await _core.TryRecordSpellingsAsync(state.RequireManaged().Id, names, isUsed, cancellationToken) ?? throw Changed(name);
        }
    }

    /// <summary>Loads all rows or none. The table and its new columns are made first, and stay if the load fails later.</summary>
    /// <param name="table">The table.</param>
    /// <param name="columns">Types for columns that the table does not have yet. The others are chosen by their values.</param>
    /// <param name="rows">If a row is refused, the exception is thrown before the next one is asked for.</param>
    /// <param name="cancellationToken">The rows may or may not be loaded.</param>
    public async Task<LoadReceipt> LoadAsync(
        string table, IReadOnlyList<ColumnDeclaration> columns, IAsyncEnumerable<RowInput> rows, CancellationToken cancellationToken)
    {
        TableName name = TableName.Parse(table);
        try
        {
            return await LoadAsync(name, columns, rows, cancellationToken);
        }
        catch (FileGoneException)
        {
            // A restore of the bucket has removed the snapshot that the load began with. The rows cannot be read a second time.
            throw Changed(name);
        }
    }

    private async Task<LoadReceipt> LoadAsync(
        TableName table, IReadOnlyList<ColumnDeclaration> columns, IAsyncEnumerable<RowInput> rows, CancellationToken cancellationToken)
    {
        // One more piece is being filled, and a buffer can be twice as large as its content.
        long bufferBytes = 2 * (PiecesAtOnce + 1) * _core.Parts.ScaleJob(PieceBytes);
        using MemoryLease memory = await _core.Parts.ReserveAsync(bufferBytes, cancellationToken);
        TableState planned = await PrepareAsync(table, columns, cancellationToken), state = planned;
        List<DataFile> files = [];
        ArrayBufferWriter<byte> filling = new();
        Queue<(Task<IReadOnlyList<DataFile>> Files, ArrayBufferWriter<byte> Buffer)> writing = [];
        SerialNumbers serials = new(planned.Metadata);
        LoadReceipt receipt = await ReadPiecesAsync(
            rows,
            () => new(state.Outline, _ids, filling) { Serials = serials, Names = new(state.Outline) { MayBeExport = true } },
            PassOnAsync,
            cancellationToken);
        while (writing.TryDequeue(out var last))
        {
            files.AddRange(await last.Files);
        }

        await CommitAsync(planned, state, files, serials, cancellationToken);
        return receipt;

        // Workers write pieces while the next is read. With unique ids, a piece needs the files of all before it.
        async Task PassOnAsync(RowBatch piece)
        {
            LogObject[] full = [LogObject.Hold(_core.Parts.NewId(), piece, planned.Metadata.SchemaId)];
            TableState named = !piece.SettleNames()
                ? state
                : await _core.TryRecordSpellingsAsync(state.Id, piece.Names, piece.Kinds.ContainsKey, cancellationToken)
                    ?? throw Changed(table);
            TableState extended = await _core.EnsureColumnsAsync(named, full, cancellationToken);
            if (extended.HasUndone(state))
            {
                throw Changed(table);
            }

            state = extended;
            ArrayBufferWriter<byte>? free = null;
            if (writing.Count == (state.Settings.HasUniqueIds ? 1 : PiecesAtOnce))
            {
                (Task<IReadOnlyList<DataFile>> oldest, free) = writing.Dequeue();
                files.AddRange(await oldest);
                free.ResetWrittenCount();
            }

            ScanFile[] replaced = await ReadReplacedAsync(planned, files, cancellationToken);
            writing.Enqueue((_flusher.WriteAsync(state, full, replaced, isFlush: false, cancellationToken), filling));
            filling = free ?? new(filling.Capacity);
        }
    }

    /// <summary>Loads a Parquet file column by column. The result is the same as if its rows were loaded one by one.</summary>
    /// <returns>Null if the engine cannot guarantee that result or runs out of memory. No rows are loaded then.</returns>
    public async Task<LoadReceipt?> TryCopyAsync(
        string table, IReadOnlyList<ColumnDeclaration> columns, ParquetUpload file, CancellationToken cancellationToken)
    {
        TableState state = await PrepareAsync(TableName.Parse(table), columns, cancellationToken);
        if (state.Outline.IsExact)
        {
            return null;
        }

        TableScan shape = new(state.Id, state.Metadata.Columns, [], [], state.Settings.HasUniqueIds);
        DateTimeOffset now = _core.Time.GetUtcNow();
        List<DataFile> files = [];
        try
        {
            foreach (RowSpan rows in file.Pieces)
            {
                WriteJob job = new(shape, state.Target) { Upload = new UploadPiece(file, rows, state.Settings, now) };
                ScanFile[] replaced = await ReadReplacedAsync(state, files, cancellationToken);
                IReadOnlyList<DataFile> written = await _core.Parts.Engine.WriteAsync(job, cancellationToken);
                files.AddRange(written);
                files.AddRange(await new Replacements(_core).DeleteAsync(state, written, replaced, cancellationToken));
            }
        }
        catch (TableException failure) when (failure.Error is TableError.Invalid or TableError.Stopped)
        {
            await _core.Roots.TidyAsync(files.Select(written => written.Key), cancellationToken);
            return null;
        }

        await CommitAsync(state, state, files, new(state.Metadata), cancellationToken);
        return new LoadReceipt(file.Rows, 0, []);
    }

    /// <summary>Finds out what loading these rows into a new table would do. It does not access the store.</summary>
    public async Task<(LoadPreview Preview, LoadReceipt Receipt)> PreviewAsync(
        IReadOnlyList<ColumnDeclaration> columns, IAsyncEnumerable<RowInput> rows, CancellationToken cancellationToken)
    {
        using MemoryLease memory = await _core.Parts.ReserveAsync(2 * _core.Parts.ScaleJob(PieceBytes), cancellationToken);
        LoadPreview preview = new(columns, _ids);
        return (preview, await ReadPiecesAsync(rows, preview.BeginPiece, AddAsync, cancellationToken));

        Task AddAsync(RowBatch piece)
        {
            preview.Add(piece);
            return Task.CompletedTask;
        }
    }

    /// <summary>Checks the rows, and passes them on in pieces that fit in memory.</summary>
    private async Task<LoadReceipt> ReadPiecesAsync(
        IAsyncEnumerable<RowInput> rows, Func<RowBatch> begin, Func<RowBatch, Task> passOn, CancellationToken cancellationToken)
    {
        (long pieceBytes, long pieceCells) = (_core.Parts.ScaleJob(PieceBytes), _core.Parts.ScaleJob(TableLimits.JobCells));
        List<RowProblem> misfits = [];
        (long count, long misfitCount, DateTimeOffset now) = (0, 0, _core.Time.GetUtcNow());
        List<string> notes = [];
        RowBatch piece = begin();
        await foreach (RowInput row in rows.WithCancellation(cancellationToken))
        {
            if (piece.Add(row, now).Misfit is { } misfit && ++misfitCount <= MisfitsNamed)
            {
                misfits.Add(new RowProblem(count, misfit));
            }

            count++;
            if (piece.Lines.Length >= pieceBytes || piece.Cells >= pieceCells)
            {
                notes.AddRange(piece.Names.Notes);
                await passOn(piece);
                piece = begin();
            }
        }

        if (piece.Rows > 0)
        {
            await passOn(piece);
        }

        return new LoadReceipt(count, misfitCount, misfits) { Notes = [.. notes.Concat(piece.Names.Notes).Take(MisfitsNamed)] };
    }

    /// <summary>The files need the columns of the extended state, which a restore can undo without undoing the planned one.</summary>
    private async Task CommitAsync(
        TableState planned, TableState extended, List<DataFile> files, SerialNumbers serials, CancellationToken cancellationToken)
    {
        TableCore.Rebase? rebase = planned.Settings.HasUniqueIds ? new Replacements(_core).RebaseAsync : null;
        if (files.Count > 0 && await _core.CommitFilesAsync(planned, FileChange.Of(files), Begin, rebase, cancellationToken) is null)
        {
            throw Changed(planned.Name);
        }

        MetadataEdit? Begin(TableState newest) => newest.Name == planned.Name && !newest.HasUndone(extended)
            && !SerialCounters.MayRepeat(planned, files, newest)
                ? serials.Record(_core.Roots.Edit(newest))
                : null;
    }

    private async Task<TableState> PrepareAsync(
        TableName name, IReadOnlyList<ColumnDeclaration> declared, CancellationToken cancellationToken)
    {
        await _core.EnsureTableAsync(name, new TableSettings(), declared, cancellationToken);
        // Rows in the log are older than the load, and have the first say about the types of their columns.
        TableState state = (await _flusher.FlushAllAsync(name, cancellationToken)).RequireManaged();
        if (state.Outline.IsExact)
        {
            return state;
        }

        if (state.Settings.AutoColumns is { } limit)
        {
            RowShape shape = state.Outline.Shape;
            declared =
                [.. declared.Where(column => shape.Find(shape.Lookup.Resolve(column.Name)) is null).Take(limit - shape.Columns.Count)];
        }

        state = await _core.DeclareColumnsAsync(state, declared, cancellationToken);
        if (!state.IsCalled(name))
        {
            throw Changed(name);
        }

        return state;
    }

    private static TableException Changed(TableName name) =>
        new(TableError.Conflict, $"The table {name} was changed during the load. No rows were loaded; try again.");

    /// <summary>Returns the files in which the next piece replaces rows: those of the table, and those of the earlier pieces.</summary>
    private async Task<ScanFile[]> ReadReplacedAsync(TableState planned, List<DataFile> files, CancellationToken cancellationToken)
    {
        if (!planned.Settings.HasUniqueIds)
        {
            return [];
        }

        ILookup<string?, DataFile> deletes = files.ToLookup(file => file.ReferencedPath);
        return [.. (await _core.ReadFilesAsync(planned, cancellationToken)).Scans
            .Concat(deletes[null].Select(file => new ScanFile(file, [])))
            .Select(scan => scan with { Deletes = [.. scan.Deletes, .. deletes[scan.File.Path]] })];
    }
}
