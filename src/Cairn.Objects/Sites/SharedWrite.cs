using Cairn.Objects.Records;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Sites;

/// <summary>One write as sites exchange it: an object or a delete marker.</summary>
public sealed record SharedWrite
{
    internal SharedWrite(WriteId id, VersionRecord record, Amendments amended) => (Id, Record, Amended) = (id, record, amended);

    public WriteId Id { get; }

    /// <summary>The time at which the version was created.</summary>
    public DateTimeOffset Created =>
        RecordFields.FindDate(Record.Fields.Encoded, RecordFields.ExpiredNumber) ?? RecordDates.GetCreated(Id.Birth, Record.Fields.Created);

    /// <summary>Bytes.</summary>
    public long Size => Record.Size;

    public bool IsDeleteMarker => Record.IsDeleteMarker;

    public string StorageClass => Record.ShownClass;

    /// <summary>Without quotes; empty for a delete marker.</summary>
    public string ETag => Record.IsDeleteMarker ? "" : Record.ETag.ToString();

    /// <summary>Stored headers, by lower-case names.</summary>
    public IReadOnlyList<KeyValuePair<string, string>> Metadata => Record.Metadata;

    public IReadOnlyList<KeyValuePair<string, string>> Tags => Record.Tags;

    public bool HasLegalHold => Record.Fields.LegalHold == true;

    /// <summary>The stored bytes of a small object, where they ride along.</summary>
    public ReadOnlyMemory<byte>? Body { get; init; }

    /// <summary>Whether a retention or a legal hold was changed after the write.</summary>
    public bool HasLockChanges => Amended.Retention != default || Amended.LegalHold != default;

    /// <summary>Identifies the stored bytes within their key, whatever the tags, locks and master key are.</summary>
    internal string ContentId => $"{Id.Birth}/{ETag}/{(Record.Fields.Encryption?.Home?.Pieces is [var first, ..] ? first : null)}";

    internal LockRanks LockRanks => Amended.RankLocks(Record.Fields);

    /// <summary>Without a lineage. The ids of its pieces mean nothing outside the site that holds them.</summary>
    internal VersionRecord Record { get; init; }

    internal Amendments Amended { get; init; }

    internal Ballot LatestStamp => Amended.Latest > Id.Birth ? Amended.Latest : Id.Birth;

    /// <summary>This write with what another copy of it has changed later; this very instance where that is nothing.</summary>
    internal SharedWrite With(SharedWrite? copy)
    {
        if (copy is null)
        {
            return this;
        }

        (VersionRecord record, Amendments times) = Amended.Merge(Record, copy.Amended, copy.Record);
        return times == Amended && record.Fields.Origin == Record.Fields.Origin ? this : this with { Record = record, Amended = times };
    }

    /// <summary>Does the same for a null version. Copies that two sites have imported count as a write of the lower site.</summary>
    internal SharedWrite Unite(SharedWrite? copy)
    {
        SharedWrite both = With(copy);
        return copy?.Id.Site < Id.Site ? new SharedWrite(copy.Id, both.Record, both.Amended) { Body = Body } : both;
    }

    /// <summary>Returns a write that reveals nothing but the locks of this one.</summary>
    internal SharedWrite ToLocks() => new(
        Id,
        VersionRecord.DeleteMarker with
        {
            Fields = RecordFields.None.WithRetention(Record.Fields.Retention).WithLegalHold(Record.Fields.LegalHold),
        },
        Amended with { Tags = default, Acl = default });
}
