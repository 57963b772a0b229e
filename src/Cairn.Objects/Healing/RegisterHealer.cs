using System.Runtime.CompilerServices;
using Cairn.Drives;
using Cairn.Drives.Registers;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Engine.Data;
using Cairn.Objects.Engine.Quorum;
using Cairn.Objects.Layout;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Healing;

/// <summary>Brings one drive what one register holds, and reads it back.</summary>
/// <remarks>
/// Steps: (1) ask the other drives what counts in the slot; (2) where that is certain, send it to the drive under the
/// ballot it was chosen with, which is the same as the accept that the drive missed arriving late; (3) where it is
/// open, or the drive has promised a higher ballot, make the slot certain again under a fresh ballot; (4) restore the
/// shards the drive lacks; (5) read the value and its shards back, replace those that are lost or damaged, and look once
/// more; (6) commit.
/// Invariants: only chosen values are sent, and a drive never gives up a higher ballot for a lower one, so healing and
/// writers may run at once. The commit is the mark of what was read back, also for the next pass and after a restart:
/// a value that was brought and could not be read is not taken for healed because it is found there.
/// If no other drive has committed the value, none has noted it for the change log, and this commit may be the only one
/// that ever arrives. It therefore carries the note.
/// </remarks>
/// <param name="engine">The store.</param>
internal sealed class RegisterHealer(StoreEngine engine)
{
    private const int PageSize = 1000;
    private const int VerifySize = 1 << 20;

    private readonly ShardRestorer _restorer = new(engine, engine.Pace);
    private readonly LostShards _lost = new(engine);

    /// <summary>Every slot that any other drive knows of.</summary>
    public async ValueTask<HealOutcome> HealRegisterAsync(
        RegisterKey key, DriveHandle target, CancellationToken cancellationToken)
    {
        if (engine.PartitionOf(key).Drives is [{ Members: [var only] }])
        {
            // Nobody can restore the register, but a version whose shard is gone belongs on the list of lost ones.
            HashSet<VersionId> own = [];
            _ = await ListSlotsAsync(only, key, own);
            own.ToList().ForEach(slot => engine.Losses.Suspect(key, slot));
        }

        if (await ListSlotsAsync(key, target) is not { } slots)
        {
            return new HealOutcome(HealVerdict.Unavailable);
        }

        HealOutcome whole = new(HealVerdict.Nothing);
        foreach (VersionId slot in slots)
        {
            whole = whole.Plus(await HealSlotAsync(key, slot, target, cancellationToken));
        }

        return whole;
    }

    /// <summary>Everything that a listed register holds and the drive lacks.</summary>
    /// <remarks>
    /// By ballot: a drive that has accepted a value refuses all with lower ballots, also those of other versions.
    /// A slot that is outbid is tried again at once. A busy key would otherwise have to win all of its races in one pass,
    /// and each pass that fails gives the clients time to add more slots.
    /// </remarks>
    public async IAsyncEnumerable<HealOutcome> HealRowAsync(
        RegisterKey key, ListRow row, DriveReplica drive, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        foreach (RegisterEntry entry in row.Entries.DistinctBy(entry => entry.Slot).OrderBy(entry => entry.Ballot))
        {
            if (!entry.IsCommitted || !await HoldsAsync(drive, key, entry.Slot, entry.Ballot))
            {
                HealOutcome outcome = HealOutcome.Outbid;
                for (int attempt = 0; outcome.IsOutbid && attempt < engine.Options.MaxAttempts; attempt++)
                {
                    await engine.Quorum.Settler.PauseAsync(attempt, cancellationToken);
                    outcome = await HealSlotAsync(key, entry.Slot, drive.Drive, cancellationToken);
                }

                yield return outcome;
            }
        }
    }

    /// <summary>One slot. A drive to which the position is on its way is filled in the same manner.</summary>
    public async ValueTask<HealOutcome> HealSlotAsync(
        RegisterKey key, VersionId slot, DriveHandle target, CancellationToken cancellationToken)
    {
        using StorePlacement.Use use = engine.Enter();
        Partition partition = use.Placement.PartitionOf(key);
        int position = partition.PositionOf(target);
        if (position < 0)
        {
            return new HealOutcome(HealVerdict.Nothing);
        }

        // (1)
        ReplicaViews? views = await ReadOthersAsync(partition, key, slot, target, cancellationToken);
        if (views is null)
        {
            // Another drive may have lost this row, and its repair may wait for the target. The target then votes too.
            return partition.Drives.All(drive => drive.State == DriveState.Online)
                ? await HealOpenAsync(key, slot, target, cancellationToken)
                : new HealOutcome(HealVerdict.Unavailable);
        }

        SlotVerdict verdict = views.Judge(slot);
        if (verdict.Certainty == SlotCertainty.Certain)
        {
            if (verdict.Chosen is not { } chosen)
            {
                return new HealOutcome(HealVerdict.Nothing);
            }

            // (2)
            Proposal late = Proposal.Again(key, chosen, views.DataShardsOf(chosen), chosen.Ballot) with
            {
                IsNoted = views.IsNoted(verdict.Winner!),
            };
            if (await BringAsync(partition, late, target, cancellationToken) is { } outcome)
            {
                return outcome;
            }
        }

        return await HealOpenAsync(key, slot, target, cancellationToken);
    }

