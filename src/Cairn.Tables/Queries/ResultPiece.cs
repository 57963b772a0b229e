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

    public static ResultPiece Decode(byte[] content)
    {
        (ReadOnlyMemory<byte> header, ReadOnlyMemory<byte> lines) = GzipLines.Unpack(content, "A stored result");
        return JsonText.Decode<ResultPiece>(header.Span, "A stored result") with { Rows = [.. GzipLines.Split(lines)] };
    }

    public byte[] Encode() => GzipLines.Pack(JsonText.Encode(this), Rows);
}
