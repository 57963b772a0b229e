using Cairn.Objects.Encryption;
using Cairn.Objects.Records;
using Cairn.Objects.Sites;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Backups;

/// <summary>A version or delete marker in a form that any store can take in unchanged. Encrypted data stays encrypted.</summary>
public sealed class ExactVersion
{
    /// <exception cref="RecordFormatException">The record is malformed, or a newer release wrote it.</exception>
    public ExactVersion(VersionId id, Ballot birth, ReadOnlySpan<byte> record)
    {
        Id = id;
        VersionRecord decoded = VersionRecordCodec.Decode(record, data: null, withParts: true);
        Lineage = decoded.Fields.Lineage is { Site: not 0 } lineage ? lineage : null;
        Write = new SharedWrite(new WriteId(0, birth), decoded with { Fields = decoded.Fields.WithLineage(null) }, default);
    }

    internal ExactVersion(HeldWrite held)
    {
        (Id, Write) = (held.Value.Slot, held.Write);
        Lineage = held.Write.Id.Site == 0 ? null : new Lineage
        {
            Site = held.Write.Id.Site,
            Vector = held.Lineage.Vector,
            Hidden = held.Lineage.Hidden,
            Amended = held.Lineage.Amended,
        };
    }

    public VersionId Id { get; }

    public Ballot Birth => Write.Id.Birth;

    public long Size => Write.Size;

    public bool IsDeleteMarker => Write.IsDeleteMarker;

    /// <summary>
    /// Identifies the stored bytes within their key. It stays the same when tags, locks or the master key change, and after a restore.
    /// </summary>
    public string ContentId => Write.ContentId;

    internal SharedWrite Write { get; }

    /// <summary>It names all sites explicitly, because the restored store is another site. Null if the saved store was none.</summary>
    internal Lineage? Lineage { get; }

    private VersionRecord Record => Write.Record with { Fields = Write.Record.Fields.WithLineage(Lineage) };

    public byte[] EncodeRecord() => VersionRecordCodec.Encode(Record);

    /// <summary>Whether the records differ at most in their erasure codes, which a restore does not use.</summary>
    public bool HasSameRecord(ExactVersion other)
    {
        ArgumentNullException.ThrowIfNull(other);
        return VersionRecordCodec.EncodeWithoutCodes(Record).AsSpan().SequenceEqual(VersionRecordCodec.EncodeWithoutCodes(other.Record));
    }

    /// <summary>Whether the version needs a master key that is not among the given ones.</summary>
    public bool LacksMasterKey(IMasterKeys keys) =>
        Write.Record.Fields.Encryption is { Kind: not EncryptionKind.SseC } key && keys.Unwrap(key.Wrapped, key.Home!.Place) is null;
}
