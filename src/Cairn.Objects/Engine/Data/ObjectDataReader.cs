using System.IO.Pipelines;
using Cairn.Drives.Registers;
using Cairn.Objects.Encryption;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Engine.Quorum;
using Cairn.Objects.Layout;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Engine.Data;

/// <summary>
/// Reads byte ranges from the pieces of one version. Reads are hedged and verified, and missing shards are
/// reconstructed.
/// </summary>
/// <remarks>
/// Purpose: this class streams bytes from the drives to a client. It reads the next run of stripes while it sends the
/// current one.
/// A client's connection sends unencrypted chunks from the buffers in which they arrived or were reconstructed. Drives
/// cannot read into the pipe's own memory, because an abandoned call may still write into its buffer later. Only
/// <see cref="CachedChunks"/> does that, because its reads never wait.
/// Invariants: only the shards of the current piece are open, because a node limits how many shards another node may
/// open.
/// Failure: a drive that has failed is skipped. If too few others respond, all drives are retried for a limited time.
/// Every node may restart during a long read, and many clients cannot resume a truncated body. A restart also
/// ends that node's holds. If the version has been re-encoded meanwhile, the read continues from its new pieces.
/// Concurrency: one CopyToAsync at a time.
/// </remarks>
internal sealed class ObjectDataReader(
    StoreEngine engine, RegisterKey key, RegisterValue value, IReadOnlyList<DataPiece> pieces, ObjectEncryption? encryption)
    : IAsyncDisposable
{
    private static readonly TimeSpan ReturnPause = TimeSpan.FromMilliseconds(250);

    // It may take a few seconds to reconnect to a node that has restarted.
    private static readonly TimeSpan ReturnPatience = TimeSpan.FromSeconds(5);

    private readonly IReadOnlyList<DataPiece> _given = pieces;
    private Partition _partition = engine.PartitionOf(key);

    // The pieces that are read. They differ from the given ones only after a switch to re-encoded pieces.
    private IReadOnlyList<DataPiece> _pieces = pieces;
    private PieceShards? _open;
    private bool _isDamaged;
    private IReadOnlyList<ReadOnlyMemory<byte>?>? _inline;
    private HoldRound? _hold;
    private IReadOnlyList<int>? _partNumbers;

    // The offset in the current piece at which the wanted range ends.
    private long _end;

    /// <summary>A read failed because responding drives have too few right shards, so waiting does not help.</summary>
    public bool IsLost => _open is { IsLost: true } or { HasContradiction: true };

    /// <summary>The bytes will be stored again, so they are checked once more after they were copied into the pipe.</summary>
    public bool IsChecked { get; set; }

    /// <summary>Decrypts a staged piece, which has no record that could describe its encryption.</summary>
    public PieceSeal? Seal { get; init; }

    /// <inheritdoc cref="Versions.ObjectReader.WhenStreaming"/>
    public Func<Task>? OnStreaming { get; set; }

    /// <summary>
    /// Asks the drives to keep the pieces. Otherwise they may drop the shards as soon as the version is superseded.
    /// </summary>
    /// <returns>False if too few drives hold the pieces, possibly because they have already dropped them.</returns>
    public async ValueTask<bool> TryHoldAsync(CancellationToken cancellationToken)
    {
        bool isFirstHere = _pieces[0].Size == 0
            || TryCopyInline(null, 0, 0, (int)Math.Min(_pieces[0].Size, int.MaxValue), opening: null);
        if (isFirstHere && _pieces.Count == 1)
        {
            return true;
        }

        DataPiece[] wanted = [.. _pieces.Skip(isFirstHere ? 1 : 0).Where(piece => piece.Size > 0)];
        if (wanted.Length == 0)
        {
            return true;
        }

        _hold = new HoldRound(_partition, engine, wanted);
        _hold.Start();
        await _hold.WaitAsync(cancellationToken);
        return _hold.IsHeld || await TrySwitchAsync(cancellationToken);
    }

    /// <returns>False when the reader of the pipe has gone away.</returns>
    public async ValueTask<bool> CopyToAsync(
        PipeWriter destination, long offset, long length, CancellationToken cancellationToken)
    {
        long start = 0;
        for (int index = 0; index < _pieces.Count && length > 0; start += ContentOf(index++))
        {
            long within = offset - start;
            if (within >= ContentOf(index))
            {
                continue;
            }

            long count = Math.Min(length, ContentOf(index) - within);
            using PieceOpening? opening =
                CipherOf(index) is { } cipher ? new PieceOpening(cipher, _pieces[index], within, count) : null;
            long from = opening?.Offset ?? within;
            long stored = opening?.Length ?? count;
            if (TryCopyInline(destination, index, (int)from, (int)Math.Min(stored, int.MaxValue), opening))
            {
                await destination.FlushAsync(cancellationToken);
            }
            else if (!await CopyPieceAsync(destination, index, from, stored, opening, cancellationToken))
            {
                return false;
            }

            offset += count;
            length -= count;
        }

        return true;
    }

    public async ValueTask DisposeAsync()
    {
        await CloseAsync();
        if (_isDamaged)
        {
            engine.Repairs.Add(new RepairTicket(key, value.Slot));
        }

        if (_hold is not null)
        {
            await _hold.DisposeAsync();
        }
    }

    /// <summary>Switches to the pieces that have replaced those being read, if the version was re-encoded.</summary>
    /// <returns>True if there are such pieces and they are held.</returns>
    private async ValueTask<bool> TrySwitchAsync(CancellationToken cancellationToken)
    {
        if (value.Data.Count == 0)
        {
            return false;
        }

        ObjectResult<ResolvedRegister> read = await engine.Quorum.ReadAsync(
            key, value.Slot, withInline: false, cancellationToken);
        if (read.Value?.Slot is not { } present || !engine.Records.HaveSameBytes(key, value, present))
        {
            return false;
        }

        Dictionary<DataId, DataPiece> successors =
            value.Data.Zip(engine.PiecesOf(key, present.Body, present.Data)).ToDictionary();
        DataPiece[] recoded = [.. _given.Select(piece => successors.GetValueOrDefault(piece.Id, piece))];
        if (recoded.SequenceEqual(_pieces))
        {
            return false;
        }

        await CloseAsync();
        if (_hold is not null)
        {
            await _hold.DisposeAsync();
            _hold = null;
        }

        _isDamaged = false;
        _pieces = recoded;
        _partition = engine.PartitionOf(key);
        return await TryHoldAsync(cancellationToken);
    }

    private async ValueTask CloseAsync()
    {
        if (_open is { } shards)
        {
            _open = null;
            _isDamaged |= !shards.Damaged.IsEmpty;
            await shards.DisposeAsync();
        }
    }

    private long ContentOf(int index) =>
        encryption is null && Seal is null ? _pieces[index].Size : SealedSizes.ContentOf(_pieces[index].Size);

    private PieceCipher? CipherOf(int index) =>
        encryption?.Key.CipherOf(SealedIdOf(index), PartNumberOf(index)) ?? Seal?.CipherOf(_given[index].Id);

    private DataId SealedIdOf(int index) => encryption?.Sealed.Home?.Pieces[index] ?? _given[index].Id;

    private int PartNumberOf(int index)
    {
        _partNumbers ??= engine.Records.GetPartNumbers(value);
        return _partNumbers.Count == 0 ? 0 : _partNumbers[index];
    }

    private IReadOnlyList<ReadOnlyMemory<byte>?> InlineOf(int index) =>
        index == 0 && value.Data.Count > 0 && value.Data[0] == _pieces[0].Id
            ? _inline ??= InlineShards.Complete(value.InlineShards, _pieces[0])
            : [];

    /// <summary>
    /// Copies small data from the data shards that arrived with the record, and returns false if they are not all
    /// there. Without a destination, it only checks whether the copy is possible.
    /// </summary>
    private bool TryCopyInline(PipeWriter? destination, int index, int offset, int count, PieceOpening? opening)
    {
        IReadOnlyList<ReadOnlyMemory<byte>?> inline = InlineOf(index);
        ErasureCode code = _pieces[index].Code;
        StripeGeometry geometry = new(_pieces[index].Size, code.DataShards);
        if (inline.Count < code.DataShards || geometry.StripeCount > 1)
        {
            return false;
        }

        int chunk = geometry.ChunkLengthOf(0);
        for (int shard = offset / chunk; shard * chunk < offset + count; shard++)
        {
            if (inline[shard] is not { } bytes || bytes.Length != chunk)
            {
                return false;
            }
        }

        for (int shard = offset / chunk; destination is not null && shard * chunk < offset + count; shard++)
        {
            int from = Math.Max(0, offset - (shard * chunk));
            int to = Math.Min(chunk, offset + count - (shard * chunk));
            destination.Append(inline[shard]!.Value.Span[from..to], opening);
        }

        return true;
    }

    /// <returns>False when the reader of the pipe has gone away.</returns>
    private async ValueTask<bool> CopyPieceAsync(
        PipeWriter destination, int index, long offset, long count, PieceOpening? opening, CancellationToken cancellationToken)
    {
        DataPiece piece = _pieces[index];
        if (_open?.Piece != piece)
        {
            await CloseAsync();
        }

        _end = offset + count;
        PieceShards shards = Open(index);
        bool isPlain = opening is null && !IsChecked && count >= shards.Geometry.StripeSize;
        if (isPlain && await shards.TryOpenLocalAsync() is { } readers)
        {
            CachedChunks chunks = new(readers, shards.Geometry, StartAsync) { Pace = engine.Pace };
            if (await chunks.CopyToAsync(destination, offset, count, cancellationToken) is not { } sent)
            {
                return false;
            }

            offset += sent;
            count -= sent;
        }

        return count == 0 || await CopyRunsAsync(destination, index, offset, count, opening, cancellationToken);
    }

    /// <returns>False when the reader of the pipe has gone away.</returns>
    private async ValueTask<bool> CopyRunsAsync(
        PipeWriter destination, int index, long offset, long count, PieceOpening? opening, CancellationToken cancellationToken)
    {
        DataPiece piece = _pieces[index];
        int maxStripes = TransferMemory.CountStripes(engine.Environment.Memory, piece.Code, count);
        StripeRange range = StripeRange.First(new StripeGeometry(piece.Size, piece.Code.DataShards), offset, count, maxStripes);
        Task<StripeRun?> reading = ReadAsync(index, range, cancellationToken);
        while (true)
        {
            using StripeRun? run = await reading ?? await ReadAgainAsync(index, range, cancellationToken);
            if (run is null)
            {
                if (!await TrySwitchAsync(cancellationToken))
                {
                    throw new DataUnavailableException(
                        $"Data {piece.Id} cannot be read: "
                        + (_open is { HasContradiction: true }
                            ? "its shards contradict each other."
                            : $"fewer than {piece.Code.DataShards} of its shards are available."));
                }

                long rest = offset + count - range.Offset;
                return await CopyRunsAsync(destination, index, range.Offset, rest, opening, cancellationToken);
            }

            engine.Pace.NoteTransfer((long)range.ColumnLength * range.Shards.Count);
            StripeRange current = range;
            range = current.Next(maxStripes);
            reading = range.IsEmpty ? Task.FromResult<StripeRun?>(null) : ReadAsync(index, range, cancellationToken);
            bool isHandedOn = false;
            try
            {
                if (opening is null)
                {
                    await StartAsync();
                }

                // Decrypting takes about as long as sending, so send each stripe while the next one is decrypted.
                int sent = 0;
                for (; opening is not null && sent < current.StripeCount - 1; sent++)
                {
                    current.CopyTo(run, sent..(sent + 1), destination, opening);
                    await destination.FlushAsync(cancellationToken);
                }

                current.CopyTo(run, sent.., destination, opening);
                run.Verify();
                FlushResult flushed = await destination.FlushAsync(cancellationToken);
                isHandedOn = !range.IsEmpty && !flushed.IsCompleted;
                if (!isHandedOn)
                {
                    return !flushed.IsCompleted;
                }
            }
            finally
            {
                if (!isHandedOn)
                {
                    (await reading)?.Dispose();
                }
            }
        }
    }

    private async ValueTask<StripeRun?> ReadAgainAsync(int index, StripeRange range, CancellationToken cancellationToken)
    {
        TimeProvider time = engine.Environment.Time;
        long started = time.GetTimestamp();
        StripeRun? run = null;
        if (_open is { HasContradiction: true } && await engine.TryRepairContentAsync(key, value, cancellationToken))
        {
            await CloseAsync();
            run = await ReadAsync(index, range, cancellationToken);
        }

        while (run is null && !IsLost && time.GetElapsedTime(started) < ReturnPatience)
        {
            await Task.Delay(ReturnPause, time, cancellationToken);
            await CloseAsync();
            run = await ReadAsync(index, range, cancellationToken);
        }

        return run;
    }

    private Task<StripeRun?> ReadAsync(int index, StripeRange range, CancellationToken cancellationToken) =>
        Open(index).ReadAsync(range.ColumnOffset, range.ColumnLength, range.Shards, cancellationToken).AsTask();

    private Task StartAsync()
    {
        Func<Task>? start = OnStreaming;
        OnStreaming = null;
        return start?.Invoke() ?? Task.CompletedTask;
    }

    private PieceShards Open(int index)
    {
        _open ??= new PieceShards(engine, _partition, _pieces[index], InlineOf(index)) { IsChecked = IsChecked };
        _open.ReadAheadLimit = (((_end - 1) / _open.Geometry.StripeSize) + 1) * StripeGeometry.ChunkSize;
        return _open;
    }
}
