using System.IO.Compression;
using System.Text.Json.Serialization;
using Cairn.Tables.Engine;

namespace Cairn.Tables.Queries;

/// <summary>Rows of a result as the store keeps them: this header on one line and a line for each row, compressed with gzip.</summary>
/// <param name="Columns">Names and SQL types.</param>
/// <param name="Next">The cursor of the rows that follow; null at the end.</param>
/// <param name="Made">When the result was computed.</param>
internal sealed record ResultPiece(IReadOnlyList<ResultColumn> Columns, string? Next, DateTimeOffset Made)
{
    [JsonIgnore]
    public IReadOnlyList<ReadOnlyMemory<byte>> Rows { get; init; } = [];

    public static List<ReadOnlyMemory<byte>> SplitLines(ReadOnlyMemory<byte> text)
    {
        List<ReadOnlyMemory<byte>> lines = [];
        for (int end; (end = text.Span.IndexOf((byte)'\n')) >= 0; text = text[(end + 1)..])
        {
            lines.Add(text[..end]);
        }

        return lines;
    }

    public static ResultPiece Decode(byte[] content)
    {
        using MemoryStream text = new();
        using (GZipStream gzip = new(new MemoryStream(content), CompressionMode.Decompress))
        {
            gzip.CopyTo(text);
        }

        List<ReadOnlyMemory<byte>> lines = SplitLines(text.ToArray());
        return JsonText.Decode<ResultPiece>(lines[0].Span, "A stored result") with { Rows = lines[1..] };
    }

    public byte[] Encode()
    {
        using MemoryStream content = new();
        using (BufferedStream gzip = new(new GZipStream(content, CompressionLevel.Fastest, leaveOpen: true), 16 << 10))
        {
            foreach (ReadOnlyMemory<byte> line in Rows.Prepend(JsonText.Encode(this)))
            {
                gzip.Write(line.Span);
                gzip.WriteByte((byte)'\n');
            }
        }

        return content.ToArray();
    }
}
