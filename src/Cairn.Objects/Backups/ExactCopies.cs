using System.Runtime.CompilerServices;
using Cairn.Cluster.Transport;
using Cairn.Drives.Registers;
using Cairn.Objects.Buckets;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Engine.Commit.Listing;
using Cairn.Objects.Engine.Data;
using Cairn.Objects.Layout;
using Cairn.Objects.Records;
using Cairn.Objects.Sites;
using Cairn.Objects.Swaps;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Backups;

/// <summary>Reads and writes buckets and versions with their ids, dates and stored bytes.</summary>
/// <remarks>
/// Purpose: a whole-store backup uses this class. It bypasses owners, locks and quotas, so no API may expose it.
/// Invariants: a write never replaces an existing bucket or version, so every write may be repeated.
/// Failure: methods throw IOException if too few drives respond.
/// </remarks>
public sealed class ExactCopies
{
    /// <summary>Each piece is cut into blocks of this size, a multiple of PieceRange.MostBytes. It is part of the backup format.</summary>
    public const int BlockBytes = 2 << 20;

    /// <summary>The first page of a listing is small, because many callers need only one key.</summary>
    private const int FirstPageEntries = 16;

    /// <summary>A version that is replaced this often between reading its record and holding its data counts as unreadable.</summary>
    private const int MaxOpenAttempts = 8;

    private readonly StoreEngine _engine;
    private readonly BucketCatalog _buckets;
    private readonly VersionRequirement _requirement;
    private readonly SiteRecords _site;
    private readonly SlotWalk _walk;
    private readonly ExtraParity _parity;

    internal ExactCopies(StoreEngine engine, BucketCatalog buckets, SiteRecords site, VersionRequirement requirement)
    {
        (_engine, _buckets, _requirement, _site) = (engine, buckets, requirement, site);
        _walk = new SlotWalk(engine, buckets, site, new SlotReader(engine, buckets, site));
        _parity = new ExtraParity(engine, requirement);
    }

    /// <summary>The newest protocol version whose records this release understands.</summary>
    public static byte NewestVersion => ProtocolRange.Current.Newest;

    /// <summary>Enables all kinds of records, because a backup may have any of them.</summary>
    /// <param name="saved">The protocol version that the saved store required.</param>
    /// <param name="cancellationToken">After cancellation, the version may or may not be required.</param>
    public async Task RequireRecordsAsync(byte saved, CancellationToken cancellationToken)
    {
        // Later versions add no records, so requiring them would prevent a rollback for nothing.
        byte version = Math.Max(saved, ProtocolRange.WithRecovery);
        if (await _requirement.EnsureEverywhereAsync(version, cancellationToken) is { } obstacle)
        {
            throw new IOException(obstacle);
        }
    }

    public async Task<List<BucketDescription>> ListBucketsAsync(CancellationToken cancellationToken) =>
        (await _buckets.ListAllAsync(cancellationToken)).Demand();

    /// <summary>Reads the record of a bucket. Returns null if the bucket has been deleted.</summary>
    public async Task<byte[]?> ReadBucketAsync(BucketDescription bucket, CancellationToken cancellationToken)
    {
        ObjectResult<BucketRecord> found = await _buckets.ReadRecordAsync(bucket.ToRef(), cancellationToken);
        return found.Error == ObjectError.NoSuchBucket || found.Demand().State == BucketState.Ending
            ? null
            : BucketRecordCodec.Encode(found.Demand() with { State = BucketState.Live, Attempt = 0 });
    }

    /// <summary>Creates a bucket from its record, with its original id.</summary>
    /// <exception cref="DataUnavailableException">The date cannot be right.</exception>
    public async Task<BucketId> EnsureBucketAsync(string name, DateTimeOffset created, byte[] record, CancellationToken cancellationToken)
    {
        await FollowAsync(Ballot.At(created), cancellationToken);
        RegisterDraft draft = new() { Slot = VersionId.Null, OwnBirth = Ballot.At(created), Body = record };
        (await CreateAsync(RegisterNames.OfBucket(name), draft, cancellationToken)).Demand();
        BucketRef restored = new(name, BucketRecordCodec.Decode(record).Id);
        return (await _buckets.ReadRecordAsync(restored, cancellationToken)).Demand().Id;
    }

