using System.Globalization;
using System.IO.Hashing;
using System.Text;
using Cairn.Drives;
using Cairn.Drives.Registers;
using Cairn.Objects.Buckets;
using Cairn.Objects.Encryption;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Engine.Quorum;
using Cairn.Objects.Records;
using Cairn.Objects.Sites;
using Cairn.Objects.Versions;
using Cairn.Primitives.Clocks;
using Cairn.Primitives.Ids;
using Cairn.Primitives.Remedies;

namespace Cairn.Objects.Healing;

/// <summary>Lists the versions that cannot be read, and gives them up or reverts them for an operator.</summary>
/// <remarks>
/// Invariants: a version is read again before it is changed, and it changes only if its slot still has that value.
/// Concurrency: any caller, on any node.
/// See: docs/design/lost-versions.md.
/// </remarks>
public sealed class LostVersions
{
    private static readonly string NoQuorum = StoreFailures.Describe(ObjectError.ReadQuorumLost);

    // A client waits for the answer, and an examination reads the whole version.
    private static readonly TimeSpan MaxExamination = TimeSpan.FromSeconds(5);

    private readonly StoreEngine _engine;
    private readonly LossProbe _probe;
    private readonly Fallbacks _fallbacks;
    private readonly RecordNames _names;
    private readonly DamagedRanges _ranges;
    private readonly UnprovenRanges _unproven;

    internal LostVersions(StoreEngine engine)
    {
        _engine = engine;
        _probe = new LossProbe(engine);
        _fallbacks = new Fallbacks(engine);
        _names = new RecordNames(new BucketWalk(engine));
        _ranges = new DamagedRanges(engine);
        _unproven = new UnprovenRanges(engine);
    }

    /// <summary>The command that shows the list.</summary>
    public static Remedy Listing { get; } = new("admin lost list", []);

    internal ObjectKeys? Keys { private get; init; }

    internal ReplicaCatalog? Replicas { private get; init; }

    private SiteRepair FromSites => new(_engine, Replicas!.Reader, Replicas.Parity, Keys);

    /// <summary>Whether another site has a record of the same write.</summary>
    public async ValueTask<bool> HasCopyAsync(SlotName name, ISlotSource source, CancellationToken cancellationToken) =>
        await FromSites.FindAsync(name, source, cancellationToken) is not null;

    /// <summary>Replaces the lost data of a version with that of another site's copy.</summary>
    /// <returns>False if the data is not lost, or the site has no copy.</returns>
    public ValueTask<bool> TryFetchAsync(SlotName name, ISlotSource source, CancellationToken cancellationToken) =>
        FromSites.TryAsync(name, source, cancellationToken);

    /// <summary>Returns the names of the first entries without examining them, which is fast.</summary>
    public async Task<IReadOnlyList<string>> ReadNamesAsync(int limit, CancellationToken cancellationToken)
    {
        List<string> names = [];
        await foreach (MissedWrite line in ReadLinesAsync(null, cancellationToken).Take(limit))
        {
            string name = await _names.DescribeAsync(line.Key);
            RegisterValue? value = line.Slot.IsNull
                ? null
                : (await _engine.Quorum.ReadAsync(line.Key, line.Slot, withInline: false, cancellationToken)).Value?.Slot;
            names.Add(line.Slot.IsNull ? name : $"{name} (version {VersionOrigin.NameOf(line.Slot, FindOrigin(line.Key, value))})");
        }

        return names;
    }

    /// <summary>Returns whether a version is in the list, unless a short examination finds it readable.</summary>
    /// <remarks>The line may concern the value that the version has replaced, even if it was written after the version's birth.</remarks>
    public async ValueTask<bool> IsListedAsync(BucketDescription bucket, ObjectDescription version, CancellationToken cancellationToken)
    {
        RegisterKey key = RegisterNames.OfObject(bucket.Id, version.Key);
        if (!await _engine.Losses.HasAsync(LossJournal.Unreadable, key, version.Version, cancellationToken))
        {
            return false;
        }

        using CancellationTokenSource limit = new(MaxExamination, _engine.Environment.Time);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        try
        {
            LossProbe asClient = new(_engine) { UsesStrays = false };
            return (await asClient.ExamineAsync(key, version.Version, either.Token)).Kind is not null;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return true;
        }
    }

