using System.IO.Pipelines;
using Cairn.Drives.Registers;
using Cairn.Objects.Encryption;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Engine.Quorum;
using Cairn.Objects.Layout;
using Cairn.Primitives;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Engine.Data;

/// <summary>
/// Reads byte ranges from the pieces of one version. Reads are hedged and verified, and missing shards are
/// reconstructed.
/// </summary>
/// <remarks>
/// Purpose: this class streams bytes from the drives to a client. It reads the next runs of stripes while it sends the
/// current one.
/// A client's connection sends unencrypted chunks from the buffers in which they arrived or were reconstructed. Drives
/// cannot read into the pipe's own memory, because an abandoned call may still write into its buffer later. Only
/// <see cref="CachedChunks"/> does that, because its reads never wait.
/// Invariants: only the shards of the pieces within the window are open, because a node limits how many shards another node
/// may open.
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

    // The pieces behind the current one for which steps have been planned.
    private Queue<PieceShards>? _following;
    private ReadSteps? _steps;

    // The copy for which steps were started in advance.
    private (long Offset, long Length, bool IsChecked)? _begun;
    private bool _isDamaged;
    private IReadOnlyList<ReadOnlyMemory<byte>?>? _inline;
    private HoldRound? _hold;
    private Range _wanted = Range.All;
    private IReadOnlyList<int>? _partNumbers;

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
        if (StartHold() is not { } hold)
        {
            return true;
        }

        await hold.WaitAsync(cancellationToken);
        return hold.IsHeld || await TrySwitchAsync(cancellationToken);
    }

    /// <summary>Does the same for the pieces of one range, and can read its first bytes in the same round trip.</summary>
    /// <param name="offset">The start of the range.</param>
    /// <param name="length">The length of the range.</param>
    /// <param name="isReadNext">The next copy will be that of the whole range. If all of it arrives now, nothing is held.</param>
    /// <param name="cancellationToken">Also cancels the reads that are started.</param>
    public async ValueTask<bool> TryHoldAsync(long offset, long length, bool isReadNext, CancellationToken cancellationToken)
    {
        if (FindSpan(0, offset, length) is not { } first)
        {
            return true;
        }

        PieceSpan last = first.Rest == 0 ? first : FindSpan(first.Index, first.Within + length - 1, 1) ?? first;
        _wanted = first.Index..(last.Index + 1);
        if (isReadNext && !TryCopyInline(destination: null, first, opening: null) && IsRemote(first))
        {
            _begun = (offset, length, IsChecked);
            ReadSteps steps = StartSteps(first, first.Offset, cancellationToken);

            // A plan can end at the second piece, before the range does.
            HoldRound? hold = steps.HaveAllStarted && last.Index - first.Index <= 1 ? null : StartHold();
            if (!await steps.HaveArrivedAsync())
            {
                // Shards that nobody held may have been dropped with their version, which is no damage.
                await CloseAsync();
                _isDamaged = false;
            }
            else if (hold is null)
            {
                return true;
            }
        }

        return await TryHoldAsync(cancellationToken);
    }

    /// <returns>False when the reader of the pipe has gone away.</returns>
    public async ValueTask<bool> CopyToAsync(
        PipeWriter destination, long offset, long length, CancellationToken cancellationToken)
    {
        Check.Invariant(_begun is null || _begun == (offset, length, IsChecked));
        _begun = null;
        try
        {
            for (PieceSpan? next = FindSpan(0, offset, length); next is { } span; next = FindSpan(span.Index + 1, 0, span.Rest))
            {
                using PieceOpening? opening =
                    CipherOf(span.Index) is { } cipher ? new PieceOpening(cipher, _pieces[span.Index], span.Within, span.Count) : null;
                if (TryCopyInline(destination, span, opening))
                {
                    await destination.FlushAsync(cancellationToken);
                }
                else if (!await CopyPieceAsync(destination, span, opening, cancellationToken))
                {
                    return false;
                }
            }

            return true;
        }
        finally
        {
            await DropStepsAsync();
        }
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

    /// <returns>Null if no piece needs a hold.</returns>
    private HoldRound? StartHold()
    {
        (int first, int count) = _wanted.GetOffsetAndLength(_pieces.Count);
        if (first == 0 && TryCopyInline(destination: null, new PieceSpan { End = _pieces[0].Size }, opening: null))
        {
            (first, count) = (1, count - 1);
        }

        if (_hold is null && count > 0 && _pieces.Skip(first).Take(count).Where(piece => piece.Size > 0).ToArray() is [_, ..] wanted)
        {
            _hold = new HoldRound(_partition, engine, wanted);
            _hold.Start();
        }

        return _hold;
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
        await DropStepsAsync();
        await CloseCurrentAsync();
    }

    private ValueTask CloseCurrentAsync()
    {
        PieceShards? shards = _open;
        _open = null;
        _isDamaged |= shards is { Damaged.IsEmpty: false };
        return shards?.DisposeAsync() ?? ValueTask.CompletedTask;
    }

    private async ValueTask DropStepsAsync()
    {
        if (_steps is not { } steps)
        {
            return;
        }

        _steps = null;
        await steps.DisposeAsync();
        while (_following is { Count: > 0 })
        {
            await _following.Dequeue().DisposeAsync();
        }
    }

    // A change of the code keeps the sizes of the pieces.
    private PieceSpan? FindSpan(int index, long offset, long length) =>
        PieceSpan.Find(_given, isSealed: encryption is not null || Seal is not null, index, offset, length);

    private bool IsRemote(PieceSpan span) => _partition.HasRemoteDrive(_pieces[span.Index].Code.DataShards);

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
    private bool TryCopyInline(PipeWriter? destination, PieceSpan span, PieceOpening? opening)
    {
        IReadOnlyList<ReadOnlyMemory<byte>?> inline = InlineOf(span.Index);
        ErasureCode code = _pieces[span.Index].Code;
        StripeGeometry geometry = new(_pieces[span.Index].Size, code.DataShards);
        if (inline.Count < code.DataShards || geometry.StripeCount != 1)
        {
            return false;
        }

        (int offset, int count) = ((int)span.Offset, (int)(span.End - span.Offset));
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
        PipeWriter destination, PieceSpan span, PieceOpening? opening, CancellationToken cancellationToken)
    {
        if (_open?.Piece != _pieces[span.Index])
        {
            await CloseCurrentAsync();
            _open = _following is { Count: > 0 } ? _following.Dequeue() : null;
        }

        PieceShards shards = Open(span);
        long offset = span.Offset;
        bool isPlain = opening is null && !IsChecked && span.Count >= shards.Geometry.StripeSize;
        if (isPlain && _steps is not { IsEmpty: false } && await shards.TryOpenLocalAsync() is { } readers)
        {
            CachedChunks chunks = new(readers, shards.Geometry, StartAsync) { Pace = engine.Pace };
            if (await chunks.CopyToAsync(destination, offset, span.Count, cancellationToken) is not { } sent)
            {
                return false;
            }

            offset += sent;
        }

        while (offset < span.End)
        {
            (StripeRange range, StripeRun? taken) = await TakeStepAsync(span, offset, cancellationToken);
            (range, taken) = taken is null ? await ReadAgainAsync(span, offset, cancellationToken) : (range, taken);
            using StripeRun run = taken;
            if (!await SendAsync(destination, range, run, opening, cancellationToken))
            {
                return false;
            }

            offset = range.End;
        }

        return true;
    }

    /// <returns>False when the reader of the pipe has gone away.</returns>
    private async ValueTask<bool> SendAsync(
        PipeWriter destination, StripeRange range, StripeRun run, PieceOpening? opening, CancellationToken cancellationToken)
    {
        engine.Pace.NoteTransfer((long)range.ColumnLength * range.Shards.Count);
        if (opening is null)
        {
            await StartAsync();
        }

        // Decrypting takes about as long as sending, so send each stripe while the next one is decrypted.
        int sent = 0;
        for (; opening is not null && sent < range.StripeCount - 1; sent++)
        {
            range.CopyTo(run, sent..(sent + 1), destination, opening);
            await destination.FlushAsync(cancellationToken);
        }

        range.CopyTo(run, sent.., destination, opening);
        run.Verify();
        return !(await destination.FlushAsync(cancellationToken)).IsCompleted;
    }

    /// <exception cref="DataUnavailableException">The step cannot be read.</exception>
    private async ValueTask<(StripeRange, StripeRun)> ReadAgainAsync(PieceSpan span, long offset, CancellationToken cancellationToken)
    {
        TimeProvider time = engine.Environment.Time;
        long started = time.GetTimestamp();
        for (bool isFirst = true; ;)
        {
            await DropStepsAsync();
            bool isRepaired =
                isFirst && _open is { HasContradiction: true } && await engine.TryRepairContentAsync(key, value, cancellationToken);
            isFirst = false;
            if (!isRepaired && !IsLost && time.GetElapsedTime(started) < ReturnPatience)
            {
                await Task.Delay(ReturnPause, time, cancellationToken);
            }
            else if (!isRepaired)
            {
                DataPiece piece = _pieces[span.Index];
                isFirst = await TrySwitchAsync(cancellationToken) ? true : throw new DataUnavailableException(
                    $"Data {piece.Id} cannot be read: "
                    + (_open is { HasContradiction: true }
                        ? "its shards contradict each other."
                        : $"fewer than {piece.Code.DataShards} of its shards are available."));
                started = time.GetTimestamp();
            }

            await CloseAsync();
            if (await TakeStepAsync(span, offset, cancellationToken) is (var range, { } run))
            {
                return (range, run);
            }
        }
    }

    private ValueTask<(StripeRange, StripeRun?)> TakeStepAsync(PieceSpan span, long offset, CancellationToken cancellationToken) =>
        (_steps is { IsEmpty: false } steps ? steps : StartSteps(span, offset, cancellationToken)).TakeAsync();

    private ReadSteps StartSteps(PieceSpan span, long offset, CancellationToken cancellationToken) =>
        _steps = new ReadSteps(engine.Environment, PlanSteps(span, offset), _partition.GetRoundTrip, cancellationToken);

    // The plan ends with a piece on this node's drives, because the next one may be sent straight from the cache.
    private IEnumerable<(PieceShards, StripeRange)> PlanSteps(PieceSpan span, long offset)
    {
        for (PieceShards shards = Open(span); ; offset = span.Offset)
        {
            int maxStripes = TransferMemory.CountStripes(engine.Environment.Memory, shards.Piece.Code, span.End - offset);
            StripeRange range = StripeRange.First(shards.Geometry, offset, span.End - offset, maxStripes);
            for (; !range.IsEmpty; range = range.Next(maxStripes))
            {
                yield return (shards, range);
            }

            if (!IsRemote(span) || FindSpan(span.Index + 1, 0, span.Rest) is not { } next)
            {
                yield break;
            }

            span = next;
            shards = LimitReadAhead(Create(span), span);
            (_following ??= new()).Enqueue(shards);
        }
    }

    private Task StartAsync()
    {
        Func<Task>? start = OnStreaming;
        OnStreaming = null;
        return start?.Invoke() ?? Task.CompletedTask;
    }

    private PieceShards Open(PieceSpan span) => LimitReadAhead(_open ??= Create(span), span);

    private PieceShards Create(PieceSpan span) =>
        new(engine, _partition, _pieces[span.Index], InlineOf(span.Index)) { IsChecked = IsChecked };

    private static PieceShards LimitReadAhead(PieceShards shards, PieceSpan span)
    {
        shards.ReadAheadLimit = (((span.End - 1) / shards.Geometry.StripeSize) + 1) * StripeGeometry.ChunkSize;
        return shards;
    }
}
