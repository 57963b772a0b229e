using System.Security.Cryptography;

namespace Cairn.MinioCiphers;

/// <summary>AES-256-GCM or ChaCha20-Poly1305, with the tag after the ciphertext. MinIO chooses between them by processor.</summary>
internal sealed class Aead(byte[] key, bool isChaCha) : IDisposable
{
    public const int KeySize = 32;
    public const int NonceSize = 12;
    public const int TagSize = 16;

    private readonly AesGcm? _aes = isChaCha ? null : new AesGcm(key, TagSize);
    private readonly ChaCha20Poly1305? _chaCha = isChaCha ? new ChaCha20Poly1305(key) : null;

    public void Encrypt(ReadOnlySpan<byte> nonce, ReadOnlySpan<byte> text, Span<byte> encrypted, ReadOnlySpan<byte> associated)
    {
        _aes?.Encrypt(nonce, text, encrypted[..text.Length], encrypted[text.Length..], associated);
        _chaCha?.Encrypt(nonce, text, encrypted[..text.Length], encrypted[text.Length..], associated);
    }

    public bool TryDecrypt(ReadOnlySpan<byte> nonce, ReadOnlySpan<byte> encrypted, Span<byte> text, ReadOnlySpan<byte> associated)
    {
        try
        {
            _aes?.Decrypt(nonce, encrypted[..text.Length], encrypted[text.Length..], text, associated);
            _chaCha?.Decrypt(nonce, encrypted[..text.Length], encrypted[text.Length..], text, associated);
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
}
