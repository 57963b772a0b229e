using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text.Json;

namespace Cairn.MinioCiphers;

/// <summary>The master key of MinIO's built-in KMS, from <c>MINIO_KMS_SECRET_KEY</c>.</summary>
/// <remarks>Failure: the methods return null if the key is wrong or their input is damaged. The ciphers cannot distinguish these.</remarks>
public sealed class KmsKey
{
    private const int IvAt = Aead.KeySize + Aead.TagSize;
    private const int IvSize = 16;
    private const int NonceAt = IvAt + IvSize;
    private const int WrappedSize = NonceAt + Aead.NonceSize;
    private const int FileHeaderAt = 1 + sizeof(int);
    private const string ChaCha = "ChaCha20Poly1305";

    private readonly byte[] _key;

    private KmsKey(byte[] key) => _key = key;

    /// <summary>Parses <c>NAME:KEY</c>. The name is ignored, because decryption shows whether the key is the right one.</summary>
    public static KmsKey? TryParse(string text)
    {
        byte[] key = new byte[Aead.KeySize];
        return text.Split(':') is [_, var base64] && Convert.TryFromBase64String(base64, key, out int size) && size == key.Length
            ? new KmsKey(key)
            : null;
    }

    /// <summary>Decrypts a data key, which is binary in current releases of MinIO and JSON in older ones.</summary>
    public byte[]? Unwrap(byte[] wrapped, IEnumerable<KeyValuePair<string, string>> context)
    {
        byte[] associated = KmsContext.Encode(context);
        return wrapped.Length == WrappedSize ? Unwrap(wrapped, associated, isChaCha: false) : ReadJson(wrapped, json => Unwrap(
            [.. GetBytes(json, "bytes"), .. GetBytes(json, "iv"), .. GetBytes(json, "nonce")],
            associated,
            json.GetProperty("aead").ValueEquals(ChaCha)));
    }

    /// <summary>Decrypts a configuration file: the byte 1, the length of a JSON header, that header, and fragments.</summary>
    public byte[]? DecryptFile(byte[] file, IEnumerable<KeyValuePair<string, string>> context)
    {
        int size = file.Length > FileHeaderAt && file[0] == 1 ? BinaryPrimitives.ReadInt32LittleEndian(file.AsSpan(1)) : -1;
        return size < 0 || size > file.Length - FileHeaderAt ? null : ReadJson(file.AsMemory(FileHeaderAt, size), header =>
        {
            byte[] nonce = GetBytes(header, "nonce");
            if (nonce.Length != FragmentCipher.NonceSize || Unwrap(GetBytes(header, "kmskey"), context) is not { } key)
            {
                return null;
            }

            using FragmentCipher cipher = new(key, nonce, isChaCha: !header.GetProperty("algorithm").ValueEquals("AES-256-GCM"));
            return cipher.Decrypt(file.AsSpan(FileHeaderAt + size));
        });
    }

    private byte[]? Unwrap(ReadOnlySpan<byte> wrapped, byte[] associated, bool isChaCha)
    {
        if (wrapped.Length != WrappedSize)
        {
            return null;
        }

        ReadOnlySpan<byte> iv = wrapped[IvAt..NonceAt];
        using Aead aead = new(isChaCha ? HChaCha20.Derive(_key, iv) : HMACSHA256.HashData(_key, iv), isChaCha);
        byte[] key = new byte[Aead.KeySize];
        return aead.TryDecrypt(wrapped[NonceAt..], wrapped[..IvAt], key, associated) ? key : null;
    }

    private static byte[] GetBytes(JsonElement json, string name) => json.GetProperty(name).GetBytesFromBase64();

    private static byte[]? ReadJson(ReadOnlyMemory<byte> json, Func<JsonElement, byte[]?> read)
    {
        try
        {
            using JsonDocument document = JsonDocument.Parse(json);
            return read(document.RootElement);
        }
        catch (Exception error) when (error is JsonException or KeyNotFoundException or InvalidOperationException or FormatException)
        {
            return null;
        }
    }
}
