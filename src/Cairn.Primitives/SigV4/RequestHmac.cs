using System.Security.Cryptography;

namespace Cairn.Primitives.SigV4;

/// <summary>Computes HMAC-SHA256, and keeps the context of the key that the thread used last.</summary>
/// <remarks>
/// Purpose: OpenSSL 3 takes longer to set up a key than to sign a request, and a signing key serves for a whole day.
/// Concurrency: any thread.
/// </remarks>
internal static class RequestHmac
{
    [ThreadStatic]
    private static KeyedContext? _last;

    public static void Write(ReadOnlySpan<byte> key, ReadOnlySpan<byte> text, Span<byte> destination)
    {
        // If a call below throws, the context may hold a part of this text, so it must not be used again.
        KeyedContext? context = _last;
        _last = null;
        if (context is null || !CryptographicOperations.FixedTimeEquals(context.Key, key))
        {
            context?.Hmac.Dispose();
            context = new KeyedContext(key.ToArray(), IncrementalHash.CreateHMAC(HashAlgorithmName.SHA256, key));
        }

        context.Hmac.AppendData(text);
        context.Hmac.GetHashAndReset(destination);
        _last = context;
    }

    private sealed record KeyedContext(byte[] Key, IncrementalHash Hmac);
}
