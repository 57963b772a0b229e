using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;

namespace Cairn.Backup.Format;

/// <summary>The secret of a backup. It seals each block for the one place where the block is written.</summary>
/// <remarks>Invariant: a random salt gives each block a key of its own, so the nonce is constant. See docs/formats/backup.md.</remarks>
public sealed class BackupKey(byte[] secret)
{
    public const int SecretBytes = 32;
    public const int OverheadBytes = SaltBytes + TagBytes;

    private const int SaltBytes = 16;
    private const int TagBytes = 16;

    private static readonly byte[] Nonce = new byte[12];

    /// <summary>Tells a wrong key from damage.</summary>
    public byte[] Id => Derive("id", [])[..8];

    /// <summary>Parses a key in Base64. Returns null if the text is not such a key.</summary>
    public static BackupKey? TryParse(string? text)
    {
        byte[] bytes = new byte[SecretBytes];
        return Convert.TryFromBase64String(text ?? "", bytes, out int length) && length == SecretBytes ? new BackupKey(bytes) : null;
    }

    /// <summary>A short name for a text, which differs between keys.</summary>
    public string Name(string text) => Convert.ToHexStringLower(Derive("name", Encoding.UTF8.GetBytes(text))[..6]);

    /// <summary>Fills the block, which is <see cref="OverheadBytes"/> longer than the content.</summary>
    public void Seal(string file, long offset, ReadOnlySpan<byte> content, Span<byte> block)
    {
        RandomNumberGenerator.Fill(block[..SaltBytes]);
        using AesGcm cipher = CreateCipher(file, offset, block[..SaltBytes]);
        cipher.Encrypt(Nonce, content, block[SaltBytes..^TagBytes], block[^TagBytes..]);
    }

    /// <returns>Null unless this key has sealed exactly these bytes for this place.</returns>
    public byte[]? TryOpen(string file, long offset, ReadOnlySpan<byte> block)
    {
        if (block.Length < OverheadBytes)
        {
            return null;
        }

        try
        {
            byte[] content = new byte[block.Length - OverheadBytes];
            using AesGcm cipher = CreateCipher(file, offset, block[..SaltBytes]);
            cipher.Decrypt(Nonce, block[SaltBytes..^TagBytes], block[^TagBytes..], content);
            return content;
        }
        catch (AuthenticationTagMismatchException)
        {
            return null;
        }
    }

    private AesGcm CreateCipher(string file, long offset, ReadOnlySpan<byte> salt)
    {
        Span<byte> position = stackalloc byte[sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(position, offset);
        return new AesGcm(Derive("block", [.. salt, .. position, .. Encoding.UTF8.GetBytes(file)]), TagBytes);
    }

    private byte[] Derive(string purpose, ReadOnlySpan<byte> input) =>
        HMACSHA256.HashData(secret, (byte[])[.. Encoding.UTF8.GetBytes($"cairn backup {purpose}\0"), .. input]);
}
