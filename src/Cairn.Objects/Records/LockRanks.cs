using Cairn.Primitives.Codecs;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Records;

/// <summary>The ranks of a version's locks, as Amendments orders them. A purge records those that it has seen.</summary>
/// <param name="Retention">The rank of the retention.</param>
/// <param name="RetentionChanged">Decides between retentions of equal rank.</param>
/// <param name="LegalHold">The rank of the legal hold.</param>
internal readonly record struct LockRanks(Ballot Retention, Ballot RetentionChanged, Ballot LegalHold)
{
    public bool Covers(LockRanks other) => With(other) == this;

    /// <summary>Returns the higher rank of each lock.</summary>
    public LockRanks With(LockRanks other) =>
        ((other.Retention, other.RetentionChanged).CompareTo((Retention, RetentionChanged)) > 0 ? other : this) with
        {
            LegalHold = other.LegalHold > LegalHold ? other.LegalHold : LegalHold,
        };

    public static LockRanks Read(ref ByteReader reader) =>
        reader.Byte() == 0 ? default : new(reader.Ballot(), reader.Ballot(), reader.Ballot());

    public byte[] Encode()
    {
        ByteWriter writer = new(stackalloc byte[64], canGrow: true);
        writer.Flag(this != default);
        foreach (Ballot rank in this == default ? [] : (ReadOnlySpan<Ballot>)[Retention, RetentionChanged, LegalHold])
        {
            writer.Ballot(rank);
        }

        return writer.Detach();
    }
}
