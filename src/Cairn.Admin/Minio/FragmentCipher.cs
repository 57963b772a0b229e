using System.Buffers.Binary;
using System.Security.Cryptography;

namespace Cairn.Admin.Minio;

/// <summary>Encrypts a text in fragments that cannot be left out, exchanged or added.</summary>
/// <remarks>
/// A fragment's nonce ends with its number, from 1. Its associated data is a flag, 0x80 for the last one, and the tag of an empty
/// text under number 0. See: the format of github.com/minio/sio and sio-go, "secure I/O".
/// </remarks>
internal sealed class FragmentCipher : IDisposable
{
    public const int KeySize = 32;
    public const int NonceSize = 8;
    public const int TagSize = 16;

    private readonly AesGcm? _aes;
    private readonly ChaCha20Poly1305? _chaCha;
    private readonly byte[] _nonce = new byte[NonceSize + sizeof(uint)];
    private readonly byte[] _associated = new byte[1 + TagSize];

    public FragmentCipher(byte[] key, ReadOnlySpan<byte> nonce, bool isChaCha)
    {
        _aes = isChaCha ? null : new AesGcm(key, TagSize);
        _chaCha = isChaCha ? new ChaCha20Poly1305(key) : null;
        nonce.CopyTo(_nonce);
        Span<byte> tag = _associated.AsSpan(1);
        _aes?.Encrypt(_nonce, default, default, tag);
        _chaCha?.Encrypt(_nonce, default, default, tag);
    }

    /// <summary>Writes the encrypted text and its tag behind it.</summary>
    public void Encrypt(int number, bool isLast, ReadOnlySpan<byte> text, Span<byte> fragment)
    {
        MoveTo(number, isLast);
        _aes?.Encrypt(_nonce, text, fragment[..text.Length], fragment[text.Length..], _associated);
        _chaCha?.Encrypt(_nonce, text, fragment[..text.Length], fragment[text.Length..], _associated);
    }

    /// <returns>False when it is not the fragment that was encrypted, or not at this place.</returns>
    public bool TryDecrypt(int number, bool isLast, ReadOnlySpan<byte> fragment, Span<byte> text)
    {
        MoveTo(number, isLast);
        try
        {
            _aes?.Decrypt(_nonce, fragment[..text.Length], fragment[text.Length..], text, _associated);
            _chaCha?.Decrypt(_nonce, fragment[..text.Length], fragment[text.Length..], text, _associated);
            return true;
        }
        catch (AuthenticationTagMismatchException)
        {
            return false;
        }
    }

    public void Dispose()
    {
        _aes?.Dispose();
        _chaCha?.Dispose();
    }

    private void MoveTo(int number, bool isLast)
    {
        BinaryPrimitives.WriteInt32LittleEndian(_nonce.AsSpan(NonceSize), number);
        _associated[0] = isLast ? (byte)0x80 : (byte)0;
    }
}
