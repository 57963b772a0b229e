using Cairn.Drives.Registers;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Engine.Quorum;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Healing;

/// <summary>Decides whether a drive may drop an entry of a position that it no longer holds.</summary>
/// <remarks>
/// Purpose: a finished move does not prove that the partition has the value, because its drives may since have been
/// restored from snapshots, replaced or damaged.
/// Invariants: a copy stays while it may be needed to read a current value, or the last readable state of a lost one.
/// See: docs/design/restored-drives.md.
/// </remarks>
internal sealed class FormerCopies(StoreEngine engine)
{
    private const int PageSize = 100;

    private readonly LossProbe _probe = new(engine);
    private readonly LossProbe _partitionProbe = new(engine) { UsesStrays = false };

    /// <summary>Whether the drive that now has the entry's position holds the same shards. This is the usual case.</summary>
    public async ValueTask<bool> IsDuplicateAsync(RegisterKey key, RegisterEntry copy)
    {
        Partition partition = engine.PartitionOf(key);
        return copy.ShardIndex < partition.Width && await HoldsSameAsync(partition.Drives[copy.ShardIndex], key, copy);
    }

    /// <summary>Whether the drives of the partition can supply the entry's data by themselves.</summary>
    public async ValueTask<bool> IsReadableAsync(RegisterKey key, RegisterEntry entry, CancellationToken cancellationToken) =>
        await _partitionProbe.FindLossAsync(key, RegisterValue.Of(entry), cancellationToken) is null;

    /// <summary>Brings the partition what it needs of the copy, and returns whether the copy may then be dropped.</summary>
    public async ValueTask<bool> TryReleaseAsync(
        DriveHandle holder, RegisterKey key, RegisterEntry copy, CancellationToken cancellationToken)
    {
        if (!await TryReleaseFromSlotAsync(holder, key, copy, cancellationToken))
        {
            return false;
        }

        // After a restore, the version that has taken the data over may not have been merged yet.
        return await FindHeirAsync(key, copy, cancellationToken) switch
        {
            { IsKnown: false } => false,
            { Value: { } value, Key: var heir } => await SurveyAsync(heir, value.Slot) is { } views
                && views.GroupsOf(value.Slot).Find(group => SharesData(group.Entry, copy)) is { } same
                && await TrySecureAsync(views, same.Entry, (holder, copy), cancellationToken),
            { IsSearched: var isSearched } => !isSearched || !await engine.IsRestoringAsync(),
        };
    }

    /// <summary>Whether a version in another register may need the copy's shards.</summary>
    public async ValueTask<bool> IsNeededElsewhereAsync(RegisterKey key, RegisterEntry copy, CancellationToken cancellationToken)
    {
        Heir heir = await FindHeirAsync(key, copy, cancellationToken);
        return !heir.IsKnown
            || (heir.Value is { } value && await _partitionProbe.FindLossAsync(heir.Key, value, cancellationToken) is not null);
    }

    public static bool SharesData(RegisterEntry left, RegisterEntry right) => left.Data.Intersect(right.Data).Any();

    private async ValueTask<bool> TryReleaseFromSlotAsync(
        DriveHandle holder, RegisterKey key, RegisterEntry copy, CancellationToken cancellationToken)
    {
        if (await SurveyAsync(key, copy.Slot) is not { } views)
        {
            return false;
        }

        List<ValueGroup> values = views.GroupsOf(copy.Slot);
        RegisterEntry? newest = values.Find(value => value.IsCommitted)?.Committed;
        if (newest is not null && SharesData(newest, copy))
        {
            return await TrySecureAsync(views, newest, (holder, copy), cancellationToken);
        }

        if (newest is not null && newest.Ballot >= copy.Ballot && !ValueOrder.Hides(newest, copy))
        {
            return copy.Data.Count == 0 || await TryReleaseReplacedAsync(views, newest, holder, copy, cancellationToken);
        }

        if (!copy.IsCommitted)
        {
            return true;
        }

        // A quorum without the value proves its deletion, unless the quorum counts accepted drives.
        return !await engine.IsRestoringAsync()
            && (!values.Exists(value => SharesData(value.Entry, copy))
                || await TrySecureAsync(views, copy, (holder, copy), cancellationToken));
    }

    // A part becomes an object, and a kept value returns to its object. Either removes the entry, but not its data.
    private async ValueTask<Heir> FindHeirAsync(RegisterKey key, RegisterEntry copy, CancellationToken cancellationToken)
    {
        if (key.Space == RegisterSpace.Objects || copy.Data.Count == 0 || await HasSpareShardAsync(key, copy))
        {
            return new Heir(IsKnown: true);
        }

        int end = key.Name.Span.IndexOf(RegisterNames.KeyEnd);
        ReadOnlyMemory<byte> name = end < 0 ? key.Name : key.Name[..end];
        foreach (RegisterSpace space in new[] { RegisterSpace.Objects, RegisterSpace.Fallbacks }.Where(other => other != key.Space))
        {
            ListRequest? request = new()
            {
                Space = space,
                Bucket = key.Bucket,
                Prefix = name,
                From = name,
                AllVersions = true,
                ShowsUndecided = true,
                Limit = PageSize,
            };
            while (request is not null)
            {
                if (await engine.Quorum.ListAsync(request, cancellationToken) is not { IsOk: true, Value: { } page })
                {
                    return new Heir(IsKnown: false);
                }

                RegisterRow? row = page.Rows is [var first, ..] && first.Name.Span.SequenceEqual(name.Span) ? first : null;
                if (row?.Values.FirstOrDefault(value => value.Data.Intersect(copy.Data).Any()) is { } heir)
                {
                    return new Heir(IsKnown: true, IsSearched: true, RegisterKey.Of(space, key.Bucket, name.Span), heir);
                }

                request = row is { IsCut: true, Values: [.., var last] } ? request with { OlderThan = last.Birth } : null;
            }
        }

        return new Heir(IsKnown: true, IsSearched: true);
    }

