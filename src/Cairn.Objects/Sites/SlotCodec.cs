using Cairn.Objects.Buckets;
using Cairn.Objects.Records;
using Cairn.Primitives.Codecs;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Sites;

/// <summary>States of versions to bytes and back, for the wire between sites.</summary>
/// <remarks>See: docs/formats/sites.md.</remarks>
public static class SlotCodec
{
    private const byte Format = 1;

    /// <summary>An older release must refuse such a state, because it would take its writes for delete markers.</summary>
    private const byte LocksFormat = 2;

    /// <summary>Ballots of a later time have no date.</summary>
    internal static readonly Ballot Last = Ballot.At(DateTimeOffset.MaxValue);

    public static byte[] Encode(SlotState state)
    {
        ArgumentNullException.ThrowIfNull(state);
        ByteWriter writer = new(stackalloc byte[512], canGrow: true);
        writer.Byte(state.HasOnlyLocks ? LocksFormat : Format);
        writer.Text(state.Name.Bucket);
        writer.Text(state.Name.Key);
        writer.Ballot(state.Name.Slot.Birth);
        writer.Text(state.Owner);
        writer.Byte(state.IsPurged ? (byte)1 : (byte)0);
        SiteVector.Write(ref writer, state.Vector.Latest);
        writer.Number(state.Writes.Count);
        foreach (SharedWrite write in state.Writes)
        {
            writer.BigEndian64(write.Id.Site);
            writer.Ballot(write.Id.Birth);
            write.Amended.Write(ref writer);
            writer.Bytes(VersionRecordCodec.Encode(write.Record));
            writer.Byte(write.Body is null ? (byte)0 : (byte)1);
            writer.Bytes(write.Body.GetValueOrDefault().Span);
        }

        writer.Raw(state.SeenLocks?.Encode());
        return writer.Detach();
    }

    /// <exception cref="InvalidDataException">Malformed, or written by a newer release.</exception>
    public static SlotState Decode(ReadOnlySpan<byte> bytes)
    {
        try
        {
            ByteReader reader = RecordFormat.Reader(bytes);
            bool hasOnlyLocks = reader.Format("version state", LocksFormat) == LocksFormat;
            SlotState state = new(ReadName(ref reader))
            {
                HasOnlyLocks = hasOnlyLocks,
                Owner = reader.Text(),
                IsPurged = reader.Byte() != 0,
                Vector = SiteVector.Read(ref reader),
                Writes = ReadWrites(ref reader),
                SeenLocks = reader.IsAtEnd ? null : LockRanks.Read(ref reader),
            };
            return IsPossible(state) ? state : throw new InvalidDataException("Another site sent an invalid version state.");
        }
        catch (RecordFormatException problem)
        {
            throw new InvalidDataException($"Another site sent a version that cannot be read: {problem.Message}", problem);
        }
    }

    /// <summary>Returns the name in a state that may not be decodable, or null if the name is damaged too.</summary>
    public static SlotName? FindName(ReadOnlySpan<byte> bytes)
    {
        ByteReader reader = new(bytes, createException: null);
        reader.Byte();
        SlotName name = ReadName(ref reader);
        return !reader.HasFailed && IsPossible(name) ? name : null;
    }

    /// <summary>Whether a version can have this name.</summary>
    public static bool IsPossible(SlotName name) => IsPossible(new SlotState(name));

    private static SlotName ReadName(ref ByteReader reader) => new(reader.Text(), reader.Text(), new VersionId(reader.Ballot()));

    private static SharedWrite[] ReadWrites(ref ByteReader reader)
    {
        SharedWrite[] writes = new SharedWrite[reader.Count()];
        for (int i = 0; i < writes.Length; i++)
        {
            WriteId id = new(reader.BigEndian64(), reader.Ballot());
            Amendments amended = Amendments.Read(ref reader);
            VersionRecord record = VersionRecordCodec.Decode(reader.Bytes(), data: null, withParts: true);
            bool hasBody = reader.Byte() != 0;
            byte[] body = reader.Bytes().ToArray();
            writes[i] = new SharedWrite(id, record, amended) { Body = hasBody ? body : (ReadOnlyMemory<byte>?)null };
        }

        // Releases before 0.5.0 stored two sites' copies of one write as a conflict.
        return writes.Length < 2
            ? writes
            : [.. writes.GroupBy(write => write.Id.Birth, (_, copies) => copies.Aggregate((one, copy) => one.Unite(copy)))];
    }

    private static bool IsPossible(SlotState state) =>
        state.Name is { Bucket.Length: > 0, Key.Length: > 0 and <= 1024 }
        && !state.Name.Bucket.Contains('/', StringComparison.Ordinal)
        && string.CompareOrdinal(state.Name.Bucket, BucketCatalog.SitesBucket) > 0
        && !state.Name.Key.Contains('\0', StringComparison.Ordinal)
        && state.LatestStamp < Last
        && state.Writes.All(IsPossible)
        && (state.SeenLocks is null || state.IsPurged)
        && (state.Name.Slot.IsNull
            ? !state.IsPurged && state.Writes.All(write => state.HasOnlyLocks || state.Vector.Knows(write.Id))
            : state.Vector.IsEmpty && state.Writes.All(write => !state.IsPurged && write.Id.Birth == state.Name.Slot.Birth));

    private static bool IsPossible(SharedWrite write) =>
        write.Id.Birth != Ballot.Zero
        && write.Record.Pieces.Count == (write.IsDeleteMarker ? 0 : Math.Max(1, write.Record.Parts.Count))
        && (write.Body is not { } body || (write.Record.Pieces is [var piece] && piece.Size == body.Length));
}
