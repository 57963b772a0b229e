using System.Text;
using System.Text.RegularExpressions;
using System.Text.Unicode;

namespace Cairn.Import.Text;

/// <summary>A text file whose encoding is known, and whose bytes are all valid in it.</summary>
internal sealed partial class TextFile
{
    private const int BufferBytes = 64 << 10;

    // Readers are opened often, so their buffers must stay off the large object heap.
    private const int ReaderBytes = 8 << 10;
    private const int MaxCharacterBytes = 4;
    private const int Western = 1252;

    private readonly Stream _file;
    private readonly Encoding _encoding;
    private readonly int _start;

    private TextFile(Stream file, Encoding encoding, int start) => (_file, _encoding, _start) =
        (file, Encoding.GetEncoding(encoding.CodePage, EncoderFallback.ExceptionFallback, new DecoderReplacementFallback("\uFFFF")), start);

    /// <summary>Goes by the byte order mark, then by what the user said, then UTF-8, then Windows-1252 if the text looks Western.</summary>
    public static TextFile Open(Stream file, Encoding? given, List<string> notes)
    {
        Encoding.RegisterProvider(CodePagesEncodingProvider.Instance);
        byte[] head = new byte[Math.Min(file.Length, 64)];
        file.ReadExactly(head);
        Encoding? marked = new[] { Encoding.UTF32, Encoding.UTF8, Encoding.Unicode, Encoding.BigEndianUnicode }
            .FirstOrDefault(encoding => head.AsSpan().StartsWith(encoding.Preamble));
        Encoding? known = marked ?? given ?? head switch
        {
            [not 0, 0, not 0, 0, ..] => Encoding.Unicode,
            [0, not 0, 0, not 0, ..] => Encoding.BigEndianUnicode,
            _ => null,
        };
        TextFile text = new(file, known ?? Encoding.UTF8, marked?.Preamble.Length ?? 0);
        if (text.IsCleanUtf8(isCut: false) || text.FindLine(Undecodable()) is not { } line)
        {
            return text;
        }

        TextFile western = new(file, Encoding.GetEncoding(Western), 0);
        if (known is not null || text.FindLine(Decoded()) is not null || western.FindLine(NotWestern()) is not null)
        {
            throw Problem.At(
                line,
                $"this is not valid {(known ?? Encoding.UTF8).WebName} text, or it contains a NUL character. "
                + "Save the file as UTF-8, or set the option encoding.");
        }

        notes.Add($"Line {line} is not UTF-8, so the file was read as Windows-1252. If that is wrong, set the option encoding.");
        return western;
    }

    /// <summary>The start of a longer file, which may end within a character. Null unless it is UTF-8.</summary>
    public static TextFile? FindUtf8(Stream start, Encoding? given)
    {
        Span<byte> mark = stackalloc byte[Encoding.UTF8.Preamble.Length];
        start.Position = 0;
        start.ReadExactly(mark);
        TextFile text = mark.SequenceEqual(Encoding.UTF8.Preamble)
            ? new(start, Encoding.UTF8, mark.Length)
            : new(start, given ?? Encoding.UTF8, 0);
        return text.IsCleanUtf8(isCut: true) ? text : null;
    }

    public StreamReader OpenReader()
    {
        _file.Position = _start;
        return new StreamReader(_file, _encoding, detectEncodingFromByteOrderMarks: false, ReaderBytes, leaveOpen: true);
    }

    public Stream OpenUtf8()
    {
        _file.Position = _start;
        return _encoding.CodePage == Encoding.UTF8.CodePage
            ? _file
            : Encoding.CreateTranscodingStream(_file, _encoding, Encoding.UTF8, true);
    }

    [GeneratedRegex("[\uFFFF\0]")]
    private static partial Regex Undecodable();

    /// <summary>A letter that UTF-8 decodes beside bytes that it does not: the file has parts in two encodings.</summary>
    [GeneratedRegex("[\u0080-\uFFFE]")]
    private static partial Regex Decoded();

    /// <summary>What other code pages give when they are read as this one: rare signs, signs within words, long runs of accents.</summary>
    [GeneratedRegex(@"[\0\x80-\x9F\uFFFFŸƒ†‡ˆ‰˜‚‹›¤¦¨¬¯¶¸]|[À-ÿ]{4}|[a-z][À-ÖØ-ÞŠŽŒ]|[A-Za-z][„“”€£¥¢§©±²³¹¼½¾¿¡«»][a-z]")]
    private static partial Regex NotWestern();

    /// <summary>Looks at the bytes for what Undecodable finds in the text. This is several times as fast as decoding them.</summary>
    private bool IsCleanUtf8(bool isCut)
    {
        _file.Position = _start;
        byte[] buffer = new byte[BufferBytes];
        for (int kept = 0; _encoding.CodePage == Encoding.UTF8.CodePage;)
        {
            int count = kept + _file.ReadAtLeast(buffer.AsSpan(kept), buffer.Length - kept, throwOnEndOfStream: false);
            // The last character of a full buffer may be cut, so it goes with the next.
            int end = count < buffer.Length && !isCut
                ? count
                : Math.Max(0, buffer.AsSpan(0, count).LastIndexOfAnyExceptInRange((byte)0x80, (byte)0xBF));
            ReadOnlySpan<byte> block = buffer.AsSpan(0, Math.Max(end, count - MaxCharacterBytes));
            if (block.ContainsAnyExceptInRange((byte)1, (byte)0x7F)
                && (!Utf8.IsValid(block) || block.Contains((byte)0) || block.IndexOf("\uFFFF"u8) >= 0))
            {
                return false;
            }

            if (count < buffer.Length)
            {
                return true;
            }

            kept = count - block.Length;
            buffer.AsSpan(block.Length).CopyTo(buffer);
        }

        return false;
    }

    private long? FindLine(Regex pattern)
    {
        using StreamReader reader = OpenReader();
        char[] buffer = new char[BufferBytes];
        for (long line = 1, count; (count = reader.ReadBlock(buffer)) > 0;)
        {
            ReadOnlySpan<char> block = buffer.AsSpan(0, (int)count);
            foreach (ValueMatch match in pattern.EnumerateMatches(block))
            {
                return line + block[..match.Index].Count('\n');
            }

            line += block.Count('\n');
        }

        return null;
    }
}
