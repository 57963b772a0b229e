using System.Buffers;
using System.Globalization;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;
using System.Text.Unicode;
using Cairn.Tables.Catalog;
using Cairn.Tables.Schemas;

namespace Cairn.Tables.Writing;

/// <summary>Checks rows and collects them as lines of the log.</summary>
/// <remarks>Invariant: every line is valid JSON in valid UTF-8. The worker could not read any other, and the log would be stuck.</remarks>
internal sealed class RowBatch(TableState table, RowIds ids)
{
    private readonly ArrayBufferWriter<byte> _lines = new();
    private readonly ArrayBufferWriter<byte> _line = new();
    private readonly Dictionary<string, string> _cleaned = [];
    private readonly HashSet<string> _taken = [];
    private readonly List<(string Name, ValueKinds Kind)> _members = [];

    public ReadOnlyMemory<byte> Lines => _lines.WrittenMemory;

    public Dictionary<string, ValueKinds> Kinds { get; } = [];

    public bool HasUniqueIds => table.Settings.HasUniqueIds;

    public int Rows { get; private set; }

    /// <summary>How many of the rows' columns the table does not have yet.</summary>
    public int NewColumns { get; private set; }

    public long Oldest { get; private set; } = long.MaxValue;

    public long Newest { get; private set; } = long.MinValue;

    /// <summary>Adds a row, or nothing if it is refused.</summary>
    /// <returns>The row's id, and a sentence if one of its values goes to the column _rest.</returns>
    /// <exception cref="TableException">Invalid: the row is refused.</exception>
    public (string Id, string? Misfit) Add(RowInput row, DateTimeOffset now)
    {
        CheckSize(row.Payload.Length);
        string id = ids.Take(row.Id, table.Settings, now);
        long time = TimeText.ToMicroseconds(row.Timestamp ?? now);
        _line.ResetWrittenCount();
        _line.Write("{\"id\":\""u8);
        _line.Write(JsonEncodedText.Encode(id).EncodedUtf8Bytes);
        Encoding.UTF8.GetBytes(string.Create(CultureInfo.InvariantCulture, $"\",\"timestamp\":{time}"), _line);
        string? misfit = WritePayload(row.Payload.Span);
        CheckSize(_line.WrittenCount);
        if (misfit is not null && table.Settings.RejectsMisfits)
        {
            throw TableException.Invalid($"{misfit}. Send a value of that type.");
        }

        _lines.Write(_line.WrittenSpan);
        _lines.Write("}\n"u8);
        foreach ((string name, ValueKinds kind) in _members)
        {
            CollectionsMarshal.GetValueRefOrAddDefault(Kinds, name, out bool isKnown) |= kind;
            NewColumns += isKnown || table.Shape.Has(name) ? 0 : 1;
        }

        (Rows, Oldest, Newest) = (Rows + 1, Math.Min(Oldest, time), Math.Max(Newest, time));
        return (id, misfit is null ? null : $"{misfit}, so it is kept in the column {FixedColumns.Rest}.");
    }

    private static void CheckSize(int sizeBytes)
    {
        if (sizeBytes > TableLimits.RowBytes)
        {
            throw TableException.Invalid($"A row has at most {TableLimits.RowBytes >> 20} MiB. Put large values into objects.");
        }
    }

    /// <summary>Moves to the end of the value. Decoding its escapes finds halves of surrogate pairs, which are no text.</summary>
    private static void CheckValue(ref Utf8JsonReader reader)
    {
        int depth = reader.CurrentDepth;
        do
        {
            if (reader.ValueIsEscaped)
            {
                reader.GetString();
            }
        }
        while ((reader.CurrentDepth > depth || reader.TokenType is JsonTokenType.StartObject or JsonTokenType.StartArray) && reader.Read());
    }

    private string? WritePayload(ReadOnlySpan<byte> payload)
    {
        _taken.Clear();
        _members.Clear();
        string? misfit = null;
        try
        {
            Utf8JsonReader reader = new(payload);
            if (!Utf8.IsValid(payload) || !reader.Read() || reader.TokenType != JsonTokenType.StartObject)
            {
                throw TableException.Invalid("The payload must be a JSON object in UTF-8, such as {\"temperature\": 21.5}.");
            }

            while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
            {
                string name = ClaimName(reader.GetString()!);
                reader.Read();
                (int start, ValueKinds kind) = ((int)reader.TokenStartIndex, ColumnTypes.KindOf(ref reader));
                CheckValue(ref reader);
                if (kind != ValueKinds.None)
                {
                    ReadOnlySpan<byte> value = payload[start..(int)reader.BytesConsumed];
                    _line.Write(",\""u8);
                    Encoding.UTF8.GetBytes(name, _line);
                    _line.Write("\":"u8);
                    int written = _line.WrittenCount;
                    WriteValue(value);
                    value = _line.WrittenSpan[written..];
                    _members.Add((name, kind));
                    misfit ??= table.Shape.FindMisfit(name, kind, value) is { } column ? $"The value of {name} is no {column.Type}" : null;
                }
            }

            // This throws if anything follows the object.
            reader.Read();
            return misfit;
        }
        catch (Exception failure) when (failure is JsonException or InvalidOperationException)
        {
            throw TableException.Invalid($"The payload is not valid JSON: {failure.Message}");
        }
    }

    /// <summary>An object or a list becomes a text without white space. Its numbers keep every digit, as no parser sees them.</summary>
    private void WriteValue(ReadOnlySpan<byte> value)
    {
        if (value[0] is not ((byte)'{' or (byte)'['))
        {
            _line.Write(value);
            return;
        }

        Span<byte> text = _line.GetSpan((2 * value.Length) + 2);
        (int length, bool isQuoted, bool isEscaped) = (1, false, false);
        foreach (byte next in value)
        {
            if (next is (byte)'"' or (byte)'\\')
            {
                text[length++] = (byte)'\\';
            }

            if (isQuoted || next > ' ')
            {
                text[length++] = next;
            }

            (isQuoted, isEscaped) = (isQuoted ^ (next == '"' && !isEscaped), next == '\\' && !isEscaped);
        }

        text[0] = text[length++] = (byte)'"';
        _line.Advance(length);
    }

    private string ClaimName(string key)
    {
        if (_taken.Count == TableLimits.Columns)
        {
            throw TableException.Invalid($"A row has at most {TableLimits.Columns} keys. Keep rare values in one JSON object.");
        }

        return ColumnName.Claim(_cleaned.TryGetValue(key, out string? name) ? name : _cleaned[key] = ColumnName.Clean(key), _taken);
    }
}
