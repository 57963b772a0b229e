using System.Buffers.Binary;

namespace Cairn.Drives.Records;

/// <summary>The proofs of an entry's inline shards. They stay encoded, because most readers of an entry need none.</summary>
/// <remarks>
/// Purpose: the row of an inline shard has no byte that release 0.4.0 ignores, whereas the rows of entries do.
/// Layout: for each proof, the index of its data ID in the entry (2), the position (1) and the seal (8).
/// </remarks>
internal readonly record struct InlineProofs(ReadOnlyMemory<byte> Encoded)
{
    private const int ProofSize = sizeof(ushort) + 1 + sizeof(ulong);

    public InlineProof? Find(int piece)
    {
        int offset = OffsetOf(piece);
        if (offset == Encoded.Length)
        {
            return null;
        }

        ReadOnlySpan<byte> proof = Encoded.Span[(offset + sizeof(ushort))..];
        return new InlineProof(proof[0], BinaryPrimitives.ReadUInt64LittleEndian(proof[1..]));
    }

    public InlineProofs With(int piece, InlineProof proof)
    {
        int offset = OffsetOf(piece);
        byte[] encoded = new byte[Math.Max(Encoded.Length, offset + ProofSize)];
        Encoded.CopyTo(encoded);
        BinaryPrimitives.WriteUInt16LittleEndian(encoded.AsSpan(offset), checked((ushort)piece));
        encoded[offset + sizeof(ushort)] = proof.Position;
        BinaryPrimitives.WriteUInt64LittleEndian(encoded.AsSpan(offset + sizeof(ushort) + 1), proof.Seal);
        return new InlineProofs(encoded);
    }

    // Returns the end if the piece has no proof.
    private int OffsetOf(int piece)
    {
        ReadOnlySpan<byte> encoded = Encoded.Span;
        for (int offset = 0; offset + ProofSize <= encoded.Length; offset += ProofSize)
        {
            if (BinaryPrimitives.ReadUInt16LittleEndian(encoded[offset..]) == piece)
            {
                return offset;
            }
        }

        return encoded.Length;
    }
}
