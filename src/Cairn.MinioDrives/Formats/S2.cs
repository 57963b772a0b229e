using System.Numerics;
using Cairn.Primitives.Checksums;
using Cairn.Primitives.Codecs;
using Cairn.Primitives.Memory;

namespace Cairn.MinioDrives.Formats;

/// <summary>Decompresses Snappy's framing format with the extension S2, which Snappy libraries reject.</summary>
/// <remarks>Failure: a damaged chunk throws. The format has no end mark, so the caller must check the total size.</remarks>
internal static class S2
{
    private const int MaxBlockSize = 4 << 20;
    private const uint ChecksumMask = 0xA282EAD8;
    private const byte CompressedChunk = 0;
    private const byte PlainChunk = 1;
    private const byte FirstSkippableChunk = 0x80;

    /// <summary>Returns the plain blocks. Each is valid until the next one is requested.</summary>
    public static IEnumerable<ReadOnlyMemory<byte>> Decompress(Stream stored)
    {
        byte[] length = new byte[3];
        while (stored.ReadByte() is >= 0 and int type)
        {
            Fill(stored, length);
            int size = (int)ToNumber(length);
            using PooledBuffer<byte> buffer = BufferPool.Rent(size);
            Memory<byte> chunk = buffer.Memory[..size];
            Fill(stored, chunk.Span);
            if (type == PlainChunk && size >= sizeof(uint))
            {
                yield return Verify(chunk[sizeof(uint)..], chunk.Span);
            }
            else if (type == CompressedChunk && size >= sizeof(uint))
            {
                ByteReader reader = new(chunk.Span[sizeof(uint)..], Damaged);
                int plainSize = (int)reader.Number64(MaxBlockSize);
                using PooledBuffer<byte> plain = BufferPool.Rent(plainSize);
                DecodeBlock(ref reader, plain.Span[..plainSize]);
                yield return Verify(plain.Memory[..plainSize], chunk.Span);
            }
            else if (type < FirstSkippableChunk)
            {
                throw Damaged("a chunk has an invalid header");
            }
        }
    }

    private static void DecodeBlock(ref ByteReader reader, Span<byte> block)
    {
        long distance = 0;
        for (int position = 0; position < block.Length;)
        {
            int tag = reader.Byte();
            int kind = tag & 3;
            long length = (tag >> 2) + 1;
            if (kind == 0 && length > 60)
            {
                length = ToNumber(reader.Raw((int)length - 60)) + 1;
            }
            else if (kind == 1)
            {
                length = ReadShortCopy(ref reader, tag, ref distance);
            }
            else if (kind > 1)
            {
                distance = ToNumber(reader.Raw(kind == 2 ? 2 : 4));
            }

            if (length > block.Length - position || (kind != 0 && (distance == 0 || distance > position)))
            {
                throw Damaged("an element reaches outside its block");
            }

            if (kind == 0)
            {
                reader.Raw((int)length).CopyTo(block[position..]);
            }
            else
            {
                Repeat(block[(position - (int)distance)..(position + (int)length)], (int)distance);
            }

            position += (int)length;
        }

        reader.End();
    }

    /// <summary>Returns the length of a copy. In S2, the distance 0 keeps the previous distance and allows greater lengths.</summary>
    private static long ReadShortCopy(ref ByteReader reader, int tag, ref long distance)
    {
        int code = (tag >> 2) & 7;
        int stated = ((tag >> 5) << 8) | reader.Byte();
        distance = stated == 0 ? distance : stated;
        return (stated, code) switch
        {
            (0, 5) => 8 + ToNumber(reader.Raw(1)),
            (0, 6) => 260 + ToNumber(reader.Raw(2)),
            (0, 7) => 65_540 + ToNumber(reader.Raw(3)),
            _ => 4 + code,
        };
    }

    /// <summary>Fills the span with repetitions of its first bytes.</summary>
    private static void Repeat(Span<byte> span, int period)
    {
        for (int filled = period; filled < span.Length; filled *= 2)
        {
            span[..Math.Min(filled, span.Length - filled)].CopyTo(span[filled..]);
        }
    }

    private static ReadOnlyMemory<byte> Verify(ReadOnlyMemory<byte> plain, ReadOnlySpan<byte> chunk) =>
        BitOperations.RotateRight(Crc32C.Compute(plain.Span), 15) + ChecksumMask == ToNumber(chunk[..sizeof(uint)])
            ? plain
            : throw Damaged("a block has a wrong checksum");

    private static long ToNumber(ReadOnlySpan<byte> littleEndian)
    {
        long number = 0;
        for (int index = 0; index < littleEndian.Length; index++)
        {
            number |= (long)littleEndian[index] << (8 * index);
        }

        return number;
    }

    private static void Fill(Stream stored, Span<byte> buffer)
    {
        if (stored.ReadAtLeast(buffer, buffer.Length, throwOnEndOfStream: false) < buffer.Length)
        {
            throw Damaged("it ends too early");
        }
    }

    private static InvalidDataException Damaged(string reason) => new($"The compressed data is damaged: {reason}.");
}
