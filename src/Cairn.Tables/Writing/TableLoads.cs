using System.Buffers;
using Cairn.Primitives.Memory;
using Cairn.Tables.Catalog;
using Cairn.Tables.Core;
using Cairn.Tables.Folding;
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
    private readonly Folder _folder;
    private readonly RowIds _ids;

    internal TableLoads(TableCore core, Folder folder, RowIds ids) => (_core, _folder, _ids) = (core, folder, ids);

    /// <summary>Loads all rows or none. The table and its new columns are made first, and stay if the load fails later.</summary>
    /// <param name="table">The table.</param>
    /// <param name="columns">Types for columns that the table does not have yet. The others are chosen by their values.</param>
    /// <param name="rows">If a row is refused, the exception is thrown before the next one is asked for.</param>
    /// <param name="cancellationToken">The rows may or may not be loaded.</param>
    public async Task<LoadReceipt> LoadAsync(
        string table, IReadOnlyList<ColumnDeclaration> columns, IAsyncEnumerable<RowInput> rows, CancellationToken cancellationToken)
    {
        (long pieceBytes, long pieceCells) = (_core.Parts.ScaleJob(PieceBytes), _core.Parts.ScaleJob(TableLimits.JobCells));
        // One more piece is being filled, and a buffer can be twice as large as its content.
        using MemoryLease memory = await _core.Parts.ReserveAsync(2 * (PiecesAtOnce + 1) * pieceBytes, cancellationToken);
        TableState planned = await PrepareAsync(TableName.Parse(table), columns, cancellationToken), state = planned;
        List<DataFile> files = [];
        List<RowProblem> misfits = [];
        (long count, long misfitCount, DateTimeOffset now) = (0, 0, _core.Time.GetUtcNow());
        ArrayBufferWriter<byte> filling = new();
        RowBatch piece = new(state.Outline, _ids, filling);
        Queue<(Task<IReadOnlyList<DataFile>> Files, ArrayBufferWriter<byte> Buffer)> writing = [];
        await foreach (RowInput row in rows.WithCancellation(cancellationToken))
        {
            if (piece.Add(row, now).Misfit is { } misfit && ++misfitCount <= MisfitsNamed)
            {
                misfits.Add(new RowProblem(count, misfit));
            }

            count++;
            if (piece.Lines.Length >= pieceBytes || (long)piece.Rows * (state.Metadata.Columns.Count + piece.NewColumns) >= pieceCells)
            {
                await PassOnAsync();
            }
        }

        if (piece.Rows > 0)
        {
            await PassOnAsync();
        }

        while (writing.TryDequeue(out var last))
        {
            files.AddRange(await last.Files);
        }

        return count == 0 || await _core.CommitFilesAsync(planned, FileChange.Of(files), Begin, cancellationToken) is not null
            ? new LoadReceipt(count, misfitCount, misfits)
            : throw new TableException(
                TableError.Conflict, $"The table {table} was changed during the load. No rows were loaded; try again.");

        // Workers write pieces while the next is read. With unique ids, a piece needs the files of all before it.
        async Task PassOnAsync()
        {
            LogObject[] full = [LogObject.Hold(_core.Parts.NewId(), piece, planned.Metadata.SchemaId)];
            state = await _core.EnsureColumnsAsync(state, full, cancellationToken);
            ArrayBufferWriter<byte>? free = null;
            if (writing.Count == (state.Settings.HasUniqueIds ? 1 : PiecesAtOnce))
            {
                (Task<IReadOnlyList<DataFile>> oldest, free) = writing.Dequeue();
                files.AddRange(await oldest);
                free.ResetWrittenCount();
            }

            writing.Enqueue((WritePieceAsync(planned, state, full, files, cancellationToken), filling));
            filling = free ?? new(filling.Capacity);
            piece = new RowBatch(state.Outline, _ids, filling);
        }

        MetadataEdit? Begin(TableState newest) => Folder.KeepsIdsUnique(planned, newest) ? _core.Roots.Edit(newest) : null;
    }

    private async Task<TableState> PrepareAsync(
        TableName name, IReadOnlyList<ColumnDeclaration> declared, CancellationToken cancellationToken)
    {
        await _core.EnsureTableAsync(name, new TableSettings(), declared, cancellationToken);
        // Rows in the log are older than the load, and have the first say about the types of their columns.
        TableState state = (await _folder.FoldAllAsync(name, cancellationToken)).RequireManaged();
        MetadataEdit? Declare(TableState newest) =>
            SchemaPlan.Declare((state = newest).Metadata.Columns, newest.Metadata.LastColumnId, declared) is var columns
            && columns.Count > newest.Metadata.Columns.Count
                ? _core.Roots.Edit(newest).SetColumns(columns)
                : null;
        return await _core.Roots.EditAsync(state.Id, Declare, cancellationToken) ?? state;
    }

    private async Task<IReadOnlyList<DataFile>> WritePieceAsync(
        TableState planned, TableState state, LogObject[] rows, List<DataFile> files, CancellationToken cancellationToken)
    {
        ScanFile[] replaced = [];
        if (state.Settings.HasUniqueIds)
        {
            ILookup<string?, DataFile> deletes = files.ToLookup(file => file.ReferencedPath);
            replaced = [.. (await _core.ReadFilesAsync(planned, cancellationToken)).Scans
                .Concat(deletes[null].Select(file => new ScanFile(file, [])))
                .Select(scan => scan with { Deletes = [.. scan.Deletes, .. deletes[scan.File.Path]] })];
        }

        return await _folder.WriteAsync(state, rows, replaced, cancellationToken);
    }
}