    // (3)
    private async ValueTask<HealOutcome> HealOpenAsync(
        RegisterKey key, VersionId slot, DriveHandle target, CancellationToken cancellationToken)
    {
        PreparedRegister prepared = await engine.Quorum.Settler.PrepareAsync(
            key, slot, cancellationToken, awaitsCommits: true);
        if (prepared.Error != ObjectError.None)
        {
            if (prepared.Undecided is { Entry.Data.Count: > 0 } undecided)
            {
                engine.Losses.Suspect(key, undecided.Entry.Slot);
            }

            return new HealOutcome(HealVerdict.Unavailable);
        }

        SlotVerdict verdict = prepared.Views!.Judge(slot);
        if (verdict.Winner is not { } winner)
        {
            return new HealOutcome(HealVerdict.Nothing);
        }

        AcceptRound round = await engine.Quorum.Settler.WriteBackAsync(
            prepared.Views, winner, prepared.Ballot, cancellationToken);
        Proposal again =
            prepared.Views.ToProposal(winner, prepared.Ballot) with { IsNoted = prepared.Views.IsNoted(winner) };
        Partition partition = prepared.Views.Partition;
        if (!round.IsChosen)
        {
            // If the value lacks its quorum because its shards are lost, the next attempt succeeds without them.
            if (again.Data.Count > 0 && await _lost.TryRecordAsync(partition, again, cancellationToken))
            {
                await _lost.AdmitAsync(partition, again, partition.All - round.Accepted, cancellationToken);
            }

            return round.Highest >= prepared.Ballot ? HealOutcome.Outbid : new HealOutcome(HealVerdict.Unavailable);
        }

        return partition.PositionOf(target) < 0
            ? new HealOutcome(HealVerdict.Nothing)
            : await BringAsync(partition, again, target, cancellationToken) ?? HealOutcome.Outbid;
    }

    /// <summary>Sends a chosen value to one drive, reads it back, and commits it there: steps (4) to (6).</summary>
    /// <returns>Null when the drive has promised a higher ballot.</returns>
    public ValueTask<HealOutcome?> BringAsync(
        Partition partition, Proposal chosen, DriveHandle target, CancellationToken cancellationToken) =>
        BringAsync(partition, chosen, target, isChosen: true, cancellationToken);

    /// <summary>Also sends a value that is not known to be chosen, which then stays pending on the drive.</summary>
    /// <returns>Null when the drive has promised a higher ballot.</returns>
    public async ValueTask<HealOutcome?> BringAsync(
        Partition partition, Proposal chosen, DriveHandle target, bool isChosen, CancellationToken cancellationToken)
    {
        int position = partition.PositionOf(target);
        IEnumerable<ErasureCode> codes = engine.PiecesOf(chosen.Key, chosen.Body, chosen.Data).Select(piece => piece.Code);
        if (!partition.HoldersOf(codes).Contains(position))
        {
            return new HealOutcome(HealVerdict.Nothing);
        }

        DriveReplica drive = partition.MemberAt(position, target);
        for (int attempt = 0; attempt < 2; attempt++)
        {
            // (4)
            DriveResult<AcceptReply> reply = await AcceptAsync(partition, chosen, target, cancellationToken);
            if (!reply.IsOk || reply.Value.IsBucketClosed)
            {
                return new HealOutcome(HealVerdict.Unavailable);
            }

            // (5)
            RegisterEntry? held = await FindAsync(drive, chosen, reply.Value.IsAccepted);
            if (held is null)
            {
                // Superseded and dropped since it was accepted: what counts now, the next look tells.
                return reply.Value.IsAccepted ? new HealOutcome(HealVerdict.Unavailable) : null;
            }

            (DriveResult<long> read, List<DataId> damaged) = await ReadBackAsync(drive, held, cancellationToken);
            bool isAccepted = reply.Value.IsAccepted;
            bool commits = isAccepted && isChosen;
            if (damaged.Count == 0)
            {
                if (!read.IsOk
                    || (commits && !await _lost.MayCommitAsync(partition, chosen, drive, cancellationToken)))
                {
                    return new HealOutcome(HealVerdict.Unavailable);
                }

                return commits
                    ? await CommitAsync(partition, chosen, drive, read.Value)
                    : new HealOutcome(HealVerdict.Healed, read.Value);
            }

            DriveFault fault = attempt > 0
                ? DriveFault.NotFound
                : await ReplaceAsync(partition, (chosen.Key, held, damaged), drive, cancellationToken);
            switch (fault)
            {
                case DriveFault.None:
                case DriveFault.NotFound when isAccepted:
                    break;
                case DriveFault.NotFound:
                    return null;
                case DriveFault.Corrupt or DriveFault.Busy
                    when await _lost.TryRecordAsync(partition, chosen, cancellationToken):
                    return !commits || (await CommitAsync(partition, chosen, drive, 0)).IsWhole
                        ? new HealOutcome(HealVerdict.Lost)
                        : new HealOutcome(HealVerdict.Unavailable);
                default:
                    return new HealOutcome(HealVerdict.Unavailable);
            }
        }

        return new HealOutcome(HealVerdict.Unavailable);
    }