    // This spares the search for each of the many parts of an object.
    private async ValueTask<bool> HasSpareShardAsync(RegisterKey key, RegisterEntry copy)
    {
        Partition partition = engine.PartitionOf(key);
        bool[] holds = await Task.WhenAll(
            partition.Drives.Select(position => RegisterHealer.HoldsShardsAsync(position.Members[0], copy).AsTask()));
        int needed = engine.PiecesOf(key, copy.Body, copy.Data).Max(piece => (int?)piece.Code.DataShards) ?? partition.Width;
        return holds.Count(isHeld => isHeld) >= Math.Min(needed + 1, partition.Width);
    }

    // If the successor cannot be read, the copy may be needed for the last readable state of the key.
    private async ValueTask<bool> TryReleaseReplacedAsync(
        ReplicaViews views, RegisterEntry successor, DriveHandle holder, RegisterEntry copy, CancellationToken cancellationToken)
    {
        RegisterKey key = views.Key;
        if (successor.IsRemoved || await _probe.FindLossAsync(key, RegisterValue.Of(successor), cancellationToken) is null)
        {
            return true;
        }

        Proposal lost = Proposal.Again(key, successor, views.DataShardsOf(successor), successor.Ballot);
        RegisterKey fallback = Fallbacks.KeyOf(key);
        if (!await new LostShards(engine).TryRecordAsync(engine.PartitionOf(key), lost, cancellationToken)
            || await SurveyAsync(fallback, copy.Slot) is not { } kept)
        {
            return false;
        }

        return kept.GroupsOf(copy.Slot).Find(value => SharesData(value.Entry, copy)) is not { } same
            || await TrySecureAsync(kept, same.Entry, (holder, copy), cancellationToken);
    }

    private static async Task<bool> HoldsSameAsync(Replica position, RegisterKey key, RegisterEntry entry) =>
        await RegisterHealer.FindCommittedAsync(position.Members[0], key, entry.Slot, entry.Ballot) is { } held
        && held.Data.SequenceEqual(entry.Data)
        && await RegisterHealer.HoldsShardsAsync(position.Members[0], held);

    private async ValueTask<bool> TrySecureAsync(
        ReplicaViews views, RegisterEntry entry, (DriveHandle Holder, RegisterEntry Entry) copy, CancellationToken cancellationToken)
    {
        // While one drive is away, the others show that they have a shard to spare, so that no value is read in full.
        RegisterKey key = views.Key;
        bool[] holds = await Task.WhenAll(engine.PartitionOf(key).Drives.Select(position => HoldsSameAsync(position, key, entry)));
        if (holds.Count(isHeld => isHeld) > views.DataShardsOf(entry) || await IsReadableAsync(key, entry, cancellationToken))
        {
            return true;
        }

        await new VersionRepair(engine, new RegisterHealer(engine)).RunAsync(new(key, entry.Slot), cancellationToken);

        if (await IsReadableAsync(key, entry, cancellationToken))
        {
            return true;
        }

        // A value that all drives together cannot supply must not hold up a change of the layout.
        return await _probe.FindLossAsync(key, RegisterValue.Of(entry), cancellationToken) switch
        {
            null or LossKind.Unreachable => false,
            LossKind.Lost => !await MayHelpSalvageAsync(key, copy.Holder, copy.Entry),
            _ => true,
        };
    }

    // Together with the shards on drained drives, those that the partition lacks may be enough.
    private async ValueTask<bool> MayHelpSalvageAsync(RegisterKey key, DriveHandle holder, RegisterEntry copy)
    {
        Partition partition = engine.PartitionOf(key);
        return FormerHolders.ListDrained(engine.Placement).Any()
            && copy.ShardIndex < partition.Width
            && await RegisterHealer.HoldsShardsAsync(new DriveReplica(holder, partition.Epoch, copy.ShardIndex), copy)
            && !await RegisterHealer.HoldsShardsAsync(partition.Drives[copy.ShardIndex].Members[0], copy);
    }

    private async ValueTask<ReplicaViews?> SurveyAsync(RegisterKey key, VersionId slot)
    {
        using StorePlacement.Use use = engine.Enter();
        Partition partition = use.Placement.PartitionOf(key).AsLeaving;
        ReplicaViews views = await SlotSurvey.ReadAsync(engine, partition, key, slot);
        return partition.Quorums.CanRead(views.Voting) ? views : null;
    }

    private readonly record struct Heir(bool IsKnown, bool IsSearched = false, RegisterKey Key = default, RegisterValue? Value = null);
}
