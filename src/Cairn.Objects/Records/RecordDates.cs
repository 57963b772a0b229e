using System.Numerics;
using Cairn.Drives.Registers;
using Cairn.Objects.Engine.Commit;
using Cairn.Primitives.Clocks;
using Cairn.Primitives.Codecs;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Records;

/// <summary>The dates of versions, uploads, buckets and documents.</summary>
/// <remarks>
/// Purpose: a date is normally the time of a ballot. After a clock was ahead, ballots stay ahead, so the records that are
/// written under them carry their dates in fields. Never order versions by these dates: only births do that.
/// Failure: a record that cannot be parsed has the dates of its ballots.
/// See: docs/design/clocks.md.
/// </remarks>
internal static class RecordDates
{
    /// <summary>Versions and uploads both begin with their format and one more byte. In this format, the fields follow.</summary>
    private const byte FormatWithFields = 2;

    /// <summary>Returns the time at which a version or an upload was created.</summary>
    public static DateTimeOffset GetCreated(RegisterValue value) =>
        FindExpired(value) ?? GetCreated(value.Birth, Find(value.Body.Span, RecordFields.CreatedNumber));

    /// <summary>Returns the recorded date if the birth is too far ahead of it, and otherwise the time of the birth.</summary>
    public static DateTimeOffset GetCreated(Ballot birth, DateTimeOffset? recorded) =>
        recorded is { } date && birth.Time - date > NodeClock.Tolerance ? date : birth.Time;

    /// <summary>Returns the time from which the age of a version or an upload counts when it is deleted by age.</summary>
    /// <remarks>
    /// A birth is also ahead of its date if the clock was behind, and it is then closer to the truth. Only a birth that is still
    /// in the future is certainly wrong.
    /// </remarks>
    public static DateTimeOffset GetAgeStart(RegisterValue value, DateTimeOffset now) =>
        FindExpired(value) ?? (value.Birth.Time.IsAheadOf(now) ? GetCreated(value) : value.Birth.Time);

    /// <summary>Returns the time at which a version got its present properties.</summary>
    public static DateTimeOffset GetChanged(RegisterValue version) =>
        Find(version.Body.Span, RecordFields.ChangedNumber) ?? VersionRecordCodec.GetWritten(version).Time;

    /// <summary>Returns the time of a write that came after the version's birth, or null if the record shows none.</summary>
    public static DateTimeOffset? FindLateWrite(RegisterValue version) => Find(version.Body.Span, RecordFields.LateWriteNumber);

    /// <summary>Returns the time of the last change by a client if the store has rewritten the version since, or null.</summary>
    public static DateTimeOffset? FindClientChanged(RegisterValue version) => Find(version.Body.Span, RecordFields.ClientChangedNumber);

    /// <summary>Does the same, but recognizes the field that release 0.4.0 leaves in place when it changes the tags.</summary>
    public static DateTimeOffset? FindClientChanged(VersionRecord record) =>
        record.Fields.TryFind(RecordFields.ClientChangedNumber, out ReadOnlySpan<byte> field)
        && RecordFields.FindDate(record.Fields.Encoded, RecordFields.ClientChangedNumber) is { } date
        && field.SequenceEqual(EncodeClientChange(date, record))
            ? date
            : null;

    /// <summary>Returns the fields for a rewrite by the store, which keep the time of the last change by a client.</summary>
    public static RecordFields KeepClientChanged(RegisterValue version, VersionRecord record)
    {
        RecordFields fields = record.Fields.WithoutLastWrite()
            .With(RecordFields.ClientChangedNumber, EncodeClientChange(FindClientChanged(record) ?? GetChanged(version), record));
        return FindLateWrite(version) is { } date ? fields.WithDate(RecordFields.LateWriteNumber, date) : fields;
    }

    /// <summary>Returns a draft that records the time of its write, unless it is a rewrite by the store.</summary>
    public static RegisterDraft AddLateWrite(RegisterDraft version, DateTimeOffset now) =>
        Find(version.Body.Span, RecordFields.ClientChangedNumber) is null ? With(version, RecordFields.LateWriteNumber, now) : version;

    /// <summary>Returns a draft that records the present time.</summary>
    /// <param name="space">The kind of record.</param>
    /// <param name="draft">The draft.</param>
    /// <param name="stamp">Shows the present time, and is as unique as a ballot.</param>
    public static RegisterDraft Add(RegisterSpace space, RegisterDraft draft, Ballot stamp)
    {
        DateTimeOffset now = stamp.Time;
        bool isNew = draft is { KeepsBirth: false, OwnBirth: null };
        return space switch
        {
            RegisterSpace.Objects => With(isNew ? AddCreated(draft, now) : draft, RecordFields.ChangedNumber, now),
            RegisterSpace.Uploads when isNew => AddCreated(draft, now),

            // These records have no fields. Their registers have one slot, so the birth orders nothing.
            RegisterSpace.Buckets or RegisterSpace.Documents when isNew => draft with { OwnBirth = stamp },
            _ => draft,
        };
    }

    /// <summary>Returns a draft with a date of creation, unless it already has one or the date is null.</summary>
    public static RegisterDraft AddCreated(RegisterDraft draft, DateTimeOffset? date) =>
        date is { } created && Find(draft.Body.Span, RecordFields.CreatedNumber) is null
            ? With(draft, RecordFields.CreatedNumber, created)
            : draft;

    // A marker that lifecycle has derived from a version has that version's birth, and records its midnight.
    private static DateTimeOffset? FindExpired(RegisterValue value) => Find(value.Body.Span, RecordFields.ExpiredNumber);

    private static byte[] EncodeClientChange(DateTimeOffset date, VersionRecord record)
    {
        uint checksum = 0;
        foreach (char letter in record.Tags.SelectMany(tag => $"{tag.Key}\0{tag.Value}\0"))
        {
            checksum = BitOperations.Crc32C(checksum, (ushort)letter);
        }

        ByteWriter writer = new(stackalloc byte[16], canGrow: true);
        writer.Number(date.ToUnixTimeMilliseconds());
        writer.Number(checksum);
        return writer.Detach();
    }

    private static DateTimeOffset? Find(ReadOnlySpan<byte> record, int number)
    {
        if (record is not [FormatWithFields, _, .. var rest])
        {
            return null;
        }

        try
        {
            ByteReader reader = RecordFormat.Reader(rest);
            return RecordFields.FindDate(reader.Bytes(), number);
        }
        catch (RecordFormatException)
        {
            return null;
        }
    }

    private static RegisterDraft With(RegisterDraft draft, int number, DateTimeOffset date)
    {
        if (draft.Body.Span is not [> 0 and <= FormatWithFields and var format, var second, .. var rest])
        {
            return draft;
        }

        try
        {
            ByteReader reader = RecordFormat.Reader(rest);
            RecordFields fields = format == FormatWithFields ? RecordFields.Read(reader.Bytes()) : RecordFields.None;
            ByteWriter writer = new(stackalloc byte[512], canGrow: true);
            writer.Byte(FormatWithFields);
            writer.Byte(second);
            writer.Bytes(fields.WithDate(number, date).Encoded);
            writer.Raw(reader.Raw(reader.Remaining));
            return draft with { Body = writer.Detach() };
        }
        catch (RecordFormatException)
        {
            return draft;
        }
    }
}
