using System.Buffers.Binary;

namespace Cairn.MinioCiphers;

/// <summary>Encrypts a text in fragments that cannot be left out, exchanged or added.</summary>
/// <remarks>
/// A fragment's nonce ends with its number, from 1. Its associated data is a flag, 0x80 for the last one, and the tag of an empty
/// text under number 0. See: the format of github.com/minio/sio and sio-go, "secure I/O".
/// </remarks>
internal sealed class FragmentCipher : IDisposable
{
    public const int NonceSize = 8;
    public const int TextSize = 16 << 10;
    public const int FragmentSize = TextSize + Aead.TagSize;

    private readonly Aead _aead;
    private readonly byte[] _nonce = new byte[Aead.NonceSize];
    private readonly byte[] _associated = new byte[1 + Aead.TagSize];

    public FragmentCipher(byte[] key, ReadOnlySpan<byte> nonce, bool isChaCha)
    {
        _aead = new Aead(key, isChaCha);
        nonce.CopyTo(_nonce);
        _aead.Encrypt(_nonce, default, _associated.AsSpan(1), default);
    }

    /// <summary>Writes the encrypted text and its tag behind it.</summary>
    public void Encrypt(int number, bool isLast, ReadOnlySpan<byte> text, Span<byte> fragment)
    {
        MoveTo(number, isLast);
        _aead.Encrypt(_nonce, text, fragment, _associated);
    }

    /// <summary>Decrypts all fragments of a text. Returns null if they were changed or the key is wrong.</summary>
    public byte[]? Decrypt(ReadOnlySpan<byte> fragments)
    {
        int count = Math.Max(1, (fragments.Length + FragmentSize - 1) / FragmentSize);
        int size = fragments.Length - (count * Aead.TagSize);
        if (size < (count - 1) * TextSize)
        {
            // The last one is shorter than a tag.
            return null;
        }

        byte[] text = new byte[size];
        for (int index = 0; index < count; index++)
        {
            Range sealedRange = (index * FragmentSize)..Math.Min((index + 1) * FragmentSize, fragments.Length);
            Range openRange = (index * TextSize)..Math.Min((index + 1) * TextSize, size);
            MoveTo(index + 1, isLast: index == count - 1);
            if (!_aead.TryDecrypt(_nonce, fragments[sealedRange], text.AsSpan()[openRange], _associated))
            {
                return null;
            }
        }

        return text;
    }

    public void Dispose() => _aead.Dispose();

    private void MoveTo(int number, bool isLast)
    {
        BinaryPrimitives.WriteInt32LittleEndian(_nonce.AsSpan(NonceSize), number);
        _associated[0] = isLast ? (byte)0x80 : (byte)0;
    }
}
