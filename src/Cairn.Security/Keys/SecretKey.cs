using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using Cairn.Primitives;

namespace Cairn.Security.Keys;

/// <summary>Encrypts small secrets with AES-256-GCM.</summary>
/// <remarks>
/// Format: nonce (12 bytes), ciphertext, tag (16 bytes). The kind and the name of the record are authenticated with it, so that
/// a secret that was copied to another record does not open there.
/// Invariants: nonces are random, which is safe for some 2^32 secrets under one key.
/// Concurrency: any thread.
/// </remarks>
/// <param name="key">32 bytes; owned by this object.</param>
public sealed class SecretKey(byte[] key)
{
    public const int SizeBytes = 32;

    private const int NonceBytes = 12;
    private const int TagBytes = 16;

    /// <summary>Encrypts a secret for one record.</summary>
    /// <param name="kind">What the record is, such as access-key.</param>
    /// <param name="name">Which one.</param>
    /// <param name="secret">Any bytes.</param>
    /// <param name="entropy">Draws the nonce.</param>
    public byte[] Seal(string kind, string name, ReadOnlySpan<byte> secret, IEntropy entropy)
    {
        ArgumentNullException.ThrowIfNull(entropy);
        byte[] box = new byte[NonceBytes + secret.Length + TagBytes];
        Span<byte> nonce = box.AsSpan(0, NonceBytes);
        entropy.Fill(nonce);
        using var cipher = new AesGcm(key, TagBytes);
        cipher.Encrypt(nonce, secret, box.AsSpan(NonceBytes, secret.Length), box.AsSpan(^TagBytes..), Describe(kind, name));
        return box;
    }

    /// <summary>Decrypts what was sealed for the same record.</summary>
    /// <returns>Null when it was sealed with another key or for another record, or is damaged.</returns>
    public byte[]? TryOpen(string kind, string name, ReadOnlySpan<byte> box)
    {
        if (box.Length < NonceBytes + TagBytes)
        {
            return null;
        }

        byte[] secret = new byte[box.Length - NonceBytes - TagBytes];
        using var cipher = new AesGcm(key, TagBytes);
        try
        {
            cipher.Decrypt(box[..NonceBytes], box[NonceBytes..^TagBytes], box[^TagBytes..], secret, Describe(kind, name));
            return secret;
        }
        catch (AuthenticationTagMismatchException)
        {
            // The only way in which the cipher says that the key or the record is another one.
            return null;
        }
    }

    /// <summary>Encrypts text for one record, and encodes the result as Base64.</summary>
    public string SealText(string kind, string name, string secret, IEntropy entropy) =>
        Convert.ToBase64String(Seal(kind, name, Encoding.UTF8.GetBytes(secret), entropy));

    /// <summary>Decrypts the result of SealText for the same record. Returns null for any other text.</summary>
    public string? TryOpenText(string kind, string name, string box) =>
        Base64.IsValid(box) && TryOpen(kind, name, Convert.FromBase64String(box)) is { } secret
            ? Encoding.UTF8.GetString(secret)
            : null;

    /// <summary>32 bytes that follow from this key for one record, and say nothing of it or of others.</summary>
    public byte[] Derive(string kind, string name) => HMACSHA256.HashData(key, Describe(kind, name));

    private static byte[] Describe(string kind, string name) => Encoding.UTF8.GetBytes($"cairn/1\0{kind}\0{name}");
}
