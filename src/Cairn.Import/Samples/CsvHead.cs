using System.Text;
using System.Text.RegularExpressions;
using System.Text.Unicode;
using Cairn.Import.Grids;
using Cairn.Import.Json;
using Cairn.Import.Text;
using Cairn.Tables;
using Cairn.Tables.Engine;

namespace Cairn.Import.Samples;

/// <summary>The complete records at the start of a CSV object.</summary>
/// <remarks>Failure: refuses the encodings, quotes and line endings that DuckDB would read differently from an import.</remarks>
internal sealed class CsvHead
{
    // The offset after each record, and the number of the line that begins there.
    private readonly List<(int Offset, int Line)> _ends = [];

    public CsvHead(CsvSample sample, ObjectOptions options, int maxRows)
    {
        string text = Decode(sample);
        TextFile whole = Open(text);
        if (options.Separator is null && JsonRows.IsJson(whole))
        {
            throw TableException.Invalid("It looks like JSON, which read_json reads.");
        }

        Separator = options.Separator ?? CsvGrid.FindSeparator(whole);
        IsComplete = FindRecords(text, (long)options.SkippedRows + maxRows) && sample.IsComplete;
        if (_ends.Count < options.SkippedRows || (!IsComplete && _ends.Count == options.SkippedRows))
        {
            throw TableException.Invalid($"No complete row was found in its first {sample.Head.Length} bytes.");
        }

        // Empty lines replace the skipped records, so that errors have the right line numbers.
        (int start, int line) = options.SkippedRows == 0 ? (0, 1) : _ends[options.SkippedRows - 1];
        Grid = CsvGrid.Open(Open(new string('\n', line - 1) + text[start..(IsComplete ? text.Length : _ends[^1].Offset)]), Separator);
    }

    public Grid Grid { get; }

    public char Separator { get; }

    /// <summary>Null if the object has a single line.</summary>
    public string? NewLine { get; private set; }

    /// <summary>The grid has all rows of the object.</summary>
    public bool IsComplete { get; }

    public int CountRecordsBefore(long line) => _ends.Count(end => end.Line <= line);

    private static TextFile Open(string text) => TextFile.Open(new MemoryStream(Encoding.UTF8.GetBytes(text)), Encoding.UTF8, []);

    private static string Decode(CsvSample sample)
    {
        ReadOnlySpan<byte> head = sample.Head;
        if (!sample.IsComplete)
        {
            // The sample may end inside a character, or between CR and LF.
            head = head[..Math.Max(0, head.LastIndexOfAnyInRange((byte)' ', (byte)'~'))];
        }

        return Utf8.IsValid(head) && !head.Contains((byte)0)
            ? Encoding.UTF8.GetString(head).TrimStart('\uFEFF')
            : throw TableException.Invalid("It is not UTF-8 text.");
    }

    /// <returns>Whether the end of the text was reached.</returns>
    private bool FindRecords(string text, long maxCount)
    {
        string separator = $@"\u{(int)Separator:X4}";
        string quotedOrEnd = $"""(?<=^|[\r\n{separator}])(?<lead>[ \t-[{separator}]]*=?)(?>"[^"]*"?)+|(?<end>\r\n?|\n)""";
        int line = 1;
        for (Match match = Regex.Match(text, quotedOrEnd); match.Success; match = match.NextMatch())
        {
            if (match.Groups["lead"].Value is not ("" or " "))
            {
                throw Problem.At(line, "spaces or an equals sign precede an opening quote.");
            }

            line += CountLines(match.ValueSpan);
            if (!match.Groups["end"].Success)
            {
                continue;
            }

            if ((NewLine ??= match.Value) != match.Value)
            {
                throw Problem.At(line - 1, "the line ending differs from that of the first line.");
            }

            _ends.Add((match.Index + match.Length, line));
            if (_ends.Count == maxCount)
            {
                return false;
            }
        }

        return true;

        static int CountLines(ReadOnlySpan<char> part) => part.Count('\n') + part.Count('\r') - part.Count("\r\n");
    }
}
