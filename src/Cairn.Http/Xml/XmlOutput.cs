using System.Buffers;
using System.Buffers.Text;
using System.Globalization;
using System.Text;
using Cairn.Http.Calls;
using Cairn.Primitives.Memory;
using Cairn.Security;
using Microsoft.AspNetCore.Http;

namespace Cairn.Http.Xml;

/// <summary>An XML document under construction, in UTF-8 and in one pooled buffer.</summary>
/// <remarks>
/// Purpose: a listing is a thousand small elements; the framework's writer would cost more than reading the listing.
/// Invariants: any XML 1.0 parser can read it, whatever the text; text is always escaped. Names are the caller's and are
/// not.
/// Concurrency: one caller. Dispose it.
/// </remarks>
public sealed class XmlOutput : IDisposable
{
    /// <summary>Stands for what XML 1.0 cannot hold.</summary>
    public const char Replacement = '\uFFFD';

    private const int FirstSize = 4096;

    // Everything else stands as it is. A raw carriage return would come back from a parser as a line feed.
    private static readonly SearchValues<byte> Special = SearchValues.Create(
        [.. Enumerable.Range(0, 32).Select(value => (byte)value), (byte)'&', (byte)'<', (byte)'>', (byte)'"', 0xEF]);

    private PooledBuffer<byte> _buffer = BufferPool.Rent(FirstSize);
    private int _length;

    public XmlOutput(bool hasDeclaration = true)
    {
        if (hasDeclaration)
        {
            Raw(Declaration.Span);
        }
    }

    /// <summary>What every document begins with.</summary>
    public static ReadOnlyMemory<byte> Declaration { get; } =
        "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n"u8.ToArray();

    public ReadOnlyMemory<byte> Bytes => _buffer.Memory[.._length];

    /// <summary>What a client reads where a text was written.</summary>
    public static string ToReadable(string text) => string.Create(text.Length, text, static (readable, text) =>
    {
        for (int index = 0; index < readable.Length; index++)
        {
            readable[index] = IsReadable(text[index]) ? text[index] : Replacement;
        }
    });

    /// <summary>Whether XML 1.0 can hold a character; surrogates are taken for halves of one that it can.</summary>
    public static bool IsReadable(char c) => c is >= ' ' and < '\uFFFE' or '\t' or '\n' or '\r';

    /// <summary>Opens a result's root element, in S3's namespace.</summary>
    public void OpenResult(ReadOnlySpan<byte> name)
    {
        Raw("<"u8);
        Raw(name);
        Raw(" xmlns=\"http://s3.amazonaws.com/doc/2006-03-01/\">"u8);
    }

    public void Open(ReadOnlySpan<byte> name)
    {
        Raw("<"u8);
        Raw(name);
        Raw(">"u8);
    }

    /// <summary>Writes elements of a client's document again, after their names were checked.</summary>
    public void Elements(IReadOnlyList<XmlElement> elements)
    {
        foreach (XmlElement element in elements)
        {
            byte[] name = Encoding.ASCII.GetBytes(element.Name);
            Open(name);
            Text(element.Children.Count == 0 ? element.Text : "");
            Elements(element.Children);
            Close(name);
        }
    }

    public void Close(ReadOnlySpan<byte> name)
    {
        Raw("</"u8);
        Raw(name);
        Raw(">"u8);
    }

    public void Element(ReadOnlySpan<byte> name, ReadOnlySpan<char> text)
    {
        Open(name);
        Text(text);
        Close(name);
    }

    /// <summary>An element whose name is only known at run time.</summary>
    public void Element(string name, string text) => Element(Encoding.ASCII.GetBytes(name), text);

    /// <summary>Nothing when there is no text.</summary>
    public void ElementIfAny(ReadOnlySpan<byte> name, string? text)
    {
        if (text is not null)
        {
            Element(name, text);
        }
    }

    public void Element(ReadOnlySpan<byte> name, long number)
    {
        Open(name);
        Utf8Formatter.TryFormat(number, Reserve(20), out int written);
        _length += written;
        Close(name);
    }

    public void Element(ReadOnlySpan<byte> name, bool value)
    {
        Open(name);
        Raw(value ? "true"u8 : "false"u8);
        Close(name);
    }

    /// <summary>A date as S3's documents have it: to the second, written to the millisecond.</summary>
    public void Element(ReadOnlySpan<byte> name, DateTimeOffset time) =>
        Date(name, time, "yyyy-MM-dd'T'HH:mm:ss'.000Z'");

