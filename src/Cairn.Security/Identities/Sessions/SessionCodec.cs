using System.Buffers.Text;
using System.IO.Compression;
using System.Security.Cryptography;
using System.Text.Json;
using Cairn.Primitives;
using Cairn.Security.Keys;

namespace Cairn.Security.Identities.Sessions;

/// <summary>Seals a session into its token, and opens it again on any node.</summary>
/// <remarks>
/// Purpose: no node stores sessions, so nothing grows with their number, and each node knows all of them.
/// Format: see docs/formats/identities.md. The key of a token is derived from the session key for its access key; a token that is
/// presented with another access key does not open.
/// </remarks>
internal static class SessionCodec
{
    /// <summary>
    /// Characters of a token. It travels in a header or a link, and proxies commonly refuse lines of more than 8 KiB.
    /// </summary>
    public const int MostTokenLength = 7_500;

    /// <summary>Earlier releases open no longer token.</summary>
    public const int EarlierTokenLength = 4_096;

    /// <summary>As many as AWS's have.</summary>
    private const int SecretLength = 40;

    private const byte Format = 1;
    private const string Kind = "session";

    /// <returns>Null when the token would be too long.</returns>
    public static string? Seal(SecretKey sessionKey, string accessKey, SessionRecord record, IEntropy entropy)
    {
        using var content = new MemoryStream();
        using (var packed = new DeflateStream(content, CompressionLevel.Optimal, leaveOpen: true))
        {
            JsonSerializer.Serialize(packed, record, SessionRecordJson.Default.SessionRecord);
        }

        byte[] box = KeyOf(sessionKey, accessKey).Seal(Kind, accessKey, content.ToArray(), entropy);
        string token = Base64Url.EncodeToString([Format, .. box]);
        return token.Length <= MostTokenLength ? token : null;
    }

    /// <returns>Null for what no node of this store sealed for this access key.</returns>
    public static SessionRecord? TryOpen(SecretKey sessionKey, string accessKey, string token)
    {
        if (token.Length is 0 or > MostTokenLength || !Base64Url.IsValid(token))
        {
            return null;
        }

        byte[] bytes = Base64Url.DecodeFromChars(token);
        if (bytes[0] != Format || KeyOf(sessionKey, accessKey).TryOpen(Kind, accessKey, bytes.AsSpan(1)) is not { } content)
        {
            return null;
        }

        using var packed = new DeflateStream(new MemoryStream(content), CompressionMode.Decompress);
        return JsonSerializer.Deserialize(packed, SessionRecordJson.Default.SessionRecord);
    }

    /// <summary>The secret key of a session; it need not travel in the token.</summary>
    public static string DeriveSecret(SecretKey sessionKey, string token) =>
        Convert.ToBase64String(sessionKey.Derive("session-secret", token))[..SecretLength];

    /// <summary>Says nothing of the parent's secret key but whether it is still the same.</summary>
    public static byte[] ProveParent(SecretKey sessionKey, string accessKey, string parentSecret) =>
        HMACSHA256.HashData(sessionKey.Derive("session-parent", accessKey), System.Text.Encoding.UTF8.GetBytes(parentSecret));

    /// <summary>A key of its own for each session: random nonces cannot meet, however many sessions there are.</summary>
    private static SecretKey KeyOf(SecretKey sessionKey, string accessKey) => new(sessionKey.Derive(Kind, accessKey));
}
