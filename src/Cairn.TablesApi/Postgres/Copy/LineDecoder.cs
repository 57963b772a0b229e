using System.Text.Unicode;
using Cairn.Tables;

namespace Cairn.TablesApi.Postgres.Copy;

/// <summary>
/// The rules that the text format and CSV share: line endings, the encoding and the end-of-data marker.
/// </summary>
internal abstract class LineDecoder : CopyDecoder
{
    /// <summary>The first line decides how all lines end.</summary>
    private string? _ending;

    private long _nextLine = 1;
    private bool _hasEnded;

    public override int Read(Span<byte> input, bool isLast)
    {
        Line = _nextLine;
        HasRow = false;
        if (input.IsEmpty)
        {
            return 0;
        }

        if (_hasEnded)
        {
            // PostgreSQL ignores such data, which would lose rows without a word.
            throw CopyErrors.DataAfterEnd();
        }

        int end = FindEnd(input, isLast, out int innerBreaks);
        if (!isLast && (end == input.Length || input[end..] is [(byte)'\r']))
        {
            return 0;
        }

        int endingBytes = ReadEnding(input[end..]);
        Span<byte> line = input[..end];
        DemandUtf8(line);
        _nextLine += 1 + innerBreaks;
        _hasEnded = line is [(byte)'\\', (byte)'.'];
        HasRow = !_hasEnded;
        Row.Clear();
        if (HasRow)
        {
            Split(line);
        }

        return end + endingBytes;
    }

    protected static void DemandUtf8(ReadOnlySpan<byte> text)
    {
        if (!Utf8.IsValid(text))
        {
            throw TableException.Invalid(
                SqlCondition.InvalidCharacter, "The text is not valid UTF-8. Convert it to UTF-8.");
        }
    }

    /// <summary>
    /// Returns the offset of the line break that ends the row, or the length of the input if it has none.
    /// </summary>
    /// <param name="input">The data from the start of the row.</param>
    /// <param name="isLast">Whether the input reaches the end of the data.</param>
    /// <param name="innerBreaks">The number of line feeds that belong to values.</param>
    protected abstract int FindEnd(ReadOnlySpan<byte> input, bool isLast, out int innerBreaks);

    /// <summary>Adds the fields of a line to the row.</summary>
    protected abstract void Split(Span<byte> line);

    private int ReadEnding(ReadOnlySpan<byte> rest)
    {
        if (rest.IsEmpty)
        {
            return 0;
        }

        string ending = rest switch
        {
            [(byte)'\r', (byte)'\n', ..] => "\r\n",
            [(byte)'\r', ..] => "\r",
            _ => "\n",
        };
        _ending ??= ending;
        if (ending != _ending)
        {
            throw CopyErrors.BadFormat(
                "The line does not end like the first line. Escape or quote the line breaks inside values.");
        }

        return ending.Length;
    }
}
