using System.Buffers.Binary;
using System.Security.Cryptography;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Encryption;

/// <summary>The key of one object, from which the keys of its pieces are made.</summary>
/// <remarks>
/// Invariants: no two bodies are encrypted with one key. A part may be uploaded twice, and an id of data is never used again; so the
/// key of a piece comes from the id of its data and the number of its part.
/// </remarks>
internal sealed class DataKey(byte[] key)
{
    /// <summary>In bytes.</summary>
    public const int Size = 32;

    private static ReadOnlySpan<byte> PiecePurpose => "cairn piece 1"u8;

    private static ReadOnlySpan<byte> ETagPurpose => "cairn etag 1"u8;

    /// <param name="id">Of the piece's data.</param>
    /// <param name="partNumber">0: the piece is a whole body.</param>
    public PieceCipher CipherOf(DataId id, int partNumber)
    {
        Span<byte> text = stackalloc byte[PiecePurpose.Length + DataId.Size + sizeof(int)];
        PiecePurpose.CopyTo(text);
        id.Write(text[PiecePurpose.Length..]);
        BinaryPrimitives.WriteInt32BigEndian(text[(PiecePurpose.Length + DataId.Size)..], partNumber);
        Span<byte> derived = stackalloc byte[Size];
        HMACSHA256.HashData(key, text, derived);
        return new PieceCipher(derived);
    }

    /// <summary>Stands for an MD5 where the ETag must not tell it: equal for equal bytes under this key alone.</summary>
    public ETag ETagOf(ReadOnlySpan<byte> md5)
    {
        Span<byte> text = stackalloc byte[ETagPurpose.Length + ETag.Md5Size];
        ETagPurpose.CopyTo(text);
        md5.CopyTo(text[ETagPurpose.Length..]);
        Span<byte> digest = stackalloc byte[HMACSHA256.HashSizeInBytes];
        HMACSHA256.HashData(key, text, digest);
        return ETag.Of(digest[..ETag.Md5Size], partCount: 0);
    }

    public override string ToString() => "a data key";
}
