using Cairn.Drives.Registers;
using Cairn.Objects.Engine.Data;
using Cairn.Objects.Engine.Quorum;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Engine.Commit;

/// <summary>A value and the ballot under which a coordinator sends it to the drives.</summary>
internal sealed record Proposal
{
    public required RegisterKey Key { get; init; }

    public required VersionId Slot { get; init; }

    public required Ballot Birth { get; init; }

    public required Ballot Ballot { get; init; }

    /// <summary>
    /// The proposal changes the record of an existing version. A drive has committed the creation of that version, and
    /// has therefore already noted it for the change log.
    /// </summary>
    public bool IsAmendment { get; init; }

    /// <inheritdoc cref="RegisterDraft.IsRepeatable"/>
    public bool IsRepeatable { get; init; }

    /// <inheritdoc cref="RegisterDraft.AddsParity"/>
    public bool AddsParity { get; init; }

    /// <summary>The proposal repeats a value that the drives have already noted, so its commit writes no note.</summary>
    public bool IsNoted { get; init; }

    /// <summary>The proposal creates a version. For the null version, this means that it gets a new birth.</summary>
    public bool IsNewVersion { get; init; }

    /// <summary>
    /// See RegisterEntry.ExcludesYounger: under the promises for this ballot, no younger live version wins.
    /// </summary>
    public bool ExcludesYounger { get; init; }

    /// <summary>See RegisterEntry.AloneSince: no other value was chosen in the slot from this ballot on.</summary>
    public Ballot? AloneSince { get; init; }

    public bool IsRemoved { get; init; }

    /// <summary>
    /// The tombstone is not collected at once, because the writer of a value that it outbids needs it to learn that the
    /// value lost.
    /// </summary>
    public bool IsKept { get; init; }

    /// <inheritdoc cref="RegisterDraft.AsksEveryDrive"/>
    public bool AsksEveryDrive { get; init; }

    /// <summary>The data may have an outdated erasure code, which the commit records. See LateWrites.</summary>
    public bool IsOutdated { get; init; }

    public ReadOnlyMemory<byte> Body { get; init; }

    public IReadOnlyList<DataId> Data { get; init; } = [];

    /// <summary>The highest number of data shards (k) of any piece, or 0 if the value has no data.</summary>
    public int DataShards { get; init; }

    /// <summary>The number of accepts that the proposer waits for, beside a write quorum. It is at least DataShards.</summary>
    public int LeastHolders
    {
        get => Math.Max(field, DataShards);
        init;
    }

    /// <inheritdoc cref="RegisterEntry.SpareShards"/>
    public int SpareShards { get; init; }

    /// <summary>
    /// The commit drops the previous value, so it is held back while fewer drives than this have accepted the proposal.
    /// </summary>
    public int SafeHolders { get; init; }

    /// <summary>The shards that are sent with the accept, by position.</summary>
    public IReadOnlyList<ReadOnlyMemory<byte>>? InlineShards { get; init; }

    /// <summary>The positions that are sent their inline shard. The others already have their data.</summary>
    public PositionSet InlinePositions { get; init; }

    /// <summary>The positions that have the data or receive it inline. Only these may be asked to accept.</summary>
    public required PositionSet Positions { get; init; }

    /// <summary>Those of the positions whose data is still on its way. They are asked once it is durable.</summary>
    public LateShards? Late { get; init; }