    /// <summary>Lists the keys of a bucket in order from a first key, each with all of its versions, oldest first.</summary>
    public async IAsyncEnumerable<(string Key, ExactVersion[] Versions)> ListAsync(
        BucketId bucket, string first, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        ulong own = await FindSiteAsync(cancellationToken);
        string current = "";
        Stack<ExactVersion> versions = [];
        WalkCursor? cursor = new("", first, null);
        for (int limit = FirstPageEntries; cursor is { } from; limit = ListLimits.WalkEntries)
        {
            (List<(string Key, RegisterValue Value)> rows, cursor) = await _walk.ListAsync(bucket, "", from, limit, cancellationToken);
            foreach ((string key, RegisterValue value) in rows)
            {
                if (key != current && versions.Count > 0)
                {
                    yield return (current, [.. versions]);
                    versions.Clear();
                }

                current = key;
                versions.Push(Describe(own, RegisterNames.OfObject(bucket, key), value));
            }
        }

        if (versions.Count > 0)
        {
            yield return (current, [.. versions]);
        }
    }

    /// <summary>Reads a version as it is now, and passes its stored bytes to a function block by block.</summary>
    /// <returns>The version that the blocks belong to, or null if it no longer exists.</returns>
    /// <exception cref="DataUnavailableException">Too few shards of this version can be read.</exception>
    public async Task<ExactVersion?> ReadAsync(
        BucketId bucket, string key, VersionId id, Func<ReadOnlyMemory<byte>, Task> takeBlock, CancellationToken cancellationToken)
    {
        RegisterKey register = RegisterNames.OfObject(bucket, key);
        for (int attempt = 0; attempt < MaxOpenAttempts; attempt++)
        {
            // Shards that arrive with the record would not be compared, even if they have no proof.
            if ((await _engine.Quorum.ReadAsync(register, id, withInline: false, cancellationToken)).Demand().Slot is not { } value)
            {
                return null;
            }

            if (!VersionRecordCodec.CanParse(value))
            {
                _engine.Losses.Suspect(register, id);
                throw new DataUnavailableException("Its record is malformed, or a newer release wrote it.");
            }

            HeldWrite held = new(await FindSiteAsync(cancellationToken), register, value);
            if (held.Record.Pieces.Count == 0 || await TryReadDataAsync(held, takeBlock, cancellationToken))
            {
                return new ExactVersion(held);
            }
        }

        _engine.Losses.Suspect(register, id);
        throw new DataUnavailableException("Too few of its shards are available.");
    }

    /// <summary>Whether the current version of a key may have been lost with part of the only drive's index.</summary>
    public async ValueTask<bool> IsDamagedAsync(BucketId bucket, string key) =>
        _engine.Damage.Damaged is { } drive
        && await DamageGuard.CheckAsync(drive, RegisterNames.OfObject(bucket, key), slot: null, isChange: false) != ObjectError.None;

    public async Task<bool> ExistsAsync(BucketId bucket, string key, VersionId id, CancellationToken cancellationToken) =>
        (await _engine.Quorum.ReadAsync(RegisterNames.OfObject(bucket, key), id, withInline: false, cancellationToken))
        .Demand().Slot is not null;

    /// <summary>Writes a version durably, unless it exists. The function returns the block with a given index.</summary>
    /// <exception cref="DataUnavailableException">The bytes or the date cannot be right.</exception>
    public async Task EnsureVersionAsync(
        BucketId bucket, string key, ExactVersion version, Func<int, Task<byte[]>> readBlock, CancellationToken cancellationToken)
    {
        await FollowAsync(version.Birth, cancellationToken);
        await using StagedWrite staged = new(_engine.Data, RegisterNames.OfObject(bucket, key), version.Birth);
        await StageAsync(staged, version, readBlock, cancellationToken);

        // The data must stay unless the write has certainly failed. A canceled write may still take effect.
        staged.IsKept = true;
        RegisterDraft draft = staged.DraftOf(version.Id, version.Write, version.Lineage);
        ObjectResult<RegisterValue?> written = await CreateAsync(staged.Register, draft, cancellationToken);
        staged.IsKept = written.Error is ObjectError.None or ObjectError.OutcomeUnknown;
        await staged.EnsureSpareShardsAsync(_parity, written.Demand());
    }

