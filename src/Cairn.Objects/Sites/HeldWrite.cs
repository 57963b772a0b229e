using Cairn.Drives.Registers;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Records;

namespace Cairn.Objects.Sites;

/// <summary>A write as this site holds it: as a version of its object, or in the conflict log.</summary>
internal sealed class HeldWrite
{
    public HeldWrite(ulong own, RegisterKey register, RegisterValue value)
    {
        (Register, Value) = (register, value);
        Record = VersionRecordCodec.Decode(value, withParts: true);
        Lineage = Record.Fields.Lineage;
        RecordFields fields = Record.Fields.WithLineage(null).WithoutLastWrite().WithLoggedBucket(null);
        if (fields.Encryption is { Home: null } key)
        {
            fields = fields.WithEncryption(key.WithHome(register, value.Data));
        }

        WriteId id = new(Lineage.Site == 0 ? own : Lineage.Site, value.Birth);
        Write = new SharedWrite(id, Record with { Fields = fields }, Lineage.Amended);
    }

    public RegisterKey Register { get; }

    public RegisterValue Value { get; }

    /// <summary>The time at which this site last wrote the record.</summary>
    public DateTimeOffset Written => RecordDates.GetChanged(Value);

    public VersionRecord Record { get; }

    public Lineage Lineage { get; }

    /// <summary>In the form that is good anywhere.</summary>
    public SharedWrite Write { get; }

    /// <summary>Describes a write that the conflict log holds.</summary>
    public ConflictEntry ToConflict(string bucket, string key) =>
        new(bucket, key, Write, Lineage.Reason, Written) { BucketId = Record.Fields.LoggedBucket };
}