    /// <summary>Describes the ranges of records that this node's drives have lost, and that no other drive can restore.</summary>
    public async Task<IReadOnlyList<string>> DescribeRangesAsync() => await _ranges.DescribeAsync();

    /// <summary>Describes the first ranges that the store has restored without proof that nothing was lost in them.</summary>
    public async Task<IReadOnlyList<string>> DescribeUnprovenAsync(int limit, CancellationToken cancellationToken) =>
        await _unproven.ReadAsync(cancellationToken).Take(limit).Select(UnprovenRanges.NameOf).ToListAsync(cancellationToken);

    /// <summary>Says why the indexes of this node's drives cannot be repaired, by the path of the drive.</summary>
    public IEnumerable<(string Path, string Failure)> GetRepairFailures() =>
        from bay in _engine.Damage.Bays let failure = bay.RepairFailure where failure is not null select (bay.Name, failure);

    /// <summary>Examines one page of the list. Entries that are readable or deleted by now are removed.</summary>
    /// <exception cref="FormatException">The position is not that of a page.</exception>
    public async Task<LostPage> ListAsync(string? after, int limit, CancellationToken cancellationToken)
    {
        RegisterKey? last = after is null ? null : ParsePosition(after);
        List<LostVersion> versions = after is null
            ? [.. await _ranges.ListAsync(cancellationToken), .. await ListUnprovenAsync(cancellationToken)]
            : [];
        int examined = 0;
        await foreach (MissedWrite line in ReadLinesAsync(last, cancellationToken))
        {
            if (examined++ >= limit && last is { } end && line.Key != end)
            {
                return new LostPage(versions, Convert.ToHexStringLower(end.Encoded.Span));
            }

            last = line.Key;
            LossFinding found = await _probe.ExamineAsync(line.Key, line.Slot, cancellationToken);
            if (found.Kind is null)
            {
                await LossWatch.ReleaseAsync(_engine, line, found.Value, cancellationToken);
                continue;
            }

            versions.Add(await DescribeAsync(line, found, cancellationToken));
        }

        return new LostPage(versions, null);
    }

    /// <summary>Deletes an unreadable version, together with the value that it overwrote.</summary>
    /// <returns>Null on success, or why the version stays.</returns>
    public Task<string?> GiveUpAsync(string id, bool isForced, CancellationToken cancellationToken) =>
        ResolveAsync(id, reverts: false, isForced, cancellationToken);

    /// <summary>Deletes an unreadable version, and returns its key to the last readable state.</summary>
    /// <returns>Null on success, or why the version stays.</returns>
    public Task<string?> RevertAsync(string id, bool isForced, CancellationToken cancellationToken) =>
        ResolveAsync(id, reverts: true, isForced, cancellationToken);

    private ValueTask<List<LostVersion>> ListUnprovenAsync(CancellationToken cancellationToken) => _unproven.ReadAsync(cancellationToken)
        .Select(line => new LostVersion(IdOf(line), UnprovenRanges.NameOf(line), VersionId.Null, LossKind.Damaged)
        {
            Bucket = "",
            Remedy = new Remedy("admin lost give-up", [IdOf(line)]),
        })
        .ToListAsync(cancellationToken);

