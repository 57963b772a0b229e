using Cairn.Drives;
using Cairn.Drives.Registers;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Engine.Data;
using Cairn.Objects.Engine.Quorum;
using Cairn.Objects.Layout;
using Cairn.Objects.Versions;
using Cairn.Primitives;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Swaps;

/// <summary>The pieces of one value in a new erasure code, from their staging until the swap.</summary>
/// <remarks>
/// Invariants: a piece that already has the code is not copied. Every other piece has a shard for every target.
/// Ownership: disposing removes the staged shards, unless IsKept is set.
/// </remarks>
/// <param name="engine">The store's engine.</param>
/// <param name="key">The register.</param>
/// <param name="value">The value as it was read, with its inline shards.</param>
/// <param name="code">The new code.</param>
internal sealed class RecodedPieces(StoreEngine engine, RegisterKey key, RegisterValue value, ErasureCode code)
    : IAsyncDisposable
{
    private readonly Partition _partition = engine.PartitionOf(key);
    private readonly DataPiece[] _pieces = [.. engine.PiecesOf(key, value.Body, value.Data)];
    private readonly List<StagedData> _staged = [];

    /// <summary>All pieces of the value, in order. Staging replaces the outdated ones.</summary>
    public IReadOnlyList<DataPiece> Pieces => _pieces;

    /// <summary>The positions that must take a shard of each new piece.</summary>
    public PositionSet Targets { get; init; } = PositionSet.First(code.Total);

    /// <summary>Staging failed because a drive is full.</summary>
    public bool IsFull { get; private set; }

    /// <summary>The size of the staged pieces before erasure coding.</summary>
    public long StagedBytes => _staged.Sum(staged => staged.Piece.Size);

    /// <summary>A value refers to the staged shards, or may do so.</summary>
    public bool IsKept { get; set; }

    /// <summary>Whether a piece has another code.</summary>
    public bool IsOutdated => FindOutdated().Length > 0;

    /// <summary>The space that staging needs on each drive, without checksums.</summary>
    public long NeededBytesPerDrive => FindOutdated().Sum(index => _pieces[index].Size) / code.DataShards;

    /// <summary>Whether every position of the code accepts writes.</summary>
    /// <remarks>A quarantined drive counts. One that stalls now and then could otherwise block a change forever.</remarks>
    public bool HasEveryDrive => (PositionSet.First(code.Total) - _partition.WritableAtAll()).IsEmpty;

    /// <summary>Whether the data is inline, so that no drive has been asked to store it yet.</summary>
    public bool IsInline => _staged is [{ InlineShards: not null }];

    /// <summary>Copies the outdated pieces into the new code.</summary>
    /// <returns>Recoded if all of them are staged, or else Unavailable or Lost.</returns>
    public async ValueTask<RecodeVerdict> StageAsync(WorkPace? pace, CancellationToken cancellationToken)
    {
        int[] outdated = FindOutdated();
        await using ObjectDataReader source = engine.Data.Open(
            key, value, [.. outdated.Select(index => _pieces[index])], encryption: null);
        source.IsChecked = true;
        try
        {
            // If the hold fails, so does the first read, which also reports whether the data is lost.
            await source.TryHoldAsync(cancellationToken);
            long offset = 0;
            foreach (int index in outdated)
            {
                await using StoredPieceBody body = new(source, offset, _pieces[index].Size, pace);
                if (!await TryStageAsync(index, body, cancellationToken))
                {
                    return RecodeVerdict.Unavailable;
                }

                offset += _pieces[index].Size;
            }
        }
        catch (DataUnavailableException)
        {
            return source.IsLost ? RecodeVerdict.Lost : RecodeVerdict.Unavailable;
        }

        return _staged.Count == 1 || await IsStillStagedAsync() ? RecodeVerdict.Recoded : RecodeVerdict.Unavailable;
    }

    /// <summary>Returns the draft that gives the slot these pieces and a body that describes them.</summary>
    public RegisterDraft DraftOf(byte[] body) => new()
    {
        Slot = value.Slot,
        KeepsBirth = true,
        IsSwap = true,
        AsksEveryDrive = Targets.Count == code.Total,
        Body = body,
        Staged = _pieces.Length == 1 ? _staged[0] : null,
        Data = _pieces.Length == 1 ? [] : [.. _pieces.Select(piece => piece.Id)],
        DataShards = VersionDrafts.MostDataShards(_pieces),
    };

    public async ValueTask DisposeAsync()
    {
        foreach (StagedData staged in IsKept ? [] : _staged)
        {
            await engine.Data.DiscardAsync(staged);
        }
    }

    private int[] FindOutdated() =>
    [
        .. Enumerable.Range(0, _pieces.Length)
            .Where(index => !SmallPieces.HasCode(_partition.Layout, _pieces[index].Code, code, _pieces[index].Size)),
    ];

    private async ValueTask<bool> TryStageAsync(int index, StoredPieceBody body, CancellationToken cancellationToken)
    {
        // An accept carries only one inline shard, and healing expects it only in a value with a single piece.
        using BodyStager stager = new(engine, _partition, code, seal: null, body)
        {
            MayInline = _pieces.Length == 1,
            Targets = Targets,
        };
        ObjectResult<StagedData> staged = await stager.RunAsync(cancellationToken);
        if (!staged.IsOk)
        {
            IsFull = staged.Error == ObjectError.StorageFull;
            return false;
        }

        _staged.Add(staged.Value);
        Check.Invariant(staged.Value.Piece.Size == _pieces[index].Size);
        _pieces[index] = staged.Value.Piece;
        return true;
    }

    // Copying many pieces can take hours, and a drive that restarts meanwhile removes the shards that it has sealed.
    private async ValueTask<bool> IsStillStagedAsync()
    {
        DataId[] ids = [.. _staged.Select(staged => staged.Piece.Id)];
        foreach (int position in Targets)
        {
            DriveResult<IShardHold> held = await _partition.Drives[position].HoldShardsAsync(ids);
            if (!held.IsOk)
            {
                return false;
            }

            await using IShardHold hold = held.Value;
            if (!Array.TrueForAll(ids, hold.Holds))
            {
                return false;
            }
        }

        return true;
    }
}
