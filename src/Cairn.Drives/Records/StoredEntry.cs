using Cairn.Drives.Registers;
using Cairn.Primitives.Codecs;
using Cairn.Primitives.Ids;

namespace Cairn.Drives.Records;

/// <summary>An entry as a drive stores it. Immutable.</summary>
/// <param name="Ballot">The ballot under which the value was last accepted.</param>
/// <param name="IsCommitted">True if the value is known to have reached its write quorum.</param>
/// <param name="HasInline">True if Data[0] is inline on this drive. This saves a reader a lookup.</param>
/// <param name="Value">The part of the entry that never changes.</param>
internal sealed record StoredEntry(Ballot Ballot, bool IsCommitted, bool HasInline, EntryValue Value)
{
    private const byte CommittedFlag = 1;
    private const byte InlineFlag = 2;
    private const byte ExcludingFlag = 4;
    private const byte AloneFlag = 8;
    private const int SpareShardsShift = 4;

    private InlineProofs _proofs;

    /// <summary>They follow the last entry of a row, where older releases ignore them.</summary>
    public InlineProofs Proofs
    {
        get => _proofs;
        init => _proofs = value;
    }

    public int ProofsSize => ByteWriter.SizeOfNumber(_proofs.Encoded.Length) + _proofs.Encoded.Length;

    /// <summary>See RegisterEntry. This flag belongs to the ballot, not to the value.</summary>
    public bool ExcludesYounger { get; init; }

    /// <summary>See RegisterEntry.</summary>
    public Ballot? AloneSince { get; init; }

    /// <summary>See RegisterEntry.</summary>
    public int SpareShards
    {
        get => IsCommitted ? 0 : field;
        init;
    }

    public VersionId Slot => Value.Slot;

    public Ballot Birth => Value.Birth;

    public bool IsLive => IsCommitted && !Value.IsRemoved;

    public int EncodedSize =>
        1 + Ballot.Size + (AloneSince is null ? 0 : Ballot.Size) + ByteWriter.SizeOfNumber(Value.Encoded.Length) + Value.Encoded.Length;

    /// <summary>Newest first: by birth, then by ballot.</summary>
    public static int CompareNewestFirst(StoredEntry left, StoredEntry right)
    {
        int byBirth = right.Birth.CompareTo(left.Birth);
        return byBirth != 0 ? byBirth : right.Ballot.CompareTo(left.Ballot);
    }

    public static StoredEntry Read(ref ByteReader reader)
    {
        byte flags = reader.Byte();
        Ballot ballot = reader.Ballot();
        Ballot? aloneSince = (flags & AloneFlag) != 0 ? reader.Ballot() : null;
        EntryValue value = EntryValue.Decode(reader.BytesMemory());
        return new StoredEntry(ballot, (flags & CommittedFlag) != 0, (flags & InlineFlag) != 0, value)
        {
            ExcludesYounger = (flags & ExcludingFlag) != 0,
            AloneSince = aloneSince,
            SpareShards = flags >> SpareShardsShift,
        };
    }

    /// <summary>Completes an entry that has just been read, if its row has proofs.</summary>
    public void ReadProofs(ref ByteReader reader) =>
        _proofs = reader.IsAtEnd ? default : new InlineProofs(reader.BytesMemory());

    /// <summary>Skips an encoded entry, and returns whether it is committed.</summary>
    public static bool Skip(ref ByteReader reader)
    {
        byte flags = reader.Byte();
        reader.Raw((flags & AloneFlag) != 0 ? 2 * Ballot.Size : Ballot.Size);
        reader.Bytes();
        return (flags & CommittedFlag) != 0;
    }

    public void Write(ref ByteWriter writer)
    {
        writer.Byte((byte)(
            (IsCommitted ? CommittedFlag : 0) | (HasInline ? InlineFlag : 0)
            | (ExcludesYounger ? ExcludingFlag : 0) | (AloneSince is null ? 0 : AloneFlag)
            | (SpareShards << SpareShardsShift)));
        writer.Ballot(Ballot);
        if (AloneSince is { } aloneSince)
        {
            writer.Ballot(aloneSince);
        }

        writer.Bytes(Value.Encoded.Span);
    }

    public RegisterEntry ToRegisterEntry() => new()
    {
        Slot = Slot,
        Birth = Birth,
        Ballot = Ballot,
        ExcludesYounger = ExcludesYounger,
        AloneSince = AloneSince,
        SpareShards = SpareShards,
        IsCommitted = IsCommitted,
        IsRemoved = Value.IsRemoved,
        ShardIndex = Value.ShardIndex,
        Body = Value.Body,
        Data = Value.Data,
    };
}
