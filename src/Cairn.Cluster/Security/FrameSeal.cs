using System.Buffers.Binary;
using System.Security.Cryptography;

namespace Cairn.Cluster.Security;

/// <summary>Encrypts and authenticates ("seals") the frames of one direction of one connection.</summary>
/// <remarks>
/// It uses AES-256-GCM. The nonce is the frame's sequence number, which is not sent. Decryption therefore fails if a
/// frame is replayed, dropped, reordered, or altered in any bit, including its header.
/// Rejected alternative: HMAC-SHA256 alone costs more here than encryption, and hides nothing
/// (docs/design/cluster-transport.md has the measurements).
/// Invariants: a key is used for one direction of one connection, so no nonce is used twice.
/// Concurrency: one caller at a time.
/// </remarks>
internal sealed class FrameSeal(ReadOnlySpan<byte> key) : IDisposable
{
    public const int TagSize = 16;
    public const int KeySize = 32;
    private const int NonceSize = 12;

    private readonly AesGcm _cipher = new(key, TagSize);
    private ulong _number;

    /// <param name="header">The header, which is authenticated with the payload but not encrypted.</param>
    /// <param name="payload">The bytes to encrypt.</param>
    /// <param name="target">Receives the encrypted payload and the tag, and must have space for both.</param>
    public void Seal(ReadOnlySpan<byte> header, ReadOnlySpan<byte> payload, Span<byte> target)
    {
        Span<byte> nonce = stackalloc byte[NonceSize];
        NextNonce(nonce);
        _cipher.Encrypt(nonce, payload, target[..payload.Length], target.Slice(payload.Length, TagSize), header);
    }

    /// <summary>Authenticates a frame without encrypting it. Its last bytes receive the tag.</summary>
    public void Sign(Span<byte> frameAndTag)
    {
        Span<byte> nonce = stackalloc byte[NonceSize];
        NextNonce(nonce);
        _cipher.Encrypt(nonce, plaintext: [], ciphertext: [], frameAndTag[^TagSize..], frameAndTag[..^TagSize]);
    }

    /// <returns>False if this is not the next frame from the other node, as <see cref="Sign"/> left it.</returns>
    public bool TryVerify(ReadOnlySpan<byte> frameAndTag) =>
        TryOpen(frameAndTag[..^TagSize], frameAndTag[^TagSize..], payload: []);

    /// <param name="header">The header as it was received.</param>
    /// <param name="sealedPayload">The encrypted payload, followed by the tag.</param>
    /// <param name="payload">
    /// Receives the decrypted payload. It may be the same memory as the encrypted payload.
    /// </param>
    /// <returns>False if this is not the authentic next frame from the other node.</returns>
    public bool TryOpen(ReadOnlySpan<byte> header, ReadOnlySpan<byte> sealedPayload, Span<byte> payload)
    {
        Span<byte> nonce = stackalloc byte[NonceSize];
        NextNonce(nonce);
        try
        {
            _cipher.Decrypt(nonce, sealedPayload[..^TagSize], sealedPayload[^TagSize..], payload, header);
            return true;
        }
        catch (AuthenticationTagMismatchException)
        {
            return false;
        }
    }

    public void Dispose() => _cipher.Dispose();

    private void NextNonce(Span<byte> nonce)
    {
        nonce.Clear();
        BinaryPrimitives.WriteUInt64BigEndian(nonce[4..], checked(_number++));
    }
}
