using System.Collections;
using System.Text;
using System.Text.Json;
using Cairn.Tables.Catalog;
using Cairn.Tables.Rows;
using Cairn.Tables.Schemas;
using Cairn.Tables.Topics;

namespace Cairn.Tables.Streaming;

/// <summary>Presents Kafka messages as rows of the row API.</summary>
/// <remarks>
/// Invariant: a row is valid only until the next one is read, because all rows share one list of members.
/// Failure: reading a tombstone or a binary message throws a TableException. The row API checks all others.
/// </remarks>
internal sealed class MessageRows(TableOutline table, IReadOnlyList<TopicMessage> messages) : IReadOnlyList<RowInput>
{
    private readonly JsonMembers _members = new();

    // A column that some message has added must not change the meaning of the others.
    private readonly bool _isPayloadAColumn =
        table.Shape.Find("payload") is { } column && (table.IsExact || column.IsRequired);

    public int Count => messages.Count;

    public RowInput this[int index] => Read(messages[index]);

    public IEnumerator<RowInput> GetEnumerator() => messages.Select(Read).GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    private static string? FindText(ReadOnlySpan<byte> value)
    {
        Utf8JsonReader reader = new(value);
        reader.Read();
        return reader.TokenType switch
        {
            JsonTokenType.String => reader.GetString(),
            JsonTokenType.Number => Encoding.UTF8.GetString(value),
            JsonTokenType.Null => "",
            _ => null,
        };
    }

    private RowInput Read(TopicMessage message)
    {
        ReadOnlyMemory<byte> json = message.Value ?? throw TableException.Invalid(
            "The message is a tombstone, which has no value. A source does not delete rows.");
        if (json.Span is [0, ..])
        {
            throw TableException.Invalid("The message begins with a zero byte, as those of a schema registry do. "
                + "A source reads only plain JSON in UTF-8, so change the producer's serializer.");
        }

        json = json[(json.Span.StartsWith(Encoding.UTF8.Preamble) ? Encoding.UTF8.Preamble.Length : 0)..];
        RowInput whole = new(null, table.IsExact ? null : message.Time, json.Trim(" \t\r\n"u8));
        try
        {
            return _members.TryReadWhole(whole.Payload.Span) ? Split(whole) : whole;
        }
        catch (Exception failure) when (failure is JsonException or InvalidOperationException)
        {
            // The row API finds the same fault, and explains it.
            return whole;
        }
    }

    /// <summary>Takes out the ID and the timestamp. A value that cannot serve as one stays in the payload.</summary>
    private RowInput Split(RowInput whole)
    {
        ReadOnlySpan<byte> json = whole.Payload.Span;
        string? id = null;
        DateTimeOffset? time = null;
        for (int index = _members.Items.Length - 1; index >= 0; index--)
        {
            ReadOnlySpan<byte> key = _members.Items[index].KeyIn(json);
            ReadOnlySpan<byte> value = _members.Items[index].ValueIn(json);
            if (id is null && Ascii.EqualsIgnoreCase(key, "\"id\""u8) && FindText(value) is { } given)
            {
                id = given;
                _members.RemoveAt(index);
            }
            else if (time is null && Ascii.EqualsIgnoreCase(key, "\"timestamp\""u8) && FindText(value) is { } text
                && (TimeText.TryParse(text, out DateTimeOffset parsed) || text.Length == 0))
            {
                time = text.Length == 0 ? null : parsed;
                _members.RemoveAt(index);
            }
        }

        RowInput row = whole with { Id = id, Timestamp = time ?? whole.Timestamp };
        if (!_members.IsCut && _members.Items is [var only] && only.KeyIn(json).SequenceEqual("\"payload\""u8)
            && only.ValueIn(json)[0] == '{' && !_isPayloadAColumn)
        {
            return row with { Payload = only.ValueIn(json).ToArray() };
        }

        return table.IsExact ? whole : row with { Members = _members };
    }
}
