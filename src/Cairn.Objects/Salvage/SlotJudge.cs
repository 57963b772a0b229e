using Cairn.Drives.Registers;
using Cairn.Objects.Layout;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Salvage;

/// <summary>Decides which value of a slot exists, from any set of drives and without writing to them.</summary>
/// <remarks>
/// Purpose: a running store settles an open value, and never hears from an outdated drive. Salvage can settle nothing
/// and reads every drive, so it calls a value undecided wherever the evidence allows two histories.
/// Invariant: at most one value is Current, which here means only that it wins its slot.
/// See: docs/operate/salvage.md.
/// </remarks>
/// <param name="witnesses">The drives that hold the slot or belong to its partition.</param>
/// <param name="rules">The quorums of the layout, the older one first. It is empty if the layout is unknown.</param>
internal sealed class SlotJudge(IReadOnlyList<SlotWitness> witnesses, IReadOnlyList<QuorumRule> rules)
{
    public const string MayBeSuperseded = "An undecided write may have replaced or deleted it.";

    /// <summary>The last writes of drives that stop together under load are at most this far apart.</summary>
    private static readonly TimeSpan MaxStopSkew = TimeSpan.FromSeconds(10);

    /// <summary>Returns the values other than tombstones, the highest ballot first.</summary>
    public List<JudgedValue> Judge()
    {
        RegisterEntry[] entries =
            [.. witnesses.SelectMany(witness => witness.Entries).OrderByDescending(entry => entry.Ballot)];
        RegisterEntry? chosen = Array.Find(entries, entry => entry.IsCommitted || IsHeldByAll(entry.Ballot));
        RegisterEntry[] writes = [.. entries.DistinctBy(WriteOf)];
        return [.. writes.Where(write => !write.IsRemoved).Select(JudgeWrite)];

        bool IsChosen(RegisterEntry write) => chosen is not null && WriteOf(write) == WriteOf(chosen);

        bool IsSuperseded(RegisterEntry write) => write.Ballot < chosen?.Ballot;

        bool IsOpen(RegisterEntry write) => !IsChosen(write) && !IsSuperseded(write) && !IsUnknownToQuorum(write);

        JudgedValue JudgeWrite(RegisterEntry write)
        {
            if (IsChosen(write))
            {
                string? doubt = writes.Any(IsOpen) ? MayBeSuperseded : FindSignOfDeletion(chosen!);
                return new(chosen!, doubt is null ? VersionStanding.Current : VersionStanding.Undecided, doubt);
            }

            if (IsOpen(write))
            {
                return new(write, VersionStanding.Undecided, "These drives do not show whether its write succeeded.");
            }

            // The store may have continued without the drives that hold the later write.
            if (IsSuperseded(write) && FindHolders(chosen!).Length == 0
                && witnesses.Any(witness => (!witness.IsOutdated || witness.HasRival) && Holds(witness, write)))
            {
                return new(write, VersionStanding.Undecided, "An outdated drive holds a later write or delete.");
            }

            string reason = IsSuperseded(write) ? "It was deleted or overwritten." : "It failed or was deleted.";
            return new(write, VersionStanding.Deleted, reason);
        }
    }

    // New tags and re-encoding keep the birth, so they do not make another write.
    private static (Ballot Birth, bool IsRemoved) WriteOf(RegisterEntry entry) => (entry.Birth, entry.IsRemoved);

    private static bool Holds(SlotWitness witness, RegisterEntry write) =>
        witness.Entries.Any(entry => WriteOf(entry) == WriteOf(write));

    private SlotWitness[] FindHolders(RegisterEntry write) =>
        [.. witnesses.Where(witness => !witness.IsOutdated && Holds(witness, write))];

    // Copies of one drive have the same position, and count once.
    private int CountVotes(Func<SlotWitness, bool> agrees) =>
        witnesses.Where(agrees).Select(witness => witness.Vote).OfType<int>().Distinct().Count();

    // A write quorum is not always enough, because a value may need more holders for its shards.
    private bool IsHeldByAll(Ballot ballot) =>
        rules is [var only]
        && CountVotes(witness => witness.Entries.Any(entry => entry.Ballot == ballot)) >= only.Width;

    // A drive that has seen no later ballot may be a copy from before the write. A drive that has purged a tombstone
    // lacks it too, so it says nothing against a removal.
    private bool IsUnknownToQuorum(RegisterEntry write) =>
        rules.Count > 0
        && CountVotes(witness => witness.Highest > write.Ballot && !Holds(witness, write)
            && !(write.IsRemoved && witness.Entries.Count == 0)) >= rules[0].Read;

    /// <summary>Looks for a delete whose tombstone has been purged from the drives that received it.</summary>
    private string? FindSignOfDeletion(RegisterEntry value)
    {
        SlotWitness[] holders = FindHolders(value);
        if (holders.Length == 0)
        {
            return "Only outdated drives hold it, so it may have been deleted or overwritten.";
        }

        bool isMissed = witnesses.Any(other =>
            other is { Entries.Count: 0, IsOutdated: false }
            && other.Highest > value.Ballot
            && holders.All(holder => IsBehind(holder, other)));
        return isMissed || IsUnknownToQuorum(value) ? "A newer drive lacks it, so it may have been deleted." : null;
    }

    // A tombstone is purged only after every drive has received it. A holder that is as new as the other drive thus
    // proves that the other drive merely missed the write. A rebuilt drive may have purged nothing, so its layout and
    // the time of its last write count too.
    private static bool IsBehind(SlotWitness holder, SlotWitness other) =>
        holder.Highest < other.Forgotten
        || (other.Vote is not null && (holder.Vote is null || holder.Epoch < other.Epoch))
        || (other.Vote is not null && other.Highest.Time - holder.Highest.Time > MaxStopSkew);
}
