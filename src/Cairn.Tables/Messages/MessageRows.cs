using System.Collections;
using System.Text;
using System.Text.Json;
using Cairn.Tables.Catalog;
using Cairn.Tables.Rows;
using Cairn.Tables.Schemas;
using Cairn.Tables.Topics;

namespace Cairn.Tables.Messages;

/// <summary>Presents Kafka messages as rows of the row API. A message can have any number of rows, and is rejected as a whole.</summary>
/// <remarks>Invariant: a row is valid only until the next one is read, because all rows share one list of members.</remarks>
internal sealed class MessageRows(TableOutline table, SourceMapping? mapping, bool unquotes) : IReadOnlyList<RowInput>
{
    /// <summary>A mapping can make the rows much larger than their messages, because each of them can repeat Kafka's key.</summary>
    public const int MaxBytes = 32 << 20;

    private readonly MessageMapper? _mapper = mapping is null ? null : new(table, mapping);
    private readonly bool _isPayloadAColumn = IsPayloadAColumn(table);
    private readonly JsonMembers _members = new();
    private readonly List<ReadOnlyMemory<byte>> _objects = [];
    private readonly List<RowInput> _found = [];
    private readonly List<(int Message, RowInput Row)> _rows = [];
    private readonly SortedDictionary<int, string> _reasons = [];
    private long _sizeBytes;

    public int Count => _rows.Count;

    public List<TopicMessage> Messages { get; } = [];

    /// <summary>The reasons for rejections, by the positions of their messages.</summary>
    public IReadOnlyDictionary<int, string> Rejected => _reasons;

    public RowInput this[int index] => Complete(_rows[index].Row);

    /// <summary>A column that some message has added must not change the meaning of the others.</summary>
    public static bool IsPayloadAColumn(TableOutline table) =>
        table.Shape.Find("payload") is { } column && (table.IsExact || column.IsRequired);

    /// <summary>Adds a message, unless that would make the rows too many for one log object. It always takes the first.</summary>
    public bool TryAdd(int partition, TopicMessage message)
    {
        _found.Clear();
        try
        {
            Read(partition, message);
        }
        catch (TableException failure)
        {
            _found.Clear();
            _reasons[Messages.Count] = failure.Message;
        }

        if (_found.Count > 0 && Count > 0 && (Count + _found.Count > TableLimits.BatchRows || _sizeBytes > MaxBytes))
        {
            return false;
        }

        foreach (RowInput row in _found)
        {
            _rows.Add((Messages.Count, row));
            _sizeBytes += row.Payload.Length;
        }

        Messages.Add(message);
        return true;
    }

    /// <summary>Returns the position of a row's message.</summary>
    public int FindMessage(long row) => _rows[(int)row].Message;

    /// <summary>Rejects the messages of rows that the table has refused.</summary>
    /// <returns>False if the batch has other rows of these messages. They are gone now, so it must be filled again.</returns>
    public bool TryReject(IReadOnlyList<RowProblem> refused)
    {
        foreach ((long row, string reason) in refused.Where(problem => !_reasons.ContainsKey(FindMessage(problem.Index))))
        {
            int message = FindMessage(row), place = (int)row - _rows.FindLastIndex((int)row, other => other.Message != message);
            bool isAlone = place == 1 && (row + 1 == Count || FindMessage(row + 1) != message);
            _reasons[message] = isAlone ? reason : $"Row {place} of the message: {reason}";
        }

        return refused.Count == 0 || _rows.Count(IsRejected) == refused.Count || _rows.RemoveAll(IsRejected) == 0;

        bool IsRejected((int Message, RowInput Row) item) => _reasons.ContainsKey(item.Message);
    }

    public IEnumerator<RowInput> GetEnumerator() => _rows.Select(item => Complete(item.Row)).GetEnumerator();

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

    private void Read(int partition, TopicMessage message)
    {
        _objects.Clear();
        if (message.Value is not null)
        {
            MessageFrames.Split(message.Value, _objects);
        }
        else if (_mapper is null)
        {
            throw MessageMapper.UnexpectedTombstone();
        }

        // Binary data behind the prefix can resemble an object.
        if (MessageFrames.HasPrefix(message.Value) && _objects is [var only] && !IsObject(only.Span))
        {
            throw MessageFrames.NotJson();
        }

        if (_mapper is not null)
        {
            _mapper.Read(partition, message, _objects, _found);
            return;
        }

        foreach (ReadOnlyMemory<byte> json in _objects)
        {
            _found.Add(new(null, table.IsExact ? null : message.Time, json) { Unquotes = unquotes });
        }
    }

    private bool IsObject(ReadOnlySpan<byte> json)
    {
        try
        {
            return _members.TryReadWhole(json);
        }
        catch (JsonException)
        {
            return false;
        }
    }

    private RowInput Complete(RowInput row)
    {
        try
        {
            return !row.IsDeletion && IsObject(row.Payload.Span) ? Split(row) : row;
        }
        catch (InvalidOperationException)
        {
            // The row API finds the same fault, and explains it.
            return row;
        }
    }

    /// <summary>Takes out the ID and the timestamp, unless the mapping has supplied them.</summary>
    private RowInput Split(RowInput whole)
    {
        ReadOnlySpan<byte> json = whole.Payload.Span;
        string? id = whole.Id ?? Take(json, "\"id\""u8, out _, needsTime: false);
        DateTimeOffset? time = null;
        if (mapping?.Time is null)
        {
            Take(json, "\"timestamp\""u8, out time, needsTime: true);
        }

        RowInput row = whole with { Id = id, Timestamp = time ?? whole.Timestamp };
        if (mapping is null && !_members.IsCut && _members.Items is [var only] && only.KeyIn(json).SequenceEqual("\"payload\""u8)
            && only.ValueIn(json)[0] == '{' && !_isPayloadAColumn)
        {
            return row with { Payload = only.ValueIn(json).ToArray() };
        }

        return table.IsExact ? whole : row with { Members = _members };
    }

    /// <summary>Removes the member with a key, preferring its exact spelling. A value that cannot serve stays in the payload.</summary>
    private string? Take(ReadOnlySpan<byte> json, ReadOnlySpan<byte> wanted, out DateTimeOffset? time, bool needsTime)
    {
        (int place, string? found, time) = (-1, null, null);
        for (int index = _members.Items.Length - 1; index >= 0; index--)
        {
            ReadOnlySpan<byte> key = _members.Items[index].KeyIn(json);
            DateTimeOffset parsed = default;
            if (Ascii.EqualsIgnoreCase(key, wanted) && (place < 0 || key.SequenceEqual(wanted))
                && FindText(_members.Items[index].ValueIn(json)) is { } text
                && (!needsTime || text.Length == 0 || TimeText.TryParse(text, out parsed)))
            {
                (place, found, time) = (index, text, needsTime && text.Length > 0 ? parsed : null);
                if (key.SequenceEqual(wanted))
                {
                    break;
                }
            }
        }

        if (place >= 0)
        {
            _members.RemoveAt(place);
        }

        return found;
    }
}
