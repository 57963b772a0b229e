using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Data;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Sites;

/// <summary>Fetches the bytes of one write from another site into a staged write.</summary>
/// <remarks>
/// Steps: (1) check that the write fits; (2) fetch the runs that no earlier attempt has saved; (3) while the transfer is slow, save each
/// chunk as well. A fast transfer saves nothing, because that would double its writes to spare a few seconds.
/// Failure: IOException. The saved chunks stay until the merge or its row of the queue ends, unless they may be the cause.
/// </remarks>
internal sealed class WriteTransfer(StoreEngine engine, SlotReader reader, ISlotSource source, SlotName name, SharedWrite write)
{
    private static readonly TimeSpan Slow = TimeSpan.FromSeconds(4);

    private readonly long _started = engine.Environment.Time.GetTimestamp();
    private HashSet<VersionId> _saved = [];
    private List<ReadOnlyMemory<byte>> _chunk = [];
    private Task _saving = Task.CompletedTask;
    private long _fetched;
    private bool _maySave;

    /// <summary>Null if the transfer cannot be continued.</summary>
    public SavedChunks? Chunks { get; init; }

    /// <summary>Whether this attempt has found or saved chunks.</summary>
    public bool HasChunks { get => field || _saved.Count > 0; private set; }

    /// <returns>False if the source no longer holds the write.</returns>
    public async ValueTask<bool> TryFillAsync(StagedWrite staged, CancellationToken cancellationToken)
    {
        if (!await reader.Space.HasAsync(staged.Register, write.Size, cancellationToken)) // (1)
        {
            throw new IOException("The drives of this site have no space for it.");
        }

        if (Chunks is not null && write.Size > 2 * SavedChunks.ChunkBytes)
        {
            ulong own = SavedChunks.SlotOf(new PieceRange(write.Id.Birth, 0, 0, 0)).Birth.Incarnation;
            _saved = await Chunks.ListAsync(cancellationToken);
            _maySave = await reader.Space.HasAsync(staged.Register, 2 * write.Size, cancellationToken);
            await Chunks.DropAsync([.. _saved.Where(slot => slot.Birth.Incarnation != own)], cancellationToken);
        }

        IEnumerable<PieceRange> missing = ListRanges().Where(range => !_saved.Contains(SavedChunks.SlotOf(range)));
        await using IAsyncEnumerator<ReadOnlyMemory<byte>?> runs =
            source.ReadBytesAsync(name, missing, write.Size, cancellationToken).GetAsyncEnumerator(cancellationToken);
        try
        {
            return await staged.TryFillAsync(
                write, range => ReadAsync(runs, range, cancellationToken), cancellationToken, readsAhead: false);
        }
        catch (DataUnavailableException) when (_saved.Count > 0)
        {
            await Chunks!.DropAsync(_saved, cancellationToken);
            throw;
        }
        finally
        {
            await _saving;
        }
    }

    private IEnumerable<PieceRange> ListRanges()
    {
        foreach ((int index, DataPiece piece) in write.Record.Pieces.Index())
        {
            for (long offset = 0; offset < piece.Size; offset += PieceRange.MostBytes)
            {
                yield return new PieceRange(write.Id.Birth, index, offset, (int)Math.Min(piece.Size - offset, PieceRange.MostBytes));
            }
        }
    }

    private async Task<ReadOnlyMemory<byte>?> ReadAsync(
        IAsyncEnumerator<ReadOnlyMemory<byte>?> runs, PieceRange range, CancellationToken cancellationToken)
    {
        VersionId slot = SavedChunks.SlotOf(range);
        if (_saved.Contains(slot))
        {
            PieceRange within = range with { Piece = 0, Offset = range.Offset % SavedChunks.ChunkBytes };
            return await Chunks!.FindAsync(slot, cancellationToken) is { } chunk
                && await reader.ReadAsync(chunk, within, cancellationToken) is { } saved
                    ? saved
                    : throw new DataUnavailableException("A saved chunk of the transfer cannot be read.");
        }

        if (!await runs.MoveNextAsync() || runs.Current is not { } bytes || bytes.Length != range.Count) // (2)
        {
            return null;
        }

        _fetched += bytes.Length;
        if (_maySave)
        {
            _chunk.Add(bytes);
            long end = range.Offset + range.Count;
            if (end % SavedChunks.ChunkBytes == 0 || end == write.Record.Pieces[range.Piece].Size)
            {
                await _saving;
                bool isSlow = engine.Environment.Time.GetElapsedTime(_started) > Slow * ((double)_fetched / write.Size);
                _saving = isSlow && _fetched < write.Size ? SaveAsync(slot, _chunk, cancellationToken) : Task.CompletedTask; // (3)
                _chunk = [];
            }
        }

        return bytes;
    }

    private async Task SaveAsync(VersionId slot, List<ReadOnlyMemory<byte>> runs, CancellationToken cancellationToken)
    {
        try
        {
            HasChunks = true;
            await Task.Yield();
            await Chunks!.SaveAsync(slot, write, runs, cancellationToken);
        }
        catch (IOException)
        {
            // The transfer itself may still succeed.
            _maySave = false;
        }
    }
}
