using System.Security.Cryptography;
using System.Text;
using Cairn.Primitives;
using Cairn.Tables.Storage;

namespace Cairn.Tables.Queries;

/// <summary>Names and encrypts the stored pieces of one result, so that the bucket reveals only sizes.</summary>
/// <remarks>
/// Format: a nonce, the piece encrypted with AES-256-GCM, and the tag. Each piece has a key of its own.
/// Invariant: the secret is never stored, and cannot be computed from the names of the objects.
/// </remarks>
internal sealed class ResultSeal(byte[] secret)
{
    public const int SecretBytes = 32;

    private const int NonceBytes = 12;
    private const int TagBytes = 16;

    public string KeyOf(int number) => $"{StoreKeys.Results}{Convert.ToHexStringLower(Derive("name"))}/{number}";

    public byte[] Seal(int number, ResultPiece piece, IEntropy entropy)
    {
        byte[] content = piece.Encode();
        byte[] box = new byte[NonceBytes + content.Length + TagBytes];
        entropy.Fill(box.AsSpan(..NonceBytes));
        using AesGcm cipher = new(Derive($"piece {number}"), TagBytes);
        cipher.Encrypt(box.AsSpan(..NonceBytes), content, box.AsSpan(NonceBytes..^TagBytes), box.AsSpan(^TagBytes..));
        return box;
    }

    /// <returns>Null if the piece is missing or has been altered.</returns>
    public async Task<ResultPiece?> ReadAsync(int number, ITableStore store, CancellationToken cancellationToken)
    {
        StoredObject? stored = await store.ReadAsync(KeyOf(number), cancellationToken);
        if (stored?.Content is not { Length: >= NonceBytes + TagBytes } box)
        {
            return null;
        }

        byte[] content = new byte[box.Length - NonceBytes - TagBytes];
        using AesGcm cipher = new(Derive($"piece {number}"), TagBytes);
        try
        {
            cipher.Decrypt(
                box.AsSpan(..NonceBytes), box.AsSpan(NonceBytes..^TagBytes), box.AsSpan(^TagBytes..), content);
        }
        catch (AuthenticationTagMismatchException)
        {
            return null;
        }

        return ResultPiece.Decode(content);
    }

    private byte[] Derive(string purpose) => HMACSHA256.HashData(secret, Encoding.UTF8.GetBytes(purpose));
}