    /// <summary>Writes the data of a version like a restore and checks its MD5, but discards it instead of committing it.</summary>
    public async Task RehearseAsync(ExactVersion version, Func<int, Task<byte[]>> readBlock, CancellationToken cancellationToken)
    {
        await using StagedWrite staged = new(_engine.Data, RegisterNames.OfObject(default, version.ContentId), version.Birth);
        await StageAsync(staged, version, readBlock, cancellationToken);
    }

    // An unparsable version is listed as an empty one, so that reading it reports the problem.
    private static ExactVersion Describe(ulong site, RegisterKey register, RegisterValue value)
    {
        if (VersionRecordCodec.CanParse(value))
        {
            return new ExactVersion(new HeldWrite(site, register, value));
        }

        VersionRecord empty = new() { StorageClass = StorageClasses.Standard };
        return new ExactVersion(value.Slot, value.Birth, VersionRecordCodec.Encode(empty));
    }

    private static async Task StageAsync(
        StagedWrite staged, ExactVersion version, Func<int, Task<byte[]>> readBlock, CancellationToken cancellationToken)
    {
        // The ranges are requested in order, and several at once. Those that are still pending when a block fails must not throw.
        int next = 0;
        Task<byte[]>? block = null;
        Task? failed = null;
        if (!await staged.TryFillAsync(version.Write, ReadRangeAsync, cancellationToken))
        {
            await failed!;
        }

        async Task<ReadOnlyMemory<byte>?> ReadRangeAsync(PieceRange range)
        {
            int start = (int)(range.Offset % BlockBytes);
            Task<byte[]> own = block = start == 0 ? readBlock(next++) : block!;
            if (await Task.WhenAny(own) is { IsCompletedSuccessfully: false })
            {
                failed = own;
                return null;
            }

            return new ReadOnlyMemory<byte>(await own, start, range.Count);
        }
    }

    // A backup must not fail because the identity is damaged. Its versions then count as those of a store that was no site.
    private async ValueTask<ulong> FindSiteAsync(CancellationToken cancellationToken) =>
        await _site.FindAsync(cancellationToken) is { Error: not ObjectError.RecordDamaged } site ? site.Demand()?.Id ?? 0 : 0;

    private ValueTask<ObjectResult<RegisterValue?>> CreateAsync(RegisterKey register, RegisterDraft draft, CancellationToken token) =>
        _engine.Quorum.MutateAsync(
            register, draft.Slot, state => state.Slot is null ? MutationDecision.Accept(draft) : MutationDecision.Nothing, token);

    // A birth may be years ahead if the store ever had a wrong clock, and that must not prevent its restore. But one that
    // the other nodes would not follow would keep them from writing every key that this node writes afterward.
    private async ValueTask FollowAsync(Ballot birth, CancellationToken cancellationToken)
    {
        if (birth > StoreEngine.MaxFollowed)
        {
            throw new DataUnavailableException("Its date is too far in the future to be restored.");
        }

        // This obstacle passes, so the restore must fail instead of skipping the version.
        if (!await _engine.FollowAsync(birth, cancellationToken))
        {
            throw new IOException("The backup has dates in the future. To restore it, start all nodes with release 0.5.0 or later.");
        }
    }

    private async Task<bool> TryReadDataAsync(
        HeldWrite held, Func<ReadOnlyMemory<byte>, Task> takeBlock, CancellationToken cancellationToken)
    {
        await using ObjectDataReader data = _engine.Data.Open(held.Register, held.Value, held.Record.Pieces, encryption: null);
        data.IsChecked = true;
        if (!await data.TryHoldAsync(cancellationToken))
        {
            return false;
        }

        SlotReader.Collector block = new((int)Math.Min(held.Record.Pieces[0].Size, BlockBytes));
        long offset = 0;
        foreach (DataPiece piece in held.Record.Pieces)
        {
            for (long left = piece.Size; left > 0; left -= BlockBytes)
            {
                long count = Math.Min(left, BlockBytes);
                block.Clear();
                await data.CopyToAsync(block, offset, count, cancellationToken);
                await takeBlock(block.Written);
                offset += count;
            }
        }

        return true;
    }
}
