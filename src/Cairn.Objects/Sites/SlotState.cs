using Cairn.Objects.Records;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Sites;

/// <summary>All that a site knows of one version. Sites exchange such states, and merge them.</summary>
/// <remarks>
/// Invariants: Merge is commutative, associative and idempotent, so states may come twice, late, in any order and by any way.
/// A write stands until a state arrives that knows it and does not have it. Nothing else removes one.
/// See: Shapiro et al., "Conflict-free replicated data types", 2011: the null version is their multi-value register.
/// </remarks>
/// <param name="Name">Which version.</param>
public sealed record SlotState(SlotName Name)
{
    /// <summary>The account that the bucket belongs to at the sender.</summary>
    public string Owner { get; init; } = "";

    /// <summary>The writes that nobody has replaced or removed. More than one only in the null version.</summary>
    public IReadOnlyList<SharedWrite> Writes { get; init; } = [];

    /// <summary>Of the null version: all writes that are known, standing or not.</summary>
    public SiteVector Vector { get; init; } = SiteVector.Empty;

    /// <summary>Of another version: it was removed, for ever.</summary>
    public bool IsPurged { get; init; }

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
        return this with
        {
            Vector = Vector.With(other.Vector),
            IsPurged = IsPurged || other.IsPurged,
            Writes =
            [
                .. Writes.Where(write => other.Find(write.Id.Birth) is not null || !other.Knows(write.Id))
                    .Select(write => write.With(other.Find(write.Id.Birth))),
                .. other.Writes.Where(write => !Knows(write.Id)),
            ],
        };
    }

    /// <summary>Merging the other state into this one would change nothing.</summary>
    public bool Includes(SlotState other)
    {
        SlotState merged = Merge(other);
        return merged.IsPurged == IsPurged && Vector.Knows(merged.Vector) && merged.Writes.SequenceEqual(Writes);
    }
}
