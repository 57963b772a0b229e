using Cairn.Objects.Records;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Sites;

/// <summary>All that a site knows of one version. Sites exchange such states, and merge them.</summary>
/// <remarks>
/// Invariants: Merge is commutative, associative and idempotent, so states may come twice, late, in any order and by any way.
/// A write stands until a state arrives that knows it and does not have it. Nothing else removes one. A purge knows only the locks that
/// it has seen, so a version outlives it if one of its locks has changed since. Writes with the same birth are copies of one write.
/// See: Shapiro et al., "Conflict-free replicated data types", 2011: the null version is their multi-value register.
/// </remarks>
/// <param name="Name">Which version.</param>
public sealed record SlotState(SlotName Name)
{
    /// <summary>The account that the bucket belongs to at the sender.</summary>
    public string Owner { get; init; } = "";

    /// <summary>The writes that nobody has replaced or removed. More than one only in the null version.</summary>
    /// <remarks>In the state that a site holds or sends, all but the first are in its conflict log.</remarks>
    public IReadOnlyList<SharedWrite> Writes { get; init; } = [];

    /// <summary>Of the null version: all writes that are known, standing or not.</summary>
    public SiteVector Vector { get; init; } = SiteVector.Empty;

    /// <summary>Of another version: it was removed.</summary>
    public bool IsPurged { get; init; }

    /// <summary>The state only changes the locks of writes that the receiver has. It tells of nothing else.</summary>
    public bool HasOnlyLocks { get; init; }

    /// <summary>The site has this version, but cannot read its record. Not sent.</summary>
    public bool IsUnreadable { get; init; }

    /// <summary>Of a purge: the locks that it has seen. Null, as from a release before 0.5.0, counts as all locks.</summary>
    internal LockRanks? SeenLocks { get; init; }

    /// <summary>A site that is known to have this state; 0: none. Not sent.</summary>
    public ulong From { get; init; }

    /// <summary>Nothing was written here, as far as anybody remembers.</summary>
    public bool IsUnknown => Writes.Count == 0 && Vector.IsEmpty && !IsPurged;

    /// <summary>The latest time in it, by the clock of whichever site.</summary>
    public Ballot LatestStamp => Writes.Select(write => write.LatestStamp)
        .Concat(Vector.Latest.Select(write => write.Birth))
        .Append(Name.Slot.Birth)
        .Max();

    public SharedWrite? Find(Ballot birth) => Writes.FirstOrDefault(write => write.Id.Birth == birth);

    /// <summary>The write stands here, or did.</summary>
    public bool Knows(WriteId write) => Name.Slot.IsNull ? Vector.Knows(write) : IsPurged || Writes.Count > 0;

    public SlotState Merge(SlotState other)
    {
        ArgumentNullException.ThrowIfNull(other);
        if (other.HasOnlyLocks)
        {
            return this with { Writes = [.. Writes.Select(write => write.With(other.Find(write.Id.Birth)))] };
        }

        return !Name.Slot.IsNull ? MergeVersion(other) : this with
        {
            Vector = Vector.With(other.Vector),
            Writes =
            [
                .. Writes.Where(write => other.Find(write.Id.Birth) is not null || !other.Knows(write.Id))
                    .Select(write => write.Unite(other.Find(write.Id.Birth))),
                .. other.Writes.Where(write => !Knows(write.Id) && Find(write.Id.Birth) is null),
            ],
        };
    }

    /// <summary>Whether both states have a write of the same birth, but with different contents.</summary>
    public bool Contradicts(SlotState other) =>
        !other.HasOnlyLocks && Writes.Any(write => other.Find(write.Id.Birth) is { } copy && copy.ETag != write.ETag);

    /// <summary>Returns what a site that is denied these writes must still learn for the copies that it already has.</summary>
    public SlotState ToLocks() => Writes.Where(write => write.HasLockChanges).ToArray() is [_, ..] locked
        ? new SlotState(Name) { Owner = Owner, HasOnlyLocks = true, Writes = [.. locked.Select(write => write.ToLocks())] }
        : new SlotState(Name);

    /// <summary>Returns the state of a site that has never seen these of the hidden writes.</summary>
    public SlotState WithoutHidden(Func<SharedWrite, bool> isWithheld) =>
        Writes.Skip(1).Where(isWithheld).Aggregate(this, static (state, write) => state.Without(write.Id.Birth));

    /// <summary>Returns the state of a site that has never seen one write.</summary>
    internal SlotState Without(Ballot birth) =>
        this with { Writes = [.. Writes.Where(write => write.Id.Birth != birth)], Vector = Vector.Without(birth) };

    /// <summary>Merging the other state into this one would change nothing.</summary>
    public bool Includes(SlotState other)
    {
        SlotState merged = Merge(other);
        return (merged.IsPurged, merged.SeenLocks) == (IsPurged, SeenLocks)
            && Vector.Knows(merged.Vector) && merged.Writes.SequenceEqual(Writes);
    }

    private SlotState MergeVersion(SlotState other)
    {
        SharedWrite? write = Writes is [var own, ..] ? own.With(other.Find(own.Id.Birth)) : other.Writes is [var given, ..] ? given : null;
        LockRanks? seen = !IsPurged ? other.SeenLocks
            : !other.IsPurged ? SeenLocks
            : other.SeenLocks is { } theirs ? SeenLocks?.With(theirs)
            : null;
        bool isPurged = (IsPurged || other.IsPurged) && (write is null || seen?.Covers(write.LockRanks) != false);
        return this with { IsPurged = isPurged, SeenLocks = isPurged ? seen : null, Writes = isPurged || write is null ? [] : [write] };
    }
}