    /// <summary>A date that keeps its milliseconds.</summary>
    public void PreciseDate(ReadOnlySpan<byte> name, DateTimeOffset time) =>
        Date(name, time, "yyyy-MM-dd'T'HH:mm:ss.fff'Z'");

    /// <summary>An ETag, in its quotes.</summary>
    public void ETag(ReadOnlySpan<char> etag)
    {
        Raw("<ETag>&quot;"u8);
        Text(etag);
        Raw("&quot;</ETag>"u8);
    }

    /// <summary>A grantee of an access control list, which is the one element with a type attribute.</summary>
    public void OpenGrantee(bool isGroup)
    {
        Raw("<Grantee xmlns:xsi=\"http://www.w3.org/2001/XMLSchema-instance\" xsi:type=\""u8);
        Raw(isGroup ? "Group\">"u8 : "CanonicalUser\">"u8);
    }

    /// <summary>An account that owns something.</summary>
    public void Owner(ReadOnlySpan<byte> element, Account account)
    {
        Open(element);
        Element("ID"u8, account.CanonicalId);
        Element("DisplayName"u8, S3Owner.GetDisplayName(account));
        Close(element);
    }

    /// <summary>Sends the document and ends the answer.</summary>
    public async Task RespondAsync(ApiCall call, int status = StatusCodes.Status200OK)
    {
        HttpResponse response = call.Response;
        response.StatusCode = status;
        response.ContentType = "application/xml";
        response.ContentLength = _length;
        await response.BodyWriter.WriteAsync(Bytes, call.Cancellation);
    }

    public void Dispose() => _buffer.Dispose();

    public void Text(ReadOnlySpan<char> text)
    {
        // Encoded in place first, and moved only when something in it needs escaping.
        Span<byte> room = Reserve(Encoding.UTF8.GetMaxByteCount(text.Length));
        int size = Encoding.UTF8.GetBytes(text, room);
        int special = room[..size].IndexOfAny(Special);
        if (special < 0)
        {
            _length += size;
            return;
        }

        using PooledBuffer<byte> copy = BufferPool.Rent(size);
        room[..size].CopyTo(copy.Span);
        Escape(copy.Span[..size]);
    }

    private void Escape(ReadOnlySpan<byte> text)
    {
        while (true)
        {
            int special = text.IndexOfAny(Special);
            if (special < 0)
            {
                Raw(text);
                return;
            }

            Raw(text[..special]);
            text = text[special..];
            text = text[EscapeFirst(text)..];
        }
    }

    // XML 1.0 has no way to write most control characters, nor U+FFFE and U+FFFF. AWS sends references to them, at which
    // parsers give up: the client takes an answer for a failure, or cannot list the bucket. With the replacement it can,
    // and encoding-type=url shows such a key as it is.
    private int EscapeFirst(ReadOnlySpan<byte> text)
    {
        switch (text[0])
        {
            case (byte)'&':
                Raw("&amp;"u8);
                return 1;
            case (byte)'<':
                Raw("&lt;"u8);
                return 1;
            case (byte)'>':
                Raw("&gt;"u8);
                return 1;
            case (byte)'"':
                Raw("&quot;"u8);
                return 1;
            case 0xEF when text.StartsWith("\uFFFE"u8) || text.StartsWith("\uFFFF"u8):
                Raw("\uFFFD"u8);
                return 3;
            case 0xEF:
                Raw(text[..1]);
                return 1;
            case (byte)'\t' or (byte)'\n':
                Raw(text[..1]);
                return 1;
            case (byte)'\r':
                Raw("&#xd;"u8);
                return 1;
            default:
                Raw("\uFFFD"u8);
                return 1;
        }
    }

    private void Raw(ReadOnlySpan<byte> bytes)
    {
        bytes.CopyTo(Reserve(bytes.Length));
        _length += bytes.Length;
    }

    private Span<byte> Reserve(int size)
    {
        if (_buffer.Length - _length < size)
        {
            PooledBuffer<byte> larger = BufferPool.Rent(Math.Max(_length * 2, _length + size));
            _buffer.Span[.._length].CopyTo(larger.Span);
            _buffer.Dispose();
            _buffer = larger;
        }

        return _buffer.Span[_length..];
    }

    private void Date(ReadOnlySpan<byte> name, DateTimeOffset time, string format)
    {
        Open(name);
        time.UtcDateTime.TryFormat(Reserve(32), out int written, format, CultureInfo.InvariantCulture);
        _length += written;
        Close(name);
    }
}
