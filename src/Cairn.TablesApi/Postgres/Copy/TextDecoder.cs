namespace Cairn.TablesApi.Postgres.Copy;

/// <summary>Decodes the text format, in which a backslash escapes special characters.</summary>
internal sealed class TextDecoder(CopyOptions options) : LineDecoder
{
    private const byte Backslash = (byte)'\\';

    /// <summary>Replaces the escapes in place, and returns the new length.</summary>
    public static int Unescape(Span<byte> text)
    {
        int length = 0;
        for (int next = 0; next < text.Length;)
        {
            byte current = text[next++];
            if (current != Backslash)
            {
                text[length++] = current;
            }
            else if (next < text.Length)
            {
                text[length++] = ReadEscape(text, ref next);
            }
        }

        return length;
    }

    protected override int FindEnd(ReadOnlySpan<byte> input, bool isLast, out int innerBreaks)
    {
        innerBreaks = 0;
        for (int next = 0; next < input.Length; next += 2)
        {
            int found = input[next..].IndexOfAny(Backslash, (byte)'\n', (byte)'\r');
            if (found < 0)
            {
                break;
            }

            next += found;
            if (input[next] != Backslash)
            {
                return next;
            }

            if (input[next..] is [_, (byte)'.', ..]
                && input is not ([_, _] or [Backslash, (byte)'.', (byte)'\n' or (byte)'\r', ..]))
            {
                throw CopyErrors.BadFormat(
                    @"The end-of-data marker \. is not alone on its line. Double the backslash.");
            }

            innerBreaks += input[next..] is [_, (byte)'\n', ..] ? 1 : 0;
        }

        if (isLast && (input.Length - input.TrimEnd(Backslash).Length) % 2 == 1)
        {
            throw CopyErrors.BadFormat("The data ends in the middle of an escape. Double the backslash.");
        }

        return input.Length;
    }

    protected override void Split(Span<byte> line)
    {
        byte delimiter = options.Delimiter;
        for (int start = 0, end; start <= line.Length; start = end + 1)
        {
            bool hasEscapes = false;
            for (end = start; end < line.Length && line[end] != delimiter; end++)
            {
                if (line[end] == Backslash)
                {
                    hasEscapes = true;
                    end++;
                }
            }

            Span<byte> field = line[start..end];
            if (field.SequenceEqual(options.Null))
            {
                Row.Add(start, 0, FieldKind.Null);
                continue;
            }

            if (hasEscapes)
            {
                field = field[..Unescape(field)];
                DemandUtf8(field);
            }

            Row.Add(start, field.Length);
        }
    }

    private static byte ReadEscape(ReadOnlySpan<byte> text, ref int next)
    {
        if (DigitOf(text[next]) < 8)
        {
            return ReadNumber(text, ref next, radix: 8, maxDigits: 3);
        }

        byte letter = text[next++];
        return (char)letter switch
        {
            'x' when next < text.Length && DigitOf(text[next]) < 16 =>
                ReadNumber(text, ref next, radix: 16, maxDigits: 2),
            'b' => (byte)'\b',
            'f' => (byte)'\f',
            'n' => (byte)'\n',
            'r' => (byte)'\r',
            't' => (byte)'\t',
            'v' => (byte)'\v',
            _ => letter,
        };
    }

    private static byte ReadNumber(ReadOnlySpan<byte> text, ref int next, int radix, int maxDigits)
    {
        int value = 0;
        for (int end = Math.Min(text.Length, next + maxDigits); next < end && DigitOf(text[next]) < radix; next++)
        {
            value = (value * radix) + DigitOf(text[next]);
        }

        return (byte)(value & 0xFF);
    }

    private static int DigitOf(byte character) => (char)character switch
    {
        >= '0' and <= '9' => character - '0',
        >= 'a' and <= 'f' => character - 'a' + 10,
        >= 'A' and <= 'F' => character - 'A' + 10,
        _ => int.MaxValue,
    };
}
