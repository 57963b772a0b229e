using System.Buffers.Binary;

namespace Cairn.MinioCiphers;

/// <summary>Decrypts DARE 2.0, the format of MinIO's encrypted objects.</summary>
/// <remarks>
/// Layout: a stream is a sequence of packages, each with a header, up to 64 KiB of ciphertext and a tag. The header holds the version,
/// the cipher, the length and a nonce whose first bit marks the last package.
/// Failure: a changed, reordered or truncated stream throws <see cref="InvalidDataException"/>. Only authenticated bytes are returned.
/// </remarks>
public static class Dare
{
    /// <summary>The first byte of every package.</summary>
    public const byte Version = 0x20;

    public const int MaxPackageSize = (64 << 10) + Overhead;

    private const int HeaderSize = 16;
    private const int NonceAt = HeaderSize - Aead.NonceSize;
    private const int Overhead = HeaderSize + Aead.TagSize;

    public static long ComputePlainSize(long storedSize) => storedSize - (Overhead * ((storedSize + MaxPackageSize - 1) / MaxPackageSize));

    /// <summary>Decrypts a short stream, such as a sealed key.</summary>
    public static byte[] Decrypt(byte[] stored, byte[] key) =>
        [.. Decrypt(new MemoryStream(stored), key, new byte[stored.Length]).SelectMany(text => text.ToArray())];

    /// <summary>Returns the text of each package as a slice of the buffer, which must be large enough for one package.</summary>
    public static IEnumerable<ReadOnlyMemory<byte>> Decrypt(Stream stored, byte[] key, Memory<byte> buffer)
    {
        buffer = buffer[..Math.Min(buffer.Length, MaxPackageSize)];
        int size = stored.ReadAtLeast(buffer.Span, buffer.Length, throwOnEndOfStream: false);
        if (size == 0)
        {
            yield break;
        }

        using Aead aead = new(key, isChaCha: buffer.Span is [_, 1, ..]);
        bool isLast = false;
        for (uint number = 0; size > 0 || !isLast; number++)
        {
            if (isLast || !TryDecryptInPlace(aead, buffer.Span[..size], number))
            {
                throw new InvalidDataException("The encrypted data is damaged, or is not in the format DARE 2.0.");
            }

            isLast = buffer.Span[NonceAt] >= 0x80;
            yield return buffer.Slice(HeaderSize, size - Overhead);
            size = stored.ReadAtLeast(buffer.Span, buffer.Length, throwOnEndOfStream: false);
        }
    }

    private static bool TryDecryptInPlace(Aead aead, Span<byte> package, uint number)
    {
        if (package.Length <= Overhead || package[0] != Version)
        {
            return false;
        }

        Span<byte> counter = package[(HeaderSize - sizeof(uint))..];
        BinaryPrimitives.WriteUInt32LittleEndian(counter, BinaryPrimitives.ReadUInt32LittleEndian(counter) ^ number);
        return aead.TryDecrypt(package[NonceAt..HeaderSize], package[HeaderSize..], package[HeaderSize..^Aead.TagSize], package[..NonceAt]);
    }
}
