using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Cairn.MinioCiphers;
using Cairn.MinioDrives.Formats;

namespace Cairn.MinioDrives.Objects;

/// <summary>The key of one encrypted version. The master key unwraps a data key, and the data key unseals this key.</summary>
internal sealed class ObjectKey(byte[] key, bool isKms, bool isMultipart)
{
    private const string Prefix = "server-side-encryption-";
    private const string SealAlgorithm = "DAREv2-HMAC-SHA256";
    private const int KeySize = 32;
    private const int ETagLength = 32;

    /// <summary>The value of the header x-amz-server-side-encryption.</summary>
    public string Algorithm => isKms ? "aws:kms" : "AES256";

    /// <summary>Returns null if the version is not encrypted, and throws if it cannot be decrypted.</summary>
    public static ObjectKey? Unseal(VersionEntry entry, string bucket, string name, KmsKey? masterKey)
    {
        bool isKms = entry.Internal.ContainsKey(Prefix + "kms-sealed-key");
        if (!isKms && !entry.Internal.ContainsKey(Prefix + "s3-sealed-key"))
        {
            RefuseOtherEncryption(entry);
            return null;
        }

        byte[] Decode(string field) => Convert.FromBase64String(entry.GetInternal(Prefix + field));

        string path = $"{bucket}/{name.TrimEnd('/')}";
        Dictionary<string, string> context = isKms ? ParseContext(Decode("context")) : [];
        context.TryAdd(bucket, path);
        byte[] dataKey = masterKey?.Unwrap(Decode("s3-kms-sealed-key"), context) ?? throw new InvalidDataException(
            $"The object is encrypted with the KMS key \"{entry.GetInternal(Prefix + "s3-kms-key-id")}\", but MINIO_KMS_SECRET_KEY "
            + (masterKey is null ? "is not set" : "does not decrypt it")
            + ". Set it to the value that MinIO used. If MinIO used an external KMS, MINIO_KMS_MASTER_KEY or "
            + "MINIO_SSE_MASTER_KEY, migrate from a running MinIO.");
        byte[] label = [.. Decode("iv"), .. Encoding.UTF8.GetBytes((isKms ? "SSE-KMS" : "SSE-S3") + SealAlgorithm + path)];
        byte[] key = Dare.Decrypt(Decode(isKms ? "kms-sealed-key" : "s3-sealed-key"), HMACSHA256.HashData(dataKey, label));
        bool isMultipart = entry.Internal.ContainsKey("encrypted-multipart") && entry.GetHeader("etag").Length != ETagLength;
        return key.Length == KeySize ? new ObjectKey(key, isKms, isMultipart) : throw new FormatException();
    }

    public byte[] DerivePartKey(int partNumber)
    {
        Span<byte> number = stackalloc byte[sizeof(int)];
        BinaryPrimitives.WriteInt32LittleEndian(number, partNumber);
        return isMultipart ? HMACSHA256.HashData(key, number) : key;
    }

    /// <summary>Returns the ETag that MinIO shows to clients. For SSE-KMS, that is the end of the sealed value.</summary>
    public string UnsealETag(string stored) => stored.Length <= ETagLength || stored.Contains('-') ? stored
        : isKms ? stored[^ETagLength..]
        : Convert.ToHexStringLower(Dare.Decrypt(Convert.FromHexString(stored), HMACSHA256.HashData(key, "SSE-etag"u8)));

    /// <summary>Returns nothing for a checksum that a copy inherited from an object with another key. MinIO ignores it too.</summary>
    public byte[] UnsealChecksum(byte[] stored)
    {
        try
        {
            return Dare.Decrypt(stored, HMACSHA256.HashData(key, "object-checksum"u8));
        }
        catch (InvalidDataException)
        {
            return [];
        }
    }

    private static Dictionary<string, string> ParseContext(byte[] json) => json.Length == 0
        ? []
        : JsonElement.Parse(json).EnumerateObject().ToDictionary(field => field.Name, field => field.Value.GetString() ?? "");

    /// <summary>Any other sign of encryption is refused, so that ciphertext is never copied as if it were the content.</summary>
    private static void RefuseOtherEncryption(VersionEntry entry)
    {
        if (entry.Internal.ContainsKey(Prefix + "sealed-key"))
        {
            throw new InvalidDataException(
                "The object is encrypted with a customer's key (SSE-C). Copy it from a running MinIO with a client that has the key.");
        }

        // An unencrypted copy of an object with SSE-KMS keeps the context.
        IEnumerable<string> headers = entry.Headers.Keys.Where(name => !name.StartsWith("x-amz-meta-", StringComparison.Ordinal));
        IEnumerable<string> names = headers.Concat(entry.Internal.Keys).Where(name => name != Prefix + "context");
        if (names.Any(name => name.Contains("encrypt", StringComparison.Ordinal)))
        {
            throw new InvalidDataException(
                "The object is encrypted in a format that Cairn cannot read, such as that of RustFS. Copy it from a running server.");
        }
    }
}