    private async Task<string?> ResolveAsync(
        string id, bool reverts, bool isForced, CancellationToken cancellationToken)
    {
        if (await _ranges.TryGiveUpAsync(id, reverts, isForced, cancellationToken) is (true, var rangeRefusal))
        {
            return rangeRefusal;
        }

        if (await ReadLinesAsync(null, cancellationToken).Where(listed => IdOf(listed) == id).Take(1)
            .ToListAsync(cancellationToken) is not [var line])
        {
            return await AcknowledgeAsync(id, reverts, cancellationToken);
        }

        LossFinding found = await _probe.ExamineAsync(line.Key, line.Slot, cancellationToken);
        if (found.Kind is null)
        {
            await LossWatch.ReleaseAsync(_engine, line, found.Value, cancellationToken);
            return found.Value is null ? null : "The version can be read again, so it was not changed.";
        }

        if (line.Key.Space == RegisterSpace.Buckets
            && found.Value is { } bucket
            && BucketRecordCodec.FindId(bucket.Body.Span) is not null)
        {
            return "Without this record, all objects of the bucket would be lost. Run the release that wrote it.";
        }

        // A salvage could use the remaining shards together with those on drained drives.
        LostVersion version = await DescribeAsync(line, found, cancellationToken);
        bool mayBeSalvaged = !reverts && !isForced && version.AbsentDrives.Count > 0 && await HasShardAsync(found.Value?.Data ?? []);
        if (FindRefusal(version with { NeedsForce = version.NeedsForce || mayBeSalvaged }, found, reverts, isForced) is { } refusal)
        {
            return refusal;
        }

        LossFinding kept = reverts ? await _fallbacks.FindAsync(line.Key, line.Slot, cancellationToken) : default;
        if (kept.Kind is not null)
        {
            return NoQuorum;
        }

        if (kept.Value is { } earlier && await KeepMasterKeyAsync(line.Key, earlier) is { } problem)
        {
            return problem;
        }

        // Other sites may still have the value that it overwrote, which a resync would bring back. A copy of the version itself stays.
        bool mayReturn = version.OtherSite is not null;
        if (!reverts && version.Key is { } key && found.Kind != LossKind.Unparsable && Replicas is not null)
        {
            SlotName name = new(version.Bucket, key, line.Slot);
            mayReturn |= await Replicas.RememberLossAsync(name, found.Value!, sparesCopies: mayReturn, cancellationToken);
        }

        string? failure = await ReplaceAsync(line, found.Value!, DraftOf(line.Slot, kept.Value), cancellationToken);
        await (mayReturn && Replicas?.View is { } view ? view.ResyncAsync(cancellationToken) : ValueTask.CompletedTask);
        return failure;
    }

    private async Task<string?> ReplaceAsync(MissedWrite line, RegisterValue lost, RegisterDraft draft, CancellationToken cancellationToken)
    {
        ObjectResult<RegisterValue?> written = await _engine.Quorum.MutateAsync(
            line.Key,
            line.Slot,
            state => lost.IsSame(state.Slot)
                ? MutationDecision.Accept(draft)
                : MutationDecision.Stop(ObjectError.Conflict),
            cancellationToken);
        if (!written.IsOk)
        {
            return written.Error == ObjectError.Conflict
                ? "The version has just changed. Try again."
                : StoreFailures.Describe(written.Error);
        }

        await LossWatch.ReleaseAsync(_engine, line, written.Value, cancellationToken);
        return null;
    }

    private async Task<string?> AcknowledgeAsync(string id, bool reverts, CancellationToken cancellationToken)
    {
        if (await _unproven.ReadAsync(cancellationToken).Where(listed => IdOf(listed) == id).ToListAsync(cancellationToken)
            is not [var line, ..])
        {
            return $"No lost version has this ID. {Listing.Describe()}";
        }

        if (reverts)
        {
            return DamagedRanges.NoEarlierState;
        }

        await _engine.Losses.RemoveAsync(line);
        return null;
    }

    // A value that was kept after a rotation had passed it still has the former master key.
    private async Task<string?> KeepMasterKeyAsync(RegisterKey register, RegisterValue earlier)
    {
        SealedKey? key = VersionRecordCodec.DecodeFields(earlier.Body.Span).Encryption;
        return (Keys is null ? ObjectError.None : await Keys.KeepAsync(register, key)) switch
        {
            ObjectError.None => null,
            ObjectError.MasterKeyMissing =>
                $"The earlier state needs the master key {key!.Wrapped.MasterKey}. Add it on all nodes, and try again.",
            ObjectError error => StoreFailures.Describe(error),
        };
    }

