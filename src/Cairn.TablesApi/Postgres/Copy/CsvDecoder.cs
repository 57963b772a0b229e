namespace Cairn.TablesApi.Postgres.Copy;

/// <summary>
/// Decodes CSV as PostgreSQL does: a quote can begin anywhere in a field, and a quoted field is never NULL.
/// </summary>
internal sealed class CsvDecoder(CopyOptions options) : LineDecoder
{
    private readonly byte _quote = options.Quote;
    private readonly byte _escape = options.Escape;

    protected override int FindEnd(ReadOnlySpan<byte> input, bool isLast, out int innerBreaks)
    {
        innerBreaks = 0;
        int next = 0;
        while (input[next..].IndexOfAny(_quote, (byte)'\n', (byte)'\r') is >= 0 and var found)
        {
            next += found;
            if (input[next] != _quote)
            {
                return next;
            }

            for (next++; next < input.Length && (IsEscape(input, next) || input[next] != _quote); next++)
            {
                innerBreaks += input[next] == '\n' ? 1 : 0;
                next += IsEscape(input, next) ? 1 : 0;
            }

            if (next == input.Length && isLast)
            {
                throw CopyErrors.BadFormat("A quoted field has no end. Add the closing quote.");
            }

            next = Math.Min(next + 1, input.Length);
        }

        return input.Length;
    }

    protected override void Split(Span<byte> line)
    {
        byte delimiter = options.Delimiter;
        for (int next = 0; next <= line.Length; next++)
        {
            int start = next, end = next;
            bool hasQuotes = false, isInQuotes = false;
            for (; next < line.Length && (isInQuotes || line[next] != delimiter); next++)
            {
                if (isInQuotes && IsEscape(line, next))
                {
                    line[end++] = line[++next];
                }
                else if (line[next] == _quote)
                {
                    hasQuotes = true;
                    isInQuotes = !isInQuotes;
                }
                else
                {
                    line[end++] = line[next];
                }
            }

            FieldKind nullKind = hasQuotes ? FieldKind.QuotedNull : FieldKind.Null;
            Row.Add(start, end - start, line[start..end].SequenceEqual(options.Null) ? nullKind : FieldKind.Value);
        }
    }

    private bool IsEscape(ReadOnlySpan<byte> text, int index) =>
        text[index] == _escape && index + 1 < text.Length && (text[index + 1] == _escape || text[index + 1] == _quote);
}
