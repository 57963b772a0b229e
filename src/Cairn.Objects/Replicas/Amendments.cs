using Cairn.Objects.Locks;
using Cairn.Objects.Records;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Replicas;

/// <summary>When each changeable property of a version was last changed; zero: never.</summary>
/// <remarks>The later change wins on all sites, unless it would shorten a retention in compliance mode, or lift a lock unseen.</remarks>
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
        before.Fields.Retention == after.Fields.Retention ? Retention
            : IsBypass(before.Fields.Retention, after.Fields.Retention) ? JustAfter(Retention, now)
            : now,
        before.Fields.LegalHold == after.Fields.LegalHold ? LegalHold
            : after.Fields.LegalHold != true ? JustAfter(LegalHold, now)
            : now);

    /// <summary>Merges a record that has these times with another copy of it, one property at a time.</summary>
    /// <returns>The record and its times. The times equal these if the other copy has nothing new.</returns>
    public (VersionRecord Record, Amendments Times) Merge(VersionRecord own, Amendments times, VersionRecord other)
    {
        bool takesRetention = Rank(other.Fields.Retention, times.Retention).CompareTo(Rank(own.Fields.Retention, Retention)) > 0;
        RecordFields fields = own.Fields;
        fields = times.Acl > Acl ? fields.WithAcl(other.Fields.Acl) : fields;
        fields = takesRetention ? fields.WithRetention(other.Fields.Retention) : fields;
        fields = times.LegalHold > LegalHold ? fields.WithLegalHold(other.Fields.LegalHold) : fields;
        VersionRecord merged = times.Tags > Tags
            ? own with { Fields = fields, Tags = other.Tags, Metadata = other.Metadata }
            : own with { Fields = fields };
        return (merged, new Amendments(
            Max(Tags, times.Tags), Max(Acl, times.Acl), takesRetention ? times.Retention : Retention, Max(LegalHold, times.LegalHold)));
    }

    public static Amendments Read(ref RecordReader reader) =>
        reader.Byte() == 0 ? default : new(reader.Ballot(), reader.Ballot(), reader.Ballot(), reader.Ballot());

    public void Write(ref RecordWriter writer)
    {
        writer.Byte(this == default ? (byte)0 : (byte)1);
        foreach (Ballot time in this == default ? [] : (ReadOnlySpan<Ballot>)[Tags, Acl, Retention, LegalHold])
        {
            writer.Ballot(time);
        }
    }

    /// <summary>
    /// Orders retentions. One in compliance mode ranks as if it had been set at its end, so only a longer one or a change after its end
    /// replaces it. Every change that a single site allows ranks above the retention that it replaces.
    /// </summary>
    private static (Ballot Effective, Ballot Changed) Rank(Retention? retention, Ballot changed) =>
        (retention is { Mode: RetentionMode.Compliance } ? Max(changed, Ballot.At(retention.Until)) : changed, changed);

    private static bool IsBypass(Retention? before, Retention? after) =>
        before is { Mode: RetentionMode.Governance } && (after is null || (after.Mode == before.Mode && after.Until < before.Until));

    /// <summary>The time of a change that weakens a lock. It replaces the lock that it saw, and none that was set since.</summary>
    private static Ballot JustAfter(Ballot seen, Ballot now) => new(seen.Clock + 1, now.Incarnation);

    private static Ballot Max(Ballot left, Ballot right) => left > right ? left : right;
}