    private static string? FindRefusal(LostVersion version, LossFinding found, bool reverts, bool isForced)
    {
        if (found.Value is null || (found.Kind == LossKind.Unreachable && version.AbsentDrives.Count == 0))
        {
            return NoQuorum;
        }

        if (found.Kind == LossKind.Undecided)
        {
            return "The store is still trying to decide this write. That takes one minute, or 15 minutes while a drive "
                + "is offline, and needs a write quorum. Try again then, or upload the object again.";
        }

        if (version.IsLocked)
        {
            return "Object lock protects the version. Lift its legal hold, or wait until its retention has ended.";
        }

        if (reverts && version.LastReadable is null)
        {
            return "The drives that respond hold no earlier state of the key that can be read.";
        }

        if (!isForced && version.NeedsForce)
        {
            return "These drives are offline, recovering or drained, and may hold the missing shards: "
                + string.Join(", ", version.AbsentDrives)
                + ". Wait for them, or add --force if they are gone for good. Only 'cairn salvage' reads a drained drive.";
        }

        if (!isForced && version.OtherSite is { } copy)
        {
            return $"{copy} Wait for it, or add --force if that copy is lost too.";
        }

        if (!isForced && found.Kind == LossKind.Corrupt)
        {
            return "A download may still return the right bytes. Compare it with its source, and upload it again. "
                + "Add --force to delete the version anyway.";
        }

        return !isForced && found.Kind == LossKind.Unparsable
            ? "The data may be intact, and a newer release may read it. Upgrade, or add --force to delete it anyway."
            : null;
    }

    private async Task<LostVersion> DescribeAsync(
        MissedWrite line, LossFinding found, CancellationToken cancellationToken)
    {
        (_, RegisterKey key, VersionId slot, _) = line;
        bool isUndecided = await _engine.Losses.HasAsync(LossJournal.Undecided, key, slot, cancellationToken);
        LossKind kind = isUndecided && found.Kind != LossKind.Unparsable ? LossKind.Undecided : found.Kind!.Value;

        // Drives that healing has not reached yet may still hold the earlier state in the slot itself.
        bool isKept = found is { Kind: not LossKind.Undecided, Value: { } lost }
            && await _fallbacks.TryKeepAsync(key, lost, cancellationToken);
        LossFinding earlier = isKept
            ? await FindEarlierAsync(key, slot, cancellationToken)
            : new LossFinding(LossKind.Unreachable, null);
        DriveHandle[] drained = found.Kind == LossKind.Lost ? [.. FormerHolders.ListDrained(_engine.Placement)] : [];
        List<DriveHandle> awaited = await ListAwaitedAsync(key, found.Value);
        LostVersion version = new(IdOf(line), await _names.DescribeAsync(key), slot, kind)
        {
            Bucket = key.Space == RegisterSpace.Buckets
                ? Encoding.UTF8.GetString(key.Name.Span)
                : await _names.FindAsync(key.Bucket),
            Key = key.Space == RegisterSpace.Objects ? Encoding.UTF8.GetString(key.Name.Span) : null,
            Origin = FindOrigin(key, found.Value),
            Written = found.Value is null ? null : RecordDates.GetCreated(found.Value),
            LastReadable = earlier is { Kind: null, Value: { } readable } ? RecordDates.GetCreated(readable) : null,
            IsLocked = found.Value is { } value && await IsLockedAsync(key, value, cancellationToken),
            AbsentDrives = [.. awaited.Concat(drained).Distinct().Select(drive => drive.Id.ToString())],
            NeedsForce = awaited.Count > 0,
        };
        if (version.Key is { } name && Replicas?.View is { } view)
        {
            version = version with { OtherSite = await view.FindCopyAsync(new SlotName(version.Bucket, name, slot), cancellationToken) };
        }

        bool reverts = version.LastReadable is not null;
        if (earlier.Kind == LossKind.Unreachable || drained.Length > 0 || FindRefusal(version, found, reverts, isForced: false) is not null)
        {
            return version;
        }

        Remedy remedy = new(reverts ? "admin lost revert" : "admin lost give-up", [version.Id]);
        return version with { Remedy = remedy with { MayReviveData = earlier.Value is not null } };
    }

    private static Guid? FindOrigin(RegisterKey key, RegisterValue? value)
    {
        try
        {
            return key.Space == RegisterSpace.Objects && value is not null ? VersionRecordCodec.DecodeFields(value.Body.Span).Origin : null;
        }
        catch (RecordFormatException)
        {
            return null;
        }
    }

