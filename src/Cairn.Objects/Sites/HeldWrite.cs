using Cairn.Drives.Registers;
using Cairn.Objects.Encryption;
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
        RecordFields fields = Record.Fields.WithLineage(null);
        if (fields.Encryption is { Home: null } key)
        {
            SealedHome home = new(key.PlaceIn(register), [.. Record.Pieces.Select(piece => piece.Id)]);
            fields = fields.WithEncryption(key with { Home = home });
        }

        WriteId id = new(Lineage.Site == 0 ? own : Lineage.Site, value.Birth);
        Write = new SharedWrite(id, Record with { Fields = fields }, Lineage.Amended);
    }

    public RegisterKey Register { get; }

    public RegisterValue Value { get; }

    public VersionRecord Record { get; }

    public Lineage Lineage { get; }

    /// <summary>In the form that is good anywhere.</summary>
    public SharedWrite Write { get; }
}
