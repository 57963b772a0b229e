using Cairn.Primitives.Codecs;

namespace Cairn.Objects.Records;

/// <summary>What a record says for other sites. A version that only this site has ever written needs none.</summary>
/// <remarks>See: docs/formats/sites.md.</remarks>
internal sealed record Lineage
{
    public static Lineage None { get; } = new();

    /// <summary>Where the version was made; 0: here.</summary>
    public ulong Site { get; init; }

    /// <summary>A site that sent exactly this state, and so need not hear of it; 0: none.</summary>
    public ulong From { get; init; }

    /// <summary>Of a null version: the writes that are known. The version's own may be left out.</summary>
    public SiteVector Vector { get; init; } = SiteVector.Empty;

    /// <summary>Of a null version: the writes that nobody has replaced and that are not shown. The conflict log has them.</summary>
    public IReadOnlyList<WriteId> Hidden { get; init; } = [];

    public Amendments Amended { get; init; }

    public ConflictReason Reason { get; init; }

    /// <summary>Of a kept intent: all but its record. Otherwise empty.</summary>
    public ReadOnlyMemory<byte> Intent { get; init; }

    /// <exception cref="RecordFormatException">Malformed.</exception>
    public static Lineage Read(ReadOnlySpan<byte> field)
    {
        ByteReader reader = RecordFormat.Reader(field);
        return new Lineage
        {
            Site = reader.BigEndian64(),
            From = reader.BigEndian64(),
            Vector = SiteVector.Read(ref reader),
            Hidden = SiteVector.ReadIds(ref reader),
            Amended = Amendments.Read(ref reader),
            Reason = (ConflictReason)reader.Byte(),
            Intent = reader.IsAtEnd ? default : reader.Bytes().ToArray(),
        };
    }

    public byte[] Encode()
    {
        ByteWriter writer = new(stackalloc byte[256], canGrow: true);
        writer.BigEndian64(Site);
        writer.BigEndian64(From);
        SiteVector.Write(ref writer, Vector.Latest);
        SiteVector.Write(ref writer, Hidden);
        Amended.Write(ref writer);
        writer.Byte((byte)Reason);
        if (!Intent.IsEmpty)
        {
            writer.Bytes(Intent.Span);
        }

        return writer.Detach();
    }
}
