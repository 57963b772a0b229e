using Cairn.Drives.Registers;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Records;
using Cairn.Primitives.Codecs;

namespace Cairn.Objects.Sites.Intents;

/// <summary>An intent as a voter keeps it: a version in the hidden bucket, with the record and the bytes of the write.</summary>
/// <remarks>See: docs/formats/sites.md.</remarks>
public sealed class KeptIntent
{
    /// <exception cref="RecordFormatException">Malformed.</exception>
    internal KeptIntent(RegisterKey register, RegisterValue value)
    {
        Held = new HeldWrite(0, register, value);
        ByteReader reader = RecordFormat.Reader(Held.Lineage.Intent.Span);
        Drops = reader.Number() - 1;
        Claims = [.. SiteVector.ReadIds(ref reader).Select(claim => new IntentClaim(claim.Site, claim.Birth))];
        WriteId[] writes = SiteVector.ReadIds(ref reader);
        WriteIntent bare = IntentCodec.Decode(reader.Bytes());
        Intent = bare with
        {
            State = bare.State with { Writes = [.. writes.Select(id => new SharedWrite(id, Held.Write.Record, default))] },
            IsKept = true,
        };
    }

    public WriteIntent Intent { get; }

    /// <summary>The sites that may commit it. Never empty.</summary>
    public IReadOnlyList<IntentClaim> Claims { get; }

    /// <summary>SiteIdentity.Drops from before it was proposed. If that has risen, it may have been done and removed again.</summary>
    internal long Drops { get; }

    internal HeldWrite Held { get; }

    internal static Lineage LineageOf(WriteIntent intent, long drops, IEnumerable<IntentClaim> claims)
    {
        ByteWriter writer = new(stackalloc byte[512], canGrow: true);
        writer.Number(Math.Max(drops, -1) + 1);
        SiteVector.Write(ref writer, [.. claims.Select(claim => new WriteId(claim.Site, claim.Deadline))]);
        SiteVector.Write(ref writer, [.. intent.State.Writes.Select(write => write.Id)]);
        writer.Bytes(IntentCodec.Encode(intent with { State = intent.State with { Writes = [] }, IsKept = false }));
        return new Lineage { Intent = writer.Detach() };
    }

    /// <summary>The same with other claims; without any, its removal.</summary>
    internal RegisterDraft DraftWith(IReadOnlyList<IntentClaim> claims) => claims.Count == 0
        ? new RegisterDraft { Slot = Intent.Place, IsRemoval = true }
        : Versions.VersionDrafts.Change(
            Held.Value, Held.Record with { Fields = Held.Record.Fields.WithLineage(LineageOf(Intent, Drops, claims)) });
}
