using Cairn.Primitives.Memory;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Primitives;

namespace Cairn.Http.Calls;

/// <summary>A request's headers, to be found by a name that is part of a longer text.</summary>
/// <remarks>
/// Looking each signed header up in the dictionary would need a string for each of their names. The list remembers which
/// ones were signed: what is left is not covered, and what comes again would let a short list of names ask for a text of
/// any length.
/// </remarks>
public readonly struct HeaderList : IDisposable
{
    private readonly PooledBuffer<(string Name, StringValues Values, bool IsSigned)> _headers;
    private readonly int _count;

    public HeaderList(IHeaderDictionary headers)
    {
        _headers = BufferPool.Rent<(string, StringValues, bool)>(headers.Count);
        foreach (KeyValuePair<string, StringValues> header in headers)
        {
            _headers.Span[_count++] = (header.Key, header.Value, false);
        }
    }

    public ReadOnlySpan<(string Name, StringValues Values, bool IsSigned)> Headers => _headers.Span[.._count];

    /// <summary>Marks a header as signed and gives its values; none when it is absent.</summary>
    /// <returns>False when it was signed before.</returns>
    public bool TrySign(ReadOnlySpan<char> name, out StringValues values)
    {
        values = StringValues.Empty;
        foreach (ref (string Name, StringValues Values, bool IsSigned) header in _headers.Span[.._count])
        {
            if (name.Equals(header.Name, StringComparison.OrdinalIgnoreCase))
            {
                bool isFirst = !header.IsSigned;
                header.IsSigned = true;
                values = header.Values;
                return isFirst;
            }
        }

        return true;
    }

    /// <summary>Forgets what was signed, for another attempt.</summary>
    public void Reset()
    {
        foreach (ref (string Name, StringValues Values, bool IsSigned) header in _headers.Span[.._count])
        {
            header.IsSigned = false;
        }
    }

    public void Dispose() => _headers.Dispose();
}
