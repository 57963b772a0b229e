using Cairn.Objects.Engine.Data;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Engine.Commit;

/// <summary>A value that a caller wants to write, before it has a ballot.</summary>
internal sealed record RegisterDraft
{
    /// <summary>
    /// The slot to write. Null creates a version whose ID is the ballot. VersionId.Null creates a new null version.
    /// Any other ID is allowed only in a mutation that asked for this slot. It either gives an existing version a new
    /// value and keeps its birth, or creates a version whose ID the caller drew from the clock because it needed the ID
    /// before writing.
    /// </summary>
    public VersionId? Slot { get; init; }

    /// <summary>Removes the slot by writing a tombstone instead of a value.</summary>
    public bool IsRemoval { get; init; }

    /// <summary>
    /// The draft changes an existing null version (for example its tags) and keeps its birth, instead of creating a new
    /// null version.
    /// </summary>
    public bool KeepsBirth { get; init; }

    /// <summary>
    /// The time at which another store created the version, by that store's clock. This birth orders the version among
    /// the others, so it can be below existing versions. It is never above the ballot. Slot must be VersionId.Null or
    /// the ID that corresponds to this birth.
    /// </summary>
    public Ballot? OwnBirth { get; init; }

    /// <summary>The draft creates a version that is born with its ballot, and takes over nothing from another value.</summary>
    public bool IsPlainWrite => !KeepsBirth && OwnBirth is null && Slot is not { IsNull: false } && Data.Count == 0;

    /// <summary>Quarantined drives are asked too, even if the others form a quorum.</summary>
    public bool AsksEveryDrive { get; init; }

    /// <summary>The draft only gives the present value other pieces, which is no news for the change log.</summary>
    public bool IsSwap { get; init; }

    /// <summary>The change may succeed twice, like setting tags, so it does not matter which writer has made it.</summary>
    public bool IsRepeatable { get; init; }

    /// <summary>The caller adds parity if the spare shards are waived, so missing shards need not be restored.</summary>
    public bool AddsParity { get; init; }

    public ReadOnlyMemory<byte> Body { get; init; }

    /// <summary>Newly staged data that the value will own.</summary>
    public StagedData? Staged { get; init; }

    /// <summary>
    /// Data that the value owns and that is already on the drives. It comes from the value being replaced (when tags
    /// change) or from the parts of an upload (when the upload is completed).
    /// </summary>
    public IReadOnlyList<DataId> Data { get; init; } = [];

    /// <summary>The IDs of all data that the value will own, the staged data first.</summary>
    public IReadOnlyList<DataId> AllData => Staged is null ? Data : [Staged.Piece.Id, .. Data];

    /// <summary>
    /// The highest number of data shards (k) of any piece in Data, or 0 without data. The write quorum is never below
    /// it.
    /// </summary>
    public int DataShards { get; init; }
}