    /// <returns>As ShardRestorer.ReplaceAsync, the worst of all.</returns>
    private async ValueTask<DriveFault> ReplaceAsync(
        Partition partition,
        (RegisterKey Key, RegisterEntry Entry, List<DataId> Damaged) value,
        DriveReplica drive,
        CancellationToken cancellationToken)
    {
        IReadOnlyList<DataPiece> pieces = engine.PiecesOf(value.Key, value.Entry.Body, value.Entry.Data);
        DriveFault worst = pieces.Count < value.Entry.Data.Count ? DriveFault.Corrupt : DriveFault.None;
        foreach (DataPiece piece in pieces)
        {
            if (value.Damaged.Contains(piece.Id))
            {
                DriveFault fault = await _restorer.ReplaceAsync(
                    partition, value.Key, RegisterValue.Of(value.Entry), piece, drive, cancellationToken);
                if (fault is not (DriveFault.None or DriveFault.Corrupt or DriveFault.Busy))
                {
                    return fault;
                }

                worst = fault == DriveFault.None ? worst : fault;
            }
        }

        return worst;
    }

    private async ValueTask<DriveResult<AcceptReply>> AcceptAsync(
        Partition partition, Proposal chosen, DriveHandle target, CancellationToken cancellationToken)
    {
        int position = partition.PositionOf(target);
        DriveReplica drive = partition.MemberAt(position, target);

        // Nothing shows to which position a retained inline shard belongs, so a computed one replaces it.
        bool mayAdopt = !target.IsRetaining() || chosen.Data.Count == 0;
        if (mayAdopt && await AdoptAsync() is { Fault: not DriveFault.NotFound } adopted)
        {
            return adopted;
        }

        RestoredShards restored = await SupplyAsync(partition, chosen, PositionSet.Of(position), cancellationToken);
        Proposal filled = chosen with
        {
            InlineShards = restored.Inline,
            InlinePositions = restored.Inline is null ? default : restored.Positions,
        };
        DriveResult<AcceptReply> reply = await ChangeAsync(() => drive.AcceptAsync(filled.RequestFor(position)));

        // A full drive keeps its shard if that is the computed one.
        if (reply.Fault == DriveFault.Full && !mayAdopt && restored.Inline is { } inline
            && await HasBytesAsync(drive, chosen.Data[0], inline[position]))
        {
            return await AdoptAsync();
        }

        return reply;

        ValueTask<DriveResult<AcceptReply>> AdoptAsync() => ChangeAsync(() => drive.AcceptAsync(chosen.RequestFor(position)));
    }

    private static async ValueTask<bool> HasBytesAsync(DriveReplica drive, DataId data, ReadOnlyMemory<byte> expected)
    {
        if (await drive.OpenShardAsync(data) is not { IsOk: true } opened)
        {
            return false;
        }

        await using IShardReader reader = opened.Value;
        DriveResult<ShardBytes> read = await drive.FetchShardAsync(reader, 0, expected.Length);
        using IDisposable? owner = read.Value.Owner;
        return read.IsOk && read.Value.Memory.Span.SequenceEqual(expected.Span);
    }

