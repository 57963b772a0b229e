using System.Text;
using Cairn.Primitives.Codecs;
using Cairn.Primitives.Memory;

namespace Cairn.Http.Targets;

/// <summary>Text out of percent-encoded UTF-8.</summary>
public static class UriText
{
    private const int OnStack = 1024;

    /// <summary>Decodes once.</summary>
    /// <returns>False for broken percent sequences and for bytes that are not UTF-8.</returns>
    public static bool TryDecode(ReadOnlySpan<char> raw, bool plusIsSpace, out string text)
    {
        int most = raw.Length * PercentEncoding.MaxExpansion;
        using PooledBuffer<byte>? rented = most > OnStack ? BufferPool.Rent(most) : null;
        Span<byte> bytes = rented is null ? stackalloc byte[OnStack] : rented.Span;
        text = "";
        if (!PercentEncoding.TryDecode(raw, plusIsSpace, bytes, out int written) || !System.Text.Unicode.Utf8.IsValid(bytes[..written]))
        {
            return false;
        }

        text = Encoding.UTF8.GetString(bytes[..written]);
        return true;
    }
}
