using Cairn.Objects.Records;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Replicas;

/// <summary>When each changeable property of a version was last changed; zero: never. The later change wins on all sites.</summary>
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
        before.Fields.Retention == after.Fields.Retention ? Retention : now,
        before.Fields.LegalHold == after.Fields.LegalHold ? LegalHold : now);

    public Amendments With(Amendments other) =>
        new(Max(Tags, other.Tags), Max(Acl, other.Acl), Max(Retention, other.Retention), Max(LegalHold, other.LegalHold));

    /// <summary>A record with these times takes the properties that were changed later in another one.</summary>
    public VersionRecord Merge(VersionRecord own, Amendments times, VersionRecord other)
    {
        RecordFields fields = own.Fields;
        fields = times.Acl > Acl ? fields.WithAcl(other.Fields.Acl) : fields;
        fields = times.Retention > Retention ? fields.WithRetention(other.Fields.Retention) : fields;
        fields = times.LegalHold > LegalHold ? fields.WithLegalHold(other.Fields.LegalHold) : fields;
        return times.Tags > Tags
            ? own with { Fields = fields, Tags = other.Tags, Metadata = other.Metadata }
            : own with { Fields = fields };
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

    private static Ballot Max(Ballot left, Ballot right) => left > right ? left : right;
}
