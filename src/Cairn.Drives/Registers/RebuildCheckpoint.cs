using Cairn.Primitives.Ids;

namespace Cairn.Drives.Registers;

/// <summary>How far the rebuild of a recovering drive has come.</summary>
/// <remarks>
/// A checkpoint never says that the drive holds a value. Only the drive's own listing says that.
/// It belongs to one recovery of one drive, which ignores the checkpoints of any other.
/// </remarks>
/// <param name="Inherited">
/// An entry that was born up to this ballot may have outlived its shards. It is zero only for a newly created index.
/// </param>
public sealed record RebuildCheckpoint(Ballot Inherited)
{
    /// <summary>
    /// The register at which the next pass starts, or null. The inherited shards before it have been opened.
    /// </summary>
    public RegisterKey? Position { get; init; }

    /// <summary>The work that is done, in the units of <see cref="Total"/>.</summary>
    public long Done { get; init; }

    /// <summary>The estimated work of the whole rebuild.</summary>
    public long Total { get; init; }

    /// <summary>The epoch of the layout for which the work was counted, or null if the count is incomplete.</summary>
    public long? CountedEpoch { get; init; }

    /// <summary>The identity of the recovery, which changed copies of the checkpoint share. It is not stored.</summary>
    internal object Recovery { get; } = new();

    /// <summary>Begins a recovery in which any entry may have outlived its shards.</summary>
    /// <remarks>The stored highest ballot is no bound, because a lost log can leave it behind the entries.</remarks>
    public static RebuildCheckpoint InheritAll() => new(new Ballot(ulong.MaxValue, ulong.MaxValue));
}