    /// <summary>
    /// Computes the shards that positions lack. If too few are left, the positions record theirs as lost, so that they
    /// can still accept the value.
    /// </summary>
    public async ValueTask<RestoredShards> SupplyAsync(
        Partition partition, Proposal chosen, PositionSet lacking, CancellationToken cancellationToken)
    {
        RestoredShards restored = engine.PiecesOf(chosen.Key, chosen.Body, chosen.Data).Count == chosen.Data.Count
            ? await _restorer.RestoreAsync(partition, chosen, lacking, cancellationToken)
            : default;
        if (restored.Positions.IsEmpty && await _lost.TryRecordAsync(partition, chosen, cancellationToken))
        {
            await _lost.AdmitAsync(partition, chosen, lacking, cancellationToken);
        }

        return restored;
    }

    // (6)
    private async ValueTask<HealOutcome> CommitAsync(
        Partition partition, Proposal chosen, DriveReplica drive, long bytes)
    {
        CommitRequest request = new(chosen.Key, chosen.Slot, chosen.Ballot, [])
        {
            Noted = await engine.Commits.FindNoteAsync(chosen),
        };
        DriveFault fault = await ChangeAsync(() => drive.CommitAsync(request));
        if (fault != DriveFault.None)
        {
            return new HealOutcome(HealVerdict.Unavailable);
        }

        engine.SuspectExtraParity(chosen.Key, chosen.Body);
        if (chosen is { IsRemoved: true, IsKept: false }
            && await Forgetting.IsEverywhereAsync(partition, chosen.Key, chosen.Slot, chosen.Ballot))
        {
            await engine.Tombstones.AddAsync(partition, chosen.Key, chosen.Slot, chosen.Ballot);
        }

        return new HealOutcome(HealVerdict.Healed, bytes);
    }

    // The response arrives on a thread for which the others of its batch still wait, so the caller leaves it.
    private static async ValueTask<T> ChangeAsync<T>(Func<ValueTask<T>> change)
    {
        T answer = await change();
        await Task.Yield();
        return answer;
    }

    /// <summary>
    /// Whether the drive has committed this value of the slot or a later one, and can read the start of its shards.
    /// </summary>
    public static async ValueTask<bool> HoldsAsync(DriveReplica drive, RegisterKey key, VersionId slot, Ballot ballot) =>
        await FindCommittedAsync(drive, key, slot, ballot) is { } held && await HoldsShardsAsync(drive, held);

    /// <summary>Whether the drive can read the start of the shards of its own entry.</summary>
    public static async ValueTask<bool> HoldsShardsAsync(DriveReplica drive, RegisterEntry held)
    {
        foreach (DataId data in held.Data)
        {
            DriveResult<IShardReader> opened = await drive.OpenShardAsync(data);
            if (!opened.IsOk)
            {
                return false;
            }

            await using IShardReader reader = opened.Value;
            if (await drive.ProbeShardAsync(reader) != DriveFault.None)
            {
                return false;
            }
        }

        return true;
    }

    // What the drive has just accepted; or, as it did not, what it has instead because that is younger.
    private static async ValueTask<RegisterEntry?> FindAsync(DriveReplica drive, Proposal chosen, bool isAccepted)
    {
        if (!isAccepted)
        {
            return await FindCommittedAsync(drive, chosen.Key, chosen.Slot, chosen.Ballot);
        }

        DriveResult<RegisterView> view = await drive.ReadAsync(chosen.Key, chosen.Slot, withInline: false);
        return view.IsOk
            ? view.Value.Entries.FirstOrDefault(entry => entry.Slot == chosen.Slot && entry.Ballot == chosen.Ballot)
            : null;
    }

    public static async ValueTask<RegisterEntry?> FindCommittedAsync(
        DriveReplica drive, RegisterKey key, VersionId slot, Ballot ballot)
    {
        DriveResult<RegisterView> view = await drive.ReadAsync(key, slot, withInline: false);
        return view.IsOk
            ? view.Value.Entries.FirstOrDefault(
                entry => entry.Slot == slot && entry.IsCommitted && entry.Ballot >= ballot)
            : null;
    }

    /// <summary>Reads all shards of an entry.</summary>
    /// <returns>Bytes read, or why some cannot be; and those that are lost, damaged or unreadable.</returns>
    private async ValueTask<(DriveResult<long> Read, List<DataId> Damaged)> ReadBackAsync(
        DriveReplica drive, RegisterEntry entry, CancellationToken cancellationToken)
    {
        long bytes = 0;
        List<DataId> damaged = [];
        foreach (DataId data in entry.Data)
        {
            DriveResult<long> read = await ReadBackAsync(drive, data, engine.Pace, cancellationToken);
            if (read.Fault is DriveFault.NotFound or DriveFault.Corrupt or DriveFault.Io)
            {
                damaged.Add(data);
            }
            else if (!read.IsOk)
            {
                return (read.Fault, []);
            }

            bytes += read.Value;
        }

        return (bytes, damaged);
    }

