using Cairn.Primitives.Ids;

namespace Cairn.Drives.Registers;

/// <summary>One value that one drive holds in one slot of a register.</summary>
/// <remarks>
/// A register has one slot for each version. Writes to the same slot supersede each other (the null version of an
/// unversioned bucket, or new tags of a version). Writes to different slots coexist. The live slot with the highest
/// <see cref="Birth"/> is the current version.
/// Invariants: Birth &lt;= Ballot. A tombstone has no body and no data. For a slot other than null, Slot.Birth ==
/// Birth. Once a drive has accepted an entry, its shards of all the entry's data are durable on that drive.
/// </remarks>
public sealed record RegisterEntry
{
    /// <summary>The largest value of <see cref="SpareShards"/> that a drive can store.</summary>
    public const int MaxSpareShards = 15;

    /// <summary>The version this entry belongs to.</summary>
    public required VersionId Slot { get; init; }

    /// <summary>
    /// When the version was created. It decides which version is current, and metadata changes preserve it.
    /// </summary>
    public required Ballot Birth { get; init; }

    /// <summary>The ballot under which this value was last accepted. It decides which value of the slot wins.</summary>
    public required Ballot Ballot { get; init; }

    /// <summary>
    /// True if the coordinator that proposed the value under this ballot knew, from the promises of a read quorum, that
    /// no live version with a later birth was valid. Such a version, if it was accepted only below this ballot, has
    /// therefore not been chosen and can never be.
    /// </summary>
    public bool ExcludesYounger { get; init; }

    /// <summary>
    /// The start of a range of ballots that ends below this entry's own ballot. The coordinator knew, from the promises
    /// of a read quorum, that no other value or tombstone was chosen in this slot within that range, and that none can
    /// be. The exception is a tombstone that only cleaned up a leftover. Null if the value was proposed without a
    /// prepare, and for a tombstone that a caller requested.
    /// </summary>
    public Ballot? AloneSince { get; init; }

    /// <summary>
    /// The value is chosen under this ballot only once this many drives hold it, beyond the k that its data needs. If
    /// it is 0, a write quorum is enough. It is 0 for a committed entry, and wherever an older release was involved.
    /// </summary>
    public int SpareShards { get; init; }

    /// <summary>True if this drive knows that the value reached its write quorum.</summary>
    public bool IsCommitted { get; init; }

    /// <summary>True for a tombstone: the slot was deleted. An S3 delete marker is a value, not a tombstone.</summary>
    public bool IsRemoved { get; init; }

    /// <summary>
    /// The position of this drive's shards in the erasure code: 0..k-1 for data, k..k+m-1 for parity.
    /// </summary>
    public byte ShardIndex { get; init; }

    /// <summary>The value; opaque to the drive.</summary>
    public ReadOnlyMemory<byte> Body { get; init; }

    /// <summary>The data this value refers to, in order.</summary>
    /// <remarks>
    /// A drive tracks references per register. Accepting an entry adds its register to the data's referrers. Dropping
    /// the register's last entry that refers to the data removes the register from them. Data without a referrer is
    /// dropped.
    /// As a result, parts can become an object (the object's register refers to their data before the part registers
    /// are removed), and metadata can change without moving bytes. Dropping a superseded attempt never drops data that
    /// is still in use, whatever the order in which commits arrive.
    /// </remarks>
    public IReadOnlyList<DataId> Data { get; init; } = [];

    /// <summary>
    /// Whether this entry rules out another ballot of its slot. If this entry was chosen, a value other than a
    /// tombstone that was proposed under that ballot was not.
    /// </summary>
    public bool Passes(Ballot other) => AloneSince <= other && other < Ballot;

    /// <summary>
    /// Whether this entry shows that the other, younger version was not chosen (see ExcludesYounger).
    /// </summary>
    public bool Excludes(RegisterEntry other) =>
        ExcludesYounger && !other.IsRemoved && other.Slot != Slot && other.Birth > Birth && other.Ballot < Ballot;
}