    /// <summary>Creates the proposal for a draft.</summary>
    /// <param name="key">The register.</param>
    /// <param name="draft">The value that the caller wants to write.</param>
    /// <param name="ballot">A ballot that has not been used for another proposal.</param>
    /// <param name="keptBirth">The birth of the null version, if it differs from the ballot.</param>
    public static Proposal Of(RegisterKey key, RegisterDraft draft, Ballot ballot, Ballot? keptBirth = null)
    {
        VersionId slot = draft.Slot ?? new VersionId(ballot);
        StagedData? staged = draft.Staged;
        int dataShards = Math.Max(draft.DataShards, staged?.Piece.Code.DataShards ?? 0);
        PositionSet encoded = PositionSet.First(staged?.Piece.Code.Total ?? 0);
        Ballot birth = !slot.IsNull ? slot.Birth : keptBirth ?? ballot;
        return new Proposal
        {
            Key = key,
            Slot = slot,
            Birth = birth,
            Ballot = ballot,
            IsNewVersion = birth == ballot,
            IsRemoved = draft.IsRemoval,
            IsRepeatable = draft.IsRepeatable,
            AddsParity = draft.AddsParity,
            AsksEveryDrive = draft.AsksEveryDrive,
            Body = draft.Body,
            Data = draft.AllData,
            DataShards = dataShards,
            InlineShards = staged?.InlineShards,
            Late = staged?.Late,
            LeastHolders = staged?.LeastHolders ?? 0,
            InlinePositions = staged?.InlineShards is null ? default : encoded,

            // The partition may have gained positions since the data was staged. Their shards are computed on demand.
            Positions = staged is { InlineShards: null }
                ? new PositionSet(staged.SealedPositions | ~encoded.Bits) | (staged.Late?.Positions ?? default)
                : new PositionSet(uint.MaxValue),
        };
    }

    /// <summary>
    /// Proposes a value that drives already hold, under the same ballot or another one. Drives that lack its data
    /// refuse it.
    /// </summary>
    public static Proposal Again(RegisterKey key, RegisterEntry entry, int dataShards, Ballot ballot) => new()
    {
        Key = key,
        Slot = entry.Slot,
        Birth = entry.Birth,
        Ballot = ballot,
        ExcludesYounger = entry.ExcludesYounger && entry.Ballot == ballot,
        AloneSince = entry.AloneSince,
        IsRemoved = entry.IsRemoved,
        Body = entry.Body,
        Data = entry.Data,
        DataShards = dataShards,
        Positions = new PositionSet(uint.MaxValue),
    };

    /// <summary>Creates a proposal that empties the same slot under another ballot.</summary>
    /// <remarks>
    /// A removal of the null version gets a new birth. If it kept the birth of a delete that it clears away, the two
    /// would be indistinguishable, and the writer of that delete would conclude that it had succeeded.
    /// </remarks>
    /// <param name="ballot">A ballot that a read quorum has promised.</param>
    /// <param name="aloneSince">The AloneSince of the removal, or null if it is unknown.</param>
    public Proposal AsRemoval(Ballot ballot, Ballot? aloneSince = null) => new()
    {
        Key = Key,
        Slot = Slot,
        Birth = Slot.IsNull ? ballot : Birth,
        Ballot = ballot,
        AloneSince = aloneSince,
        IsRemoved = true,
        Positions = new PositionSet(uint.MaxValue),
    };

    /// <summary>Whether the entry is this proposal, under its own ballot or accepted again under another.</summary>
    public bool IsHeldAs(RegisterEntry entry) =>
        entry.Slot == Slot && (entry.Ballot == Ballot || (IsNewVersion && IsSameValue(entry)));

    /// <summary>
    /// Whether the entry has the same contents. If the proposal keeps an existing birth, a matching entry may still be
    /// another writer's.
    /// </summary>
    public bool IsSameValue(RegisterEntry entry) =>
        entry.Slot == Slot && entry.Birth == Birth && entry.IsRemoved == IsRemoved
        && entry.Data.SequenceEqual(Data) && entry.Body.Span.SequenceEqual(Body.Span);

    public AcceptRequest RequestFor(int position)
    {
        RegisterEntry entry = new()
        {
            Slot = Slot,
            Birth = Birth,
            Ballot = Ballot,
            ExcludesYounger = ExcludesYounger,
            AloneSince = AloneSince,
            SpareShards = SpareShards,
            IsRemoved = IsRemoved,
            ShardIndex = (byte)position,
            Body = Body,
            Data = Data,
        };
        return InlineShards is { } shards && InlinePositions.Contains(position)
            ? new AcceptRequest(Key, entry, shards[position], HasInline: true)
            : new AcceptRequest(Key, entry);
    }

    public RegisterValue ToValue() => new()
    {
        Slot = Slot,
        Birth = Birth,
        Ballot = Ballot,
        Body = Body,
        Data = Data,
    };
}
