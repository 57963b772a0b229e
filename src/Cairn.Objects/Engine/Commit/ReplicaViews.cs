using Cairn.Drives.Registers;
using Cairn.Objects.Engine.Data;
using Cairn.Objects.Engine.Quorum;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Engine.Commit;

/// <summary>
/// The entries that several drives reported for one register, and the conclusions that follow from them.
/// </summary>
/// <remarks>
/// Purpose: this class resolves a slot, which means that it decides which value wins. It is pure: it calls no drive and
/// reads no clock.
/// Rule: examine the values from the highest ballot down. A value wins if any drive has committed it. A value is chosen
/// if W voting drives hold it under one ballot. If c voting drives report the value and u drives gave no voting
/// response, the value may have been chosen if c + u >= W. Otherwise it was not chosen, and the promises of the
/// responding drives ensure that it never will be, so the next lower value is examined. A plain read has no promises
/// and cannot take this last step. It must not use any value below one that is open.
/// Across slots: an entry with ExcludesYounger proves that younger versions with a lower ballot were not chosen. They
/// must not be settled, because their writers may have based them on another state than the one that readers have seen
/// since.
/// See: docs/design/consistency.md.
/// </remarks>
internal sealed class ReplicaViews(
    RegisterKey key, VersionId? asked, Partition partition, IRecordPieces records)
{
    private readonly List<HeldEntry> _held = [];
    private readonly Ballot[] _horizons = new Ballot[partition.Width];
    private readonly RegisterView?[] _views = new RegisterView?[partition.Width];
    private bool _isFinal;

    public RegisterKey Key => key;

    public Partition Partition => partition;

    /// <summary>The drives that responded, whether or not they vote.</summary>
    public PositionSet Heard { get; private set; }

    /// <summary>
    /// The responding drives that vote. If such a drive does not report a value, it does not hold it.
    /// </summary>
    public PositionSet Voting { get; private set; }

    /// <summary>The responding drives promised to accept nothing below the ballot of the request.</summary>
    public bool IsPromised { get; init; }

    /// <summary>The promised ballot, if values may be ruled out because they lack their spare shards.</summary>
    public Ballot RulingBallot { get; init; }

    /// <summary>The ballot under which a value that was judged too thin could be ruled out, if there is one.</summary>
    public Ballot? WantedBallot { get; private set; }

    /// <summary>The drives that were asked again after all others had responded.</summary>
    public PositionSet AskedAgain { get; init; }

    public bool HasQuorum => partition.Quorums.CanRead(Voting);

    public void Add(int position, RegisterView view)
    {
        WantedBallot = null;
        Heard = Heard.With(position);
        Voting = view.IsVoting ? Voting.With(position) : Voting;
        _views[position] = view;
        foreach (RegisterEntry entry in view.Entries)
        {
            _held.Add(new HeldEntry(position, view.IsVoting, view is JointView joint && joint.IsHalfHeld(entry), entry));
            if (entry is { IsCommitted: true, IsRemoved: false } && entry.Birth > _horizons[position])
            {
                _horizons[position] = entry.Birth;
            }
        }
    }

    /// <summary>
    /// Adds entries from below a drive's horizon, and lowers the horizon to <paramref name="horizon"/>.
    /// </summary>
    public void AddDeeper(int position, IReadOnlyList<RegisterEntry> entries, Ballot horizon)
    {
        bool isVoting = Voting.Contains(position);
        foreach (RegisterEntry entry in entries)
        {
            if (!_held.Exists(held => held.Position == position
                && held.Entry.Slot == entry.Slot && held.Entry.Ballot == entry.Ballot))
            {
                // A listing does not say which drive of a joint position holds an entry, so assume that only one does.
                _held.Add(new HeldEntry(position, isVoting, partition.Drives[position].IsJoint, entry));
            }
        }

        _horizons[position] = horizon;
    }

    /// <summary>Whether the drive has accepted nothing for the register since its first response.</summary>
    public bool IsStillTrue(int position, RegisterView later) => _views[position]!.IsStillTrueIn(later);

    /// <summary>The birth down to which the entries of this drive are known. Older versions may be hidden.</summary>
    public Ballot HorizonOf(int position) => _horizons[position];

    /// <summary>
    /// The voting drives that show nothing for a slot but may hold a committed entry for it below their horizon.
    /// </summary>
    /// <remarks>
    /// A drive that shows an uncommitted entry of a slot also shows the slot's committed entry. In a joint position,
    /// this holds only for each drive separately, so the position may still hide something.
    /// </remarks>
    public PositionSet MayHide(VersionId slot)
    {
        // The null version may have been born at any time.
        Ballot birth = slot.IsNull ? Ballot.Zero : slot.Birth;
        PositionSet hiding = default;
        foreach (int position in Voting)
        {
            bool isShown = !partition.Drives[position].IsJoint
                && _held.Exists(held => held.Position == position && held.Entry.Slot == slot);
            bool mayHide = !isShown && _horizons[position] > birth;
            hiding = mayHide ? hiding.With(position) : hiding;
        }

        return hiding;
    }

    /// <summary>
    /// Returns a copy without the responses of some drives, so that their new responses can be added.
    /// </summary>
    public ReplicaViews AskingAgain(PositionSet again)
    {
        ReplicaViews rest = new(key, asked, partition, records) { AskedAgain = again };
        foreach (int position in Heard - again)
        {
            rest.Add(position, _views[position]!);
        }

        return rest;
    }

    /// <summary>
    /// Whether a read quorum of voting drives already knew the ballot when they responded. If so, the responses include
    /// every write that was acknowledged before the ballot was drawn.
    /// </summary>
    public bool HasQuorumSince(Ballot ballot)
    {
        PositionSet drives = default;
        foreach (int position in Voting)
        {
            drives = IsPromised || _views[position]!.Promised >= ballot ? drives.With(position) : drives;
        }

        return partition.Quorums.CanRead(drives);
    }

    /// <summary>
    /// Whether a live value is backed: it cannot be a stale value whose tombstone the other drives have already
    /// collected.
    /// </summary>
    /// <remarks>
    /// Drives respond at different times, and a tombstone is collected once all of them hold it. If a drive may have
    /// collected a tombstone that is younger than the value, its empty response says nothing about later writes. Such a
    /// drive must not count toward the read quorum. The exception is when a holder of the value was asked after that
    /// drive. If the tombstone had been collected by then, the holder would already have received it.
    /// </remarks>
    public bool IsBacked(ValueGroup value)
    {
        if (IsPromised || !(value.Holders & AskedAgain).IsEmpty)
        {
            return true;
        }

        PositionSet backing = default;
        foreach (int position in Voting)
        {
            RegisterView view = _views[position]!;
            if (!view.MayHaveForgotten(value.Entry.Slot, value.Ballot) || IsShownDeeper(position, value))
            {
                backing = backing.With(position);
            }
        }

        return partition.Quorums.CanRead(backing);
    }

    /// <summary>The highest birth of any entry in any slot, whether or not the entry is chosen.</summary>
    public Ballot HighestBirth()
    {
        Ballot highest = default;
        foreach ((_, _, _, RegisterEntry entry) in _held)
        {
            highest = entry.Birth > highest ? entry.Birth : highest;
        }

        return highest;
    }

    /// <summary>The slots that any responding drive holds, ordered by their youngest entry, youngest first.</summary>
    public List<VersionId> Slots()
    {
        List<(VersionId Slot, Ballot Birth)> slots = [];
        foreach ((_, _, _, RegisterEntry entry) in _held)
        {
            int known = slots.FindIndex(slot => slot.Slot == entry.Slot);
            if (known < 0)
            {
                slots.Add((entry.Slot, entry.Birth));
            }
            else if (entry.Birth > slots[known].Birth)
            {
                slots[known] = (entry.Slot, entry.Birth);
            }
        }

        slots.Sort(static (left, right) => right.Birth.CompareTo(left.Birth));
        return slots.ConvertAll(slot => slot.Slot);
    }

    public Ballot YoungestIn(VersionId slot)
    {
        Ballot youngest = default;
        foreach ((_, _, _, RegisterEntry entry) in _held)
        {
            youngest = entry.Slot == slot && entry.Birth > youngest ? entry.Birth : youngest;
        }

        return youngest;
    }

    /// <summary>The values of a slot, highest ballot first.</summary>
    /// <remarks>
    /// Identical contents before and after another value (tags that were set, changed and set back) are two separate
    /// values. Otherwise the commit of the older one would make the younger one look chosen.
    /// </remarks>
    public List<ValueGroup> GroupsOf(VersionId slot)
    {
        List<HeldEntry> entries = _held.FindAll(held => held.Entry.Slot == slot);
        entries.Sort(static (left, right) => right.Entry.Ballot.CompareTo(left.Entry.Ballot));
        List<ValueGroup> groups = [];
        foreach (HeldEntry held in entries)
        {
            if (groups.Count == 0 || !groups[^1].IsSameValue(held.Entry))
            {
                groups.Add(new ValueGroup(held.Entry));
            }

            groups[^1].Add(held);
        }

        return groups;
    }

    /// <summary>Notes that no further drive will respond. Returns true the first time: a verdict may change.</summary>
    public bool TryMarkFinal()
    {
        bool wasFinal = _isFinal;
        _isFinal = true;
        return !wasFinal;
    }

    public SlotVerdict Judge(VersionId slot) => Judge(GroupsOf(slot), first: 0);

    // A swap of pieces that cannot be read gives way to the same version in its other encoding, if that can be read.
    // Before all drives are heard, a swap that is about to be committed would look like this too.
    private SlotVerdict JudgeThin(List<ValueGroup> groups, int index, bool hasLeftovers)
    {
        if (IsPromised
            && _isFinal
            && Judge(groups, index + 1) is { Winner: { } other } below
            && HoldersOfData(other).Count >= DataShardsOf(other.Entry)
            && records.DifferOnlyInPieces(key, groups[index].Entry, other.Entry))
        {
            return below with { HasLeftovers = true };
        }

        return new SlotVerdict(SlotCertainty.TooThin, groups[index], hasLeftovers);
    }

    private SlotVerdict Judge(List<ValueGroup> groups, int first)
    {
        PositionSet unheard = partition.All - Voting;
        bool hasLeftovers = false;
        for (int index = first; index < groups.Count; index++)
        {
            ValueGroup group = groups[index];
            if (group.Committed?.Ballot == group.Ballot)
            {
                return new SlotVerdict(SlotCertainty.Certain, group, hasLeftovers, group.Committed);
            }

            int dataShards = DataShardsOf(group.Entry);
            int holders = partition.IsWidening ? CountHoldersFor(group.Entry) : dataShards;
            bool hasSpareShards = group.HoldersAtBallot.Count >= dataShards + group.SpareShards;
            PositionSet votes = hasSpareShards ? group.VotersAtBallot : group.WaivingVoters;

            // Added positions may have taken a version that the old quorums ruled out, so counting them is not enough.
            if (partition.Quorums.CanWrite(votes, holders) && !IsExcluded(group.Entry))
            {
                return new SlotVerdict(SlotCertainty.Certain, group, hasLeftovers, group.Entry);
            }

            if (group.Committed is { } committed)
            {
                return new SlotVerdict(SlotCertainty.Certain, group, hasLeftovers, committed);
            }

            if (!IsPromised
                || (!IsExcluded(group.Entry)
                    && partition.Quorums.MayHaveChosen(PossibleVotersOf(group, groups) | unheard, holders)))
            {
                if (HoldersOfData(group).Count >= dataShards)
                {
                    return new SlotVerdict(SlotCertainty.MaybeChosen, group, hasLeftovers);
                }

                if (!TryRuleOut(group, PossibleVotersOf(group, groups) | unheard))
                {
                    return JudgeThin(groups, index, hasLeftovers);
                }
            }

            hasLeftovers = true;
        }

        return new SlotVerdict(SlotCertainty.Certain, null, hasLeftovers);
    }

    // Rules out a value that a write quorum may hold, but that cannot have had its spare shards.
    private bool TryRuleOut(ValueGroup group, PositionSet possibleHolders)
    {
        int spare = CountSpareShards(group);
        int holders = (possibleHolders | HoldersOfData(group)).Count;
        if (!IsPromised || !HasQuorum || spare == 0 || holders >= DataShardsOf(group.Entry) + spare)
        {
            return false;
        }

        Ballot grace = SpareShards.GetGraceBallot(group.Ballot);
        WantedBallot = RulingBallot < grace ? grace : WantedBallot;
        return RulingBallot >= grace;
    }

    /// <summary>
    /// Returns the spare shards that every entry of the value demands. If a write quorum has waived them, a drive of
    /// every read quorum shows that, and the result is 0.
    /// </summary>
    public int CountSpareShards(ValueGroup group) => group.SpareShards == 0
        ? 0
        : _held.Where(held => held.Entry.Slot == group.Entry.Slot && group.IsSameValue(held.Entry))
            .Min(held => held.Entry.SpareShards);

    /// <summary>Returns how many drives must hold a value before it is committed, or 0 if a write quorum is enough.</summary>
    /// <remarks>
    /// Only data that no drive has committed can replace a value that is safer than itself. The parts of an upload got
    /// their spare shards when they were written, so several pieces count as new only in a swap.
    /// </remarks>
    public int CountSafeHolders(ValueGroup group)
    {
        RegisterEntry value = group.Entry;
        if (group.IsCommitted || value.Data.Count == 0 || key.Space is not (RegisterSpace.Objects or RegisterSpace.Parts))
        {
            return 0;
        }

        bool isSwap = false;
        foreach ((_, _, _, RegisterEntry entry) in _held)
        {
            bool hasSameData = entry.Data.SequenceEqual(value.Data);
            if (hasSameData && entry.IsCommitted)
            {
                return 0;
            }

            isSwap |= !hasSameData && entry.Slot == value.Slot && entry.Birth == value.Birth;
        }

        IReadOnlyList<DataPiece> pieces = records.GetPieces(key.Space, value.Body);
        int spare = pieces.Count == 1 || (pieces.Count > 1 && isSwap) ? SpareShards.CountFor(partition, pieces) : 0;
        return spare == 0 ? 0 : DataShardsOf(value) + spare;
    }

    /// <summary>
    /// Returns the youngest open version above this slot. It must be settled before the slot is used or changed.
    /// </summary>
    /// <remarks>Otherwise that version could still win after a reader has seen an older one as current.</remarks>
    public VersionId? OpenAbove(VersionId slot)
    {
        foreach (VersionId other in Slots())
        {
            if (other == slot)
            {
                return null;
            }

            if (Judge(other).Certainty != SlotCertainty.Certain)
            {
                return other;
            }
        }

        return null;
    }

    /// <summary>
    /// Whether the promises prove that no live version with a later birth wins, and that none can win on the basis of
    /// what the drives have accepted so far.
    /// </summary>
    public bool HasNothingYounger(Ballot birth)
    {
        if (!IsPromised || !HasQuorum)
        {
            return false;
        }

        foreach (int position in Voting)
        {
            // The drive may still show a removed version as live, and hide a winning version below it.
            if (_horizons[position] > birth)
            {
                return false;
            }
        }

        foreach (VersionId slot in Slots())
        {
            if (YoungestIn(slot) <= birth)
            {
                return true;
            }

            SlotVerdict verdict = Judge(slot);
            if (verdict.Certainty != SlotCertainty.Certain
                || (verdict.Winner is { Entry.IsRemoved: false } live && live.Entry.Birth > birth))
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>
    /// Returns the ballot from which on no writer's value or removal was chosen in the slot, as the promises prove.
    /// Returns null if that cannot be determined. Tombstones that only cleared away a leftover are ignored.
    /// </summary>
    /// <remarks>
    /// A chosen value stays until it is superseded, and a tombstone stays until all drives collect it. A slot without a
    /// winning value may therefore have had one at any ballot up to the drives' floors. However, if a drive shows an
    /// entry of the slot, it has not committed a removal above that entry, because it would have dropped the entry.
    /// </remarks>
    public Ballot? NothingChosenSince(VersionId slot)
    {
        SlotVerdict verdict = Judge(slot);
        if (!IsPromised || !HasQuorum || !MayHide(slot).IsEmpty || verdict.Certainty != SlotCertainty.Certain)
        {
            return null;
        }

        if (verdict.Winner is { } winner)
        {
            return winner.Entry.IsRemoved ? winner.Entry.AloneSince ?? winner.Ballot.Next : winner.Ballot.Next;
        }

        // An added position knows nothing of the removals that were collected before it joined the partition.
        PositionSet witnesses = Voting & partition.Quorums.Established;
        Ballot? lowest = null;
        foreach (int position in witnesses)
        {
            Ballot floor = _views[position]!.Floor;
            lowest = lowest < floor ? lowest : floor;
        }

        foreach ((int position, _, _, RegisterEntry entry) in _held)
        {
            lowest = witnesses.Contains(position) && entry.Slot == slot && entry.Ballot < lowest ? entry.Ballot : lowest;
        }

        return lowest;
    }

    /// <summary>
    /// Whether a drive shows the proposal, and an entry of another version proves that it was not chosen.
    /// </summary>
    public bool Excludes(Proposal proposal) =>
        _held.Exists(held => proposal.IsHeldAs(held.Entry) && IsExcluded(held.Entry));

    // The excluding entry was proposed under a higher ballot, with promises from a read quorum. If this entry had been
    // chosen, one of those drives would have reported it.
    private bool IsExcluded(RegisterEntry entry) => _held.Exists(held => held.Entry.Excludes(entry));

    /// <summary>The voting drives that hold the value, or that may have held it under its ballot.</summary>
    /// <remarks>
    /// A drive that accepts a pending value again under a higher ballot no longer shows the lower ballot. If that
    /// attempt to settle the value failed, and another value lies between the two ballots, the same value appears in
    /// two groups. The drives of the higher group may have helped to choose the value under the lower ballot. Likewise,
    /// a drive that has collected a tombstone shows either nothing or only later entries.
    /// </remarks>
    private PositionSet PossibleVotersOf(ValueGroup group, List<ValueGroup> groups)
    {
        PositionSet voters = group.Voters;
        foreach (ValueGroup other in groups)
        {
            voters = other.Ballot > group.Ballot && other.IsSameValue(group.Entry) ? voters | other.Voters : voters;
        }

        // One drive may promise early and show a removal as uncommitted. The commit may then arrive, and all drives may
        // collect the tombstone, before the next drive promises. Another coordinator may since have begun to settle the
        // removal under a higher ballot, so compare with the lowest ballot.
        foreach (int position in group.Entry.IsRemoved ? Voting : default)
        {
            voters = _views[position]!.MayHaveForgotten(group.Entry.Slot, group.LowestBallot) ? voters.With(position) : voters;
        }

        return voters;
    }

    /// <summary>The drives that hold all data of the value, even if only through an older value of the slot.</summary>
    public PositionSet HoldersOfData(ValueGroup group)
    {
        PositionSet holders = group.Holders;
        if (group.Entry.Data.Count > 0)
        {
            foreach ((int position, _, _, RegisterEntry entry) in _held)
            {
                if (entry.Slot == group.Entry.Slot && entry.Data.SequenceEqual(group.Entry.Data))
                {
                    holders = holders.With(position);
                }
            }
        }

        return holders;
    }

    public int DataShardsOf(RegisterEntry entry)
    {
        if (entry.Data.Count == 0)
        {
            return 0;
        }

        int weakest = 1;
        foreach (DataPiece piece in records.GetPieces(key.Space, entry.Body))
        {
            weakest = Math.Max(weakest, piece.Code.DataShards);
        }

        return weakest;
    }

    /// <summary>
    /// Whether this drive never held the proposal's value under its ballot or a higher one, and never will.
    /// </summary>
    /// <param name="position">The drive.</param>
    /// <param name="proposal">The proposal.</param>
    /// <param name="since">
    /// A lower bound on the ballots that the drive has accepted since it was last known not to hold the value.
    /// </param>
    public bool IsSurelyWithout(int position, Proposal proposal, Ballot since)
    {
        if (!IsPromised || !Voting.Contains(position))
        {
            return false;
        }

        foreach ((int holder, _, _, RegisterEntry entry) in _held)
        {
            if (holder != position || entry.Slot != proposal.Slot)
            {
                continue;
            }

            // A committed successor may have made the drive drop the value. A pending entry drops nothing.
            if (entry.Ballot >= proposal.Ballot && (entry.IsCommitted || proposal.IsSameValue(entry)))
            {
                return false;
            }
        }

        // The drive may have held the value and then its tombstone, collected both, and accepted something else since.
        // Two things rule that out. Either its floor shows that it has received nothing that could have been the value
        // or the tombstone. Or some drive still shows an entry that the commit of the tombstone would have dropped: all
        // drives commit a tombstone before the first one collects it.
        Ballot own = proposal.IsRemoved ? proposal.Ballot : proposal.Ballot.Next;
        Ballot floor = _views[position]!.Floor;
        return floor < proposal.Ballot || floor < since || IsAnyKeptBelow(since > own ? since : own, proposal, position);
    }

    /// <summary>Creates a proposal for the winning value under the ballot that the drives have promised.</summary>
    /// <remarks>
    /// The value wins, so nothing was chosen above it. The proposal records this in AloneSince, so that a writer whom
    /// it outbids can safely start again.
    /// </remarks>
    public Proposal ToProposal(ValueGroup group, Ballot ballot)
    {
        bool isCommitted = IsCommittedByQuorum(group);
        return Proposal.Again(key, group.Entry, DataShardsOf(group.Entry), ballot) with
        {
            ExcludesYounger = HasNothingYounger(group.Entry.Birth),
            SpareShards = CountSpareShards(group),
            SafeHolders = CountSafeHolders(group),
            IsNoted = isCommitted,
            IsOutdated = !isCommitted && OlderCodes.MayBeOutdated(partition.Layout, group.Entry),
            AloneSince = group.Entry.AloneSince ?? (group.Entry.IsRemoved ? null : group.Ballot.Next),
            IsKept = group.Entry is { IsRemoved: true, Slot.IsNull: true } && _held.Exists(held =>
                held.Entry is { IsRemoved: false, Slot.IsNull: true } && held.Entry.Birth > group.Entry.Birth),
        };
    }

    /// <summary>Whether a drive has committed the value under any of its ballots, and has thus noted it.</summary>
    public bool IsNoted(ValueGroup group) => !FindCommitted(group).IsEmpty;

    /// <summary>Whether a write-back from these views would note the slot's value a second time.</summary>
    public bool WouldBeNotedAgain(VersionId slot) =>
        Judge(slot).Winner is { } winner && IsNoted(winner) && !IsCommittedByQuorum(winner);

    /// <summary>Returns the value with the inline shards that arrived in the views.</summary>
    public RegisterValue ToValue(ValueGroup group)
    {
        RegisterEntry entry = group.Entry;
        if (entry.Data.Count == 0)
        {
            return RegisterValue.Of(entry);
        }

        ReadOnlyMemory<byte>?[]? shards = null;
        foreach (int position in group.Holders)
        {
            // A drive sends the shard of the version that it considers current, or of the requested slot. That may be
            // another value than this one.
            if (_views[position] is { HasInline: true } view && Owns(view, entry, position))
            {
                shards ??= new ReadOnlyMemory<byte>?[partition.Width];
                shards[position] = view.Inline;
            }
        }

        return RegisterValue.Of(entry) with { InlineShards = shards ?? [] };
    }

    /// <summary>Whether a write quorum has noted the value, so that its notes survive whenever it does.</summary>
    /// <remarks>Added positions copy the value without a note.</remarks>
    public bool IsCommittedByQuorum(ValueGroup group) =>
        (FindCommitted(group) & partition.Quorums.Established).Count >= partition.Quorums.Rules[0].Write;

    private PositionSet FindCommitted(ValueGroup group)
    {
        PositionSet committed = default;
        foreach ((int position, _, _, RegisterEntry entry) in _held)
        {
            // A leftover between two ballots of the value splits its group. The exclusive range shows that it lost.
            bool isRecent = entry.Ballot >= group.LowestBallot || entry.Ballot.Next >= group.Entry.AloneSince;
            if (entry.IsCommitted && entry.Slot == group.Entry.Slot && group.IsSameValue(entry) && isRecent)
            {
                committed = committed.With(position);
            }
        }

        return committed;
    }

    private int CountHoldersFor(RegisterEntry entry) => entry.Data.Count == 0
        ? 0
        : partition.CountHoldersFor(records.GetPieces(key.Space, entry.Body).Select(piece => piece.Code));

    // Whether a drive still shows an entry of the slot below the ballot. Another drive's entry is no evidence if that
    // drive also holds a pending removal, because it may have committed the removal after it responded.
    private bool IsAnyKeptBelow(Ballot ballot, Proposal proposal, int asked) => _held.Exists(held =>
        held.Entry.Slot == proposal.Slot
        && held.Entry.Ballot < ballot
        && ((held.Position == asked && !partition.Drives[asked].IsJoint) || !_held.Exists(other =>
            other.Position == held.Position
            && other.Entry is { IsRemoved: true, IsCommitted: false }
            && other.Entry.Slot == proposal.Slot
            && other.Entry.Ballot >= proposal.Ballot)));

    // A joint position is excluded, because it is unknown which of its two drives holds the value.
    private bool IsShownDeeper(int position, ValueGroup value) =>
        value.Holders.Contains(position) && !partition.Drives[position].IsJoint;

    private bool Owns(RegisterView view, RegisterEntry entry, int position)
    {
        foreach (RegisterEntry held in view.Entries)
        {
            if (!held.IsRemoved && (asked is null || held.Slot == asked))
            {
                return held.Data.Count > 0 && held.Data[0] == entry.Data[0] && held.ShardIndex == position;
            }
        }

        return false;
    }
}