    /// <returns>The shard's length, or why it cannot be read whole.</returns>
    public static async ValueTask<DriveResult<long>> ReadBackAsync(
        DriveReplica drive, DataId data, WorkPace? pace = null, CancellationToken cancellationToken = default)
    {
        DriveResult<IShardReader> opened = await drive.OpenShardAsync(data);
        if (!opened.IsOk)
        {
            return opened.Fault;
        }

        await using IShardReader reader = opened.Value;
        if (drive.IsMisplaced(reader))
        {
            return DriveFault.Corrupt;
        }

        long offset = 0;
        while (offset < reader.Length)
        {
            DriveResult<ShardBytes> read = await drive.FetchShardAsync(reader, offset, (int)Math.Min(reader.Length - offset, VerifySize));
            if (!read.IsOk)
            {
                return read.Fault;
            }

            int length = read.Value.Memory.Length;
            read.Value.Owner.Dispose();
            if (length == 0)
            {
                return DriveFault.Corrupt;
            }

            offset += length;
            await (pace?.RestAsync(length, cancellationToken) ?? default);
        }

        return offset;
    }

    // A position that moves is not heard without its target, unless it moves there: then the drive that leaves it knows
    // all that was chosen with the position so far.
    private async ValueTask<ReplicaViews?> ReadOthersAsync(
        Partition partition, RegisterKey key, VersionId slot, DriveHandle target, CancellationToken cancellationToken)
    {
        int position = partition.PositionOf(target);
        bool isArriving = partition.IsArriving(position, target);
        partition = isArriving ? partition.AsLeaving : partition;
        ReadRound round = new(partition, key, slot, withInline: false, engine);
        // Those that are set aside have their say where the others are too few without the target.
        PositionSet own = isArriving ? default : PositionSet.Of(position);
        PositionSet first = partition.Reachable() - own;
        round.Start(first, partition.ReachableAtAll() - own - first);
        await round.WaitAsync(cancellationToken);
        if (!round.HasVotes)
        {
            return null;
        }

        ReplicaViews views = new(key, slot, partition, engine.Records);
        foreach (int answered in round.Answered)
        {
            if (round.Replies[answered] is { IsOk: true } reply)
            {
                views.Add(answered, reply.Value);
            }
        }

        return views;
    }

    /// <returns>
    /// The oldest first; null when too few drives tell, so that one may be missing. A drive that has its position alone
    /// in a store of one has nobody to ask.
    /// </returns>
    private async ValueTask<IReadOnlyCollection<VersionId>?> ListSlotsAsync(RegisterKey key, DriveHandle target)
    {
        Partition partition = engine.PartitionOf(key);
        HashSet<VersionId> slots = [];
        PositionSet votes = default;
        foreach (int position in partition.All)
        {
            Replica replica = partition.Drives[position];
            foreach (DriveReplica other in replica.Members.Where(member => member.Drive != target))
            {
                // What arrives at a position does not know all of it yet.
                bool isVote = await ListSlotsAsync(other, key, slots) && other == replica.Members[0];
                votes = isVote ? votes.With(position) : votes;
            }
        }

        if (partition.Quorums.CanRead(votes) || partition.Width == 1)
        {
            return [.. slots.OrderBy(slot => slot.Birth)];
        }

        // A store that is growing from one drive has no quorum without that drive either.
        return partition.Quorums.Established.Count == 1 && partition.PositionOf(target) == 0 ? [] : null;
    }

    /// <returns>Whether the drive told all it should know.</returns>
    private static async ValueTask<bool> ListSlotsAsync(DriveReplica drive, RegisterKey key, HashSet<VersionId> slots)
    {
        Ballot? olderThan = null;
        while (true)
        {
            DriveResult<ListReply> reply = await drive.ListAsync(new ListRequest
            {
                Space = key.Space,
                Bucket = key.Bucket,
                Prefix = key.Name,
                From = key.Name,
                AllVersions = true,
                OlderThan = olderThan,
                Limit = PageSize,
            });
            if (!reply.IsOk)
            {
                return false;
            }

            ListRow? row = reply.Value.Rows.Count > 0 ? reply.Value.Rows[0] : null;
            if (row is null || !row.Name.Span.SequenceEqual(key.Name.Span) || row.Entries.Count == 0)
            {
                return reply.Value.IsVoting;
            }

            slots.UnionWith(row.Entries.Select(entry => entry.Slot));
            if (!row.IsCut)
            {
                return reply.Value.IsVoting;
            }

            olderThan = row.Entries[^1].Birth;
        }
    }
}
