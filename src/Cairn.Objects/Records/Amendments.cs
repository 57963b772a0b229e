using Cairn.Objects.Locks;
using Cairn.Primitives.Codecs;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Records;

/// <summary>When each changeable property of a version was last changed; zero: never.</summary>
/// <remarks>The later change wins on all sites, unless it would shorten a retention or lift a lock that it has not seen.</remarks>
/// <param name="Tags">Tags and stored headers.</param>
/// <param name="Acl">The access control list.</param>
/// <param name="Retention">The retention.</param>
/// <param name="LegalHold">The legal hold.</param>
internal readonly record struct Amendments(Ballot Tags, Ballot Acl, Ballot Retention, Ballot LegalHold)
{
    public Ballot Latest => Max(Max(Tags, Acl), Max(Retention, LegalHold));

    /// <summary>These times, with <paramref name="now"/> for each property in which two records differ.</summary>
    public Amendments Note(VersionRecord before, VersionRecord after, Ballot now) => new(
        before.Tags.SequenceEqual(after.Tags) && before.Metadata.SequenceEqual(after.Metadata) ? Tags : now,
        before.Fields.Acl == after.Fields.Acl ? Acl : now,
        TimeOfChange(before.Fields.Retention, after.Fields.Retention, now),
        before.Fields.LegalHold == after.Fields.LegalHold ? LegalHold
            : after.Fields.LegalHold != true ? JustAfter(LegalHold, now)
            : now);

    /// <summary>Merges a record that has these times with another copy of it, one property at a time.</summary>
    /// <remarks>An imported version that has lost its ID at one site loses it at all: see RepeatedImports.</remarks>
    /// <returns>The record and its times. The times equal these if the other copy has no later change by a client.</returns>
    public (VersionRecord Record, Amendments Times) Merge(VersionRecord own, Amendments times, VersionRecord other) =>
        RankFirstLocks(own.Fields, times, other.Fields).MergeRanked(own, times.RankFirstLocks(other.Fields, this, own.Fields), other);

    /// <summary>Ranks the tags of an import by its time, so that they replace those of an earlier import, and no change.</summary>
    public Amendments RankFirstTags(Amendments times, DateTimeOffset imported) =>
        Tags == default && times.Tags.Clock == 0 ? this with { Tags = BelowChanges(imported) } : this;

    /// <summary>Returns the ranks of the locks in a record that has these times.</summary>
    public LockRanks RankLocks(RecordFields fields) => new(Rank(fields.Retention, Retention).Effective, Retention, LegalHold);

    public static Amendments Read(ref ByteReader reader) =>
        reader.Byte() == 0 ? default : new(reader.Ballot(), reader.Ballot(), reader.Ballot(), reader.Ballot());

    public void Write(ref ByteWriter writer)
    {
        writer.Byte(this == default ? (byte)0 : (byte)1);
        foreach (Ballot time in this == default ? [] : (ReadOnlySpan<Ballot>)[Tags, Acl, Retention, LegalHold])
        {
            writer.Ballot(time);
        }
    }

    private static Ballot BelowChanges(DateTimeOffset rank) => new(0, (ulong)Math.Max(1, rank.ToUnixTimeMilliseconds()));

    /// <summary>Two sites can import one version with different locks. The stronger lock then counts, until a client changes it.</summary>
    private Amendments RankFirstLocks(RecordFields own, Amendments times, RecordFields other) => this with
    {
        Retention = Retention == default && times.Retention.Clock == 0 && own.Retention is { } first && first != other.Retention
            ? BelowChanges(first.Until)
            : Retention,
        LegalHold = LegalHold == default && times.LegalHold == default && own.LegalHold == true && other.LegalHold != true
            ? BelowChanges(DateTimeOffset.UnixEpoch)
            : LegalHold,
    };

    private (VersionRecord Record, Amendments Times) MergeRanked(VersionRecord own, Amendments times, VersionRecord other)
    {
        bool takesRetention = Rank(other.Fields.Retention, times.Retention).CompareTo(Rank(own.Fields.Retention, Retention)) > 0;
        RecordFields fields = own.Fields;
        fields = other.Fields.Origin == Guid.Empty && fields.Origin is not null ? fields.WithOrigin(Guid.Empty) : fields;
        fields = times.Acl > Acl ? fields.WithAcl(other.Fields.Acl) : fields;
        fields = takesRetention ? fields.WithRetention(other.Fields.Retention) : fields;
        fields = times.LegalHold > LegalHold ? fields.WithLegalHold(other.Fields.LegalHold) : fields;
        VersionRecord merged = times.Tags > Tags
            ? own with { Fields = fields, Tags = other.Tags, Metadata = other.Metadata }
            : own with { Fields = fields };
        return (merged, new Amendments(
            Max(Tags, times.Tags), Max(Acl, times.Acl), takesRetention ? times.Retention : Retention, Max(LegalHold, times.LegalHold)));
    }

    /// <summary>
    /// Orders retentions. One in compliance mode ranks as if it had been set at its end, so only a longer one or a change after its end
    /// replaces it. Every change that a single site allows ranks above the retention that it replaces.
    /// </summary>
    private static (Ballot Effective, Ballot Changed) Rank(Retention? retention, Ballot changed) =>
        (retention is { Mode: RetentionMode.Compliance } ? Max(changed, Ballot.At(retention.Until)) : changed, changed);

    /// <summary>
    /// A change in governance mode ranks above the retention that it saw, and otherwise by its end. So the longer of two concurrent
    /// retentions wins, and a bypass lifts none that is longer than the one it saw. Its clock is far in the past, below every real time.
    /// </summary>
    private Ballot TimeOfChange(Retention? before, Retention? after, Ballot now)
    {
        if (before == after)
        {
            return Retention;
        }

        if (before?.Mode == RetentionMode.Compliance || after?.Mode == RetentionMode.Compliance)
        {
            return now;
        }

        ulong end = (ulong)Math.Max(0, after?.Until.ToUnixTimeMilliseconds() ?? 0);
        return new Ballot(Math.Max(Retention.Clock + 1, end), end);
    }

    /// <summary>The time at which a legal hold is lifted. It replaces the hold that it saw, and none that was set since.</summary>
    private static Ballot JustAfter(Ballot seen, Ballot now) => new(seen.Clock + 1, now.Incarnation);

    private static Ballot Max(Ballot left, Ballot right) => left > right ? left : right;
}
