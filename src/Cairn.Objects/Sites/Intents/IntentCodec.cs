using Cairn.Objects.Engine.Data;
using Cairn.Primitives.Codecs;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Sites.Intents;

/// <summary>Intents to bytes and back.</summary>
/// <remarks>See: docs/formats/sites.md.</remarks>
public static class IntentCodec
{
    private const byte Format = 1;
    private const byte ConditionalFlag = 1;
    private const byte KeptFlag = 2;

    public static byte[] Encode(WriteIntent intent)
    {
        ArgumentNullException.ThrowIfNull(intent);
        ByteWriter writer = new(stackalloc byte[512], canGrow: true);
        writer.Byte(Format);
        writer.Byte((byte)((intent.Basis is null ? 0 : ConditionalFlag) | (intent.IsKept ? KeptFlag : 0)));
        writer.Ballot(intent.Id);
        writer.Ballot(intent.Basis ?? Ballot.Zero);
        writer.Bytes(SlotCodec.Encode(intent.State));
        foreach (DataPiece piece in intent.State.Writes.SelectMany(write => write.Record.Pieces))
        {
            writer.BigEndian64(piece.Id.Clock);
            writer.BigEndian64(piece.Id.Random);
        }

        return writer.Detach();
    }

    /// <exception cref="InvalidDataException">Malformed, or written by a newer release.</exception>
    public static WriteIntent Decode(ReadOnlySpan<byte> bytes)
    {
        try
        {
            ByteReader reader = RecordFormat.Reader(bytes);
            reader.Format("intent", Format);
            (byte flags, Ballot id, Ballot basis) = (reader.Byte(), reader.Ballot(), reader.Ballot());
            SlotState state = SlotCodec.Decode(reader.Bytes());
            if (state.Writes.Count > 1 || id == Ballot.Zero || id >= SlotCodec.Last || basis >= id)
            {
                throw new InvalidDataException("Another site sent an invalid write intent.");
            }

            if (state.Writes is [var write])
            {
                DataPiece[] pieces = [.. write.Record.Pieces];
                for (int i = 0; i < pieces.Length; i++)
                {
                    pieces[i] = pieces[i] with { Id = new DataId(reader.BigEndian64(), reader.BigEndian64()) };
                }

                state = state with { Writes = [write with { Record = write.Record with { Pieces = pieces } }] };
            }

            return new WriteIntent(id, state, (flags & ConditionalFlag) == 0 ? null : basis) { IsKept = (flags & KeptFlag) != 0 };
        }
        catch (RecordFormatException problem)
        {
            throw new InvalidDataException($"Another site sent a write intent that cannot be read: {problem.Message}", problem);
        }
    }
}
