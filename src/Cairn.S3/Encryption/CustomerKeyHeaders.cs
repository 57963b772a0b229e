using System.Buffers.Text;
using System.Security.Cryptography;
using Cairn.Http.Errors;
using Cairn.Objects.Encryption;
using Cairn.Primitives.Checksums;
using Cairn.S3.Requests;
using Cairn.S3.Settings;

namespace Cairn.S3.Encryption;

/// <summary>The three headers by which a client sends a key of its own.</summary>
/// <remarks>Invariants: the key goes into no error and no answer; of its MD5, answers repeat what the client sent.</remarks>
internal static class CustomerKeyHeaders
{
    public const string Key = "x-amz-server-side-encryption-customer-key";
    public const string KeyMd5 = "x-amz-server-side-encryption-customer-key-md5";
    public const string SourceAlgorithm = "x-amz-copy-source-server-side-encryption-customer-algorithm";

    private const string SourceKey = "x-amz-copy-source-server-side-encryption-customer-key";
    private const string SourceKeyMd5 = "x-amz-copy-source-server-side-encryption-customer-key-md5";
    private const string Requests = "Requests specifying Server Side Encryption with Customer provided keys must";

    public static readonly string[] All = [S3Headers.CustomerAlgorithm, Key, KeyMd5];

    /// <summary>Those for the source of a copy.</summary>
    public static readonly string[] OfSource = [SourceAlgorithm, SourceKey, SourceKeyMd5];

    /// <param name="call">The request.</param>
    /// <param name="key">Null: the client sends none.</param>
    public static S3Error? TryRead(S3Call call, out CustomerKey? key) => TryRead(call, All, out key);

    /// <summary>The same for the source of a copy.</summary>
    public static S3Error? TryReadSource(S3Call call, out CustomerKey? key) => TryRead(call, OfSource, out key);

    private static S3Error? TryRead(S3Call call, string[] names, out CustomerKey? key)
    {
        key = null;
        string? algorithm = call.Header(names[0]);
        string? text = call.Header(names[1]);
        string? md5 = call.Header(names[2]);
        if (algorithm is null && text is null && md5 is null)
        {
            return null;
        }

        return !call.Request.IsHttps && !call.Options.AcceptsPlainCustomerKeys
                ? S3Error.InvalidRequest.Because($"{Requests} be made over a secure connection.")
            : algorithm != ServerSideEncryption.Aes256 ? Refuse(names[0], $"{Requests} provide a valid encryption algorithm.")
            : string.IsNullOrEmpty(text) ? Refuse(names[1], $"{Requests} provide an appropriate secret key.")
            : string.IsNullOrEmpty(md5) ? Refuse(names[2], $"{Requests} provide the client calculated MD5 of the secret key.")
            : Parse(names, text, md5, out key);
    }

    private static S3Error? Parse(string[] names, string text, string md5, out CustomerKey? key)
    {
        key = null;
        Span<byte> bytes = stackalloc byte[CustomerKey.Size + 2];
        if (!Base64.IsValid(text, out int length)
            || length != CustomerKey.Size
            || !Convert.TryFromBase64String(text, bytes, out int written))
        {
            return Refuse(names[1], "The secret key was invalid for the specified algorithm.");
        }

        bytes = bytes[..written];
        Span<byte> digest = stackalloc byte[16];
        Md5.HashData(bytes, digest);
        if (md5 != Convert.ToBase64String(digest))
        {
            return Refuse(names[2], "The calculated MD5 hash of the key did not match the hash that was provided.");
        }

        key = new CustomerKey(bytes);
        CryptographicOperations.ZeroMemory(bytes);
        return null;
    }

    /// <summary>The error for a header about encryption that says something wrong.</summary>
    internal static S3Error Refuse(string header, string reason) =>
        S3Error.InvalidArgument.Because(reason).With("ArgumentName", header);
}