    private async Task<bool> HasShardAsync(IEnumerable<DataId> pieces)
    {
        DriveHandle[] drives = [.. FormerHolders.ListAll(_engine.Placement)];
        foreach ((DataId piece, DriveHandle drive) in pieces.SelectMany(piece => drives.Select(drive => (piece, drive))))
        {
            if (await drive.OpenShardAsync(piece) is { IsOk: true } opened)
            {
                await opened.Value.DisposeAsync();
                return true;
            }
        }

        return false;
    }

    // A former holder with a newer value counts too, because it has not been merged yet.
    private async Task<List<DriveHandle>> ListAwaitedAsync(RegisterKey key, RegisterValue? lost)
    {
        Partition partition = _engine.PartitionOf(key);
        FormerHolders former = new(_engine, partition);
        List<DriveHandle> absent =
        [
            .. from replica in partition.Drives
               from member in replica.Members
               where member.State != DriveState.Online
               select member.Drive,
            .. await former.FindAwaitedAsync(),
        ];
        if (lost is not null)
        {
            absent.AddRange(
                from stray in (await former.ReadAsync(key, lost.Slot)).Entries
                where stray.Entry is { IsCommitted: true, IsRemoved: false }
                    && (stray.Entry.Birth > lost.Birth || (stray.Entry.Ballot > lost.Ballot && stray.Entry.Birth != lost.Birth))
                select stray.Drive);
        }

        return absent;
    }

    // The earlier state is the value that the version overwrote, or else the version that would become current.
    private async Task<LossFinding> FindEarlierAsync(
        RegisterKey key, VersionId slot, CancellationToken cancellationToken)
    {
        LossFinding kept = await _fallbacks.FindAsync(key, slot, cancellationToken);
        if (kept != default || key.Space != RegisterSpace.Objects)
        {
            return kept;
        }

        ListRequest newest = new()
        {
            Space = key.Space,
            Bucket = key.Bucket,
            Prefix = key.Name,
            From = key.Name,
            AllVersions = true,
            ShowsUndecided = true,
            Limit = 2,
        };
        ObjectResult<RegisterPage> page = await _engine.Quorum.ListAsync(newest, cancellationToken);
        if (page.Value?.Rows is [{ Values: [var current, var previous] }, ..] && current.Slot == slot)
        {
            return new LossFinding(await _probe.FindLossAsync(key, previous, cancellationToken), previous);
        }

        return page.IsOk ? default : new LossFinding(LossKind.Unreachable, null);
    }

    private async Task<bool> IsLockedAsync(RegisterKey key, RegisterValue value, CancellationToken cancellationToken)
    {
        if (key.Space != RegisterSpace.Objects || value.Slot.IsNull)
        {
            return false;
        }

        try
        {
            DateTimeOffset now = _engine.Environment.Time.GetExpiryTime();
            return !VersionRecordCodec.DecodeFields(value.Body.Span).AllowRemoval(now, false);
        }
        catch (RecordFormatException)
        {
            // The version counts as locked, unless its bucket cannot have locks.
            IReadOnlyList<BucketEntry>? buckets = await new BucketWalk(_engine).TryListAsync(cancellationToken);
            return buckets?.Any(bucket => bucket.Record is { Lock: null } record && record.Id == key.Bucket) != true;
        }
    }

    private static RegisterDraft DraftOf(VersionId slot, RegisterValue? earlier)
    {
        if (earlier is null)
        {
            return new RegisterDraft { Slot = slot, IsRemoval = true };
        }

        RegisterDraft draft = VersionDrafts.Change(earlier, VersionRecordCodec.Decode(earlier, withParts: true));
        return draft with { KeepsBirth = false, OwnBirth = earlier.Birth };
    }

    private static string IdOf(MissedWrite line) => XxHash3
        .HashToUInt64([.. line.Key.Encoded.Span, 0, .. Encoding.UTF8.GetBytes(line.Slot.ToString())])
        .ToString("x16", CultureInfo.InvariantCulture);

    private static RegisterKey ParsePosition(string position) => position.Length >= 2 * RegisterKey.HeaderSize
        ? RegisterKey.FromEncoded(Convert.FromHexString(position))
        : throw new FormatException("The position is too short.");

    private IAsyncEnumerable<MissedWrite> ReadLinesAsync(RegisterKey? after, CancellationToken cancellationToken) =>
        LossJournal.ReadAsync(LossJournal.Unreadable, _engine.Drives, after, cancellationToken);
}
