using System.Globalization;
using System.Text.Json;
using System.Text.Unicode;
using Cairn.Tables.Catalog;
using Cairn.Tables.Rows;
using Cairn.Tables.Schemas;
using Cairn.Tables.Topics;

namespace Cairn.Tables.Messages;

/// <summary>Applies the mapping of a source to its messages.</summary>
/// <remarks>Failure: a TableException says why a message is rejected. The row API checks the values afterward.</remarks>
internal sealed class MessageMapper(TableOutline table, SourceMapping mapping)
{
    // Any unit can multiply a number of this size without an overflow.
    private const decimal MaxTimeNumber = 1e21m;

    private readonly ConnectEnvelopes _values = new();
    private readonly ConnectEnvelopes _keys = new();
    private readonly RowKeys _rowKeys = new(table, mapping);

    public static TableException UnexpectedTombstone() => TableException.Invalid(
        "The message is a tombstone, which has no value. To have tombstones delete rows, set the source's option delete to tombstone.");

    /// <summary>Returns the column that the field of the time has, unless that is the built-in timestamp.</summary>
    public static Column? FindTimeColumn(TableOutline table, string field) =>
        table.Shape.Find(new KeyNames(table).Resolve([field])[0]) is { } column
        && (table.IsExact || !FixedColumns.IsReserved(ColumnName.Clean(field))) ? column : null;

    /// <summary>Adds the rows of a message to a list.</summary>
    /// <param name="partition">The partition of the message.</param>
    /// <param name="message">The message.</param>
    /// <param name="objects">The objects in its value, unless it is a tombstone.</param>
    /// <param name="rows">The list.</param>
    public void Read(int partition, TopicMessage message, List<ReadOnlyMemory<byte>> objects, List<RowInput> rows)
    {
        if ((mapping.Metadata || mapping.IsKeyed) && (long)objects.Count * (message.Key?.Length ?? 0) > MessageRows.MaxBytes)
        {
            throw TableException.Invalid("Kafka's key is too long to be stored in each of the message's rows. Use shorter keys.");
        }

        bool usesKey = mapping.HasTombstones || mapping.Key.Contains(SourceMapping.KafkaKey);
        Origin origin = new(partition, message, usesKey ? MessageKey.Read(message.Key, _keys) : default);
        try
        {
            rows.AddRange(message.Value is null ? ReadTombstone(origin.Key) : objects.SelectMany(json => Read(
                origin, Utf8.IsValid(json.Span) ? JsonElement.Parse(json.Span) : throw new JsonException("It is not UTF-8."))));
        }
        catch (Exception failure) when (failure is JsonException or InvalidOperationException)
        {
            throw TableException.Invalid($"The message or its key is not valid JSON: {failure.Message}");
        }

        if (rows.Count > TableLimits.BatchRows)
        {
            throw TableException.Invalid($"A message can change at most {TableLimits.BatchRows} rows. Have the producer split it.");
        }
    }

    private static DateTimeOffset? FindTime(string? number, decimal unitMicroseconds) =>
        decimal.TryParse(number, NumberStyles.Float, CultureInfo.InvariantCulture, out decimal units) && Math.Abs(units) < MaxTimeNumber
            ? TimeText.FromMicroseconds(long.CreateSaturating(Math.Floor(units * unitMicroseconds)))
            : null;

    /// <summary>Some connectors give the rows of a snapshot the time 0.</summary>
    private static DateTimeOffset? FindTimeOfChange(MessageFields? envelope) =>
        FindTime(MessageFields.TextOf(envelope?.Find("source.ts_ms")), TimeSpan.MicrosecondsPerMillisecond) is { } time
        && time > DateTimeOffset.UnixEpoch ? time : null;

    private RowInput[] ReadTombstone(MessageKey key) => mapping switch
    {
        { HasTombstones: false } => throw UnexpectedTombstone(),
        { Delete: SourceMapping.Tombstone } => [Delete(_rowKeys.Read(null, key))],

        // Debezium's tombstone follows a deletion, and matters only if Kafka has compacted that away.
        _ => key.Fields is not null && _rowKeys.Find(null, key) is { } parts ? [Delete(parts)] : [],
    };

    /// <summary>If the time is part of an exact table's key, a deletion must convert it as its row did.</summary>
    private RowInput Delete(string[] parts) => _rowKeys.Delete(
        table.IsExact && mapping is { TimeField: { } field, UnitMicroseconds: { } unit }
        && FindTimeColumn(table, field) is { Type: "timestamp" or "timestamptz" } column
            ? [.. table.PrimaryKey.Zip(parts, (name, part) =>
                name == column.Name && FindTime(part, unit) is { } time ? TimeText.Format(time) : part)]
            : parts);

    private RowInput[] Read(Origin origin, JsonElement json)
    {
        (JsonElement payload, ConnectSchema? schema) = mapping.Format == SourceMapping.Json ? (json, null) : _values.Unwrap(json);
        if (payload.ValueKind == JsonValueKind.Null)
        {
            return ReadTombstone(origin.Key);
        }

        if (payload.ValueKind != JsonValueKind.Object)
        {
            throw TableException.Invalid("The field payload must be a JSON object, whose keys become columns.");
        }

        if (mapping.Format != SourceMapping.Json)
        {
            JsonElement raw = schema is null ? json : json.GetProperty("payload");
            UnavailableValues.Refuse(mapping.Format == SourceMapping.Debezium ? ConnectSchema.Get(raw, "after") : raw);
        }

        MessageFields whole = new(payload);
        if (mapping.Format != SourceMapping.Debezium)
        {
            return [ToRow(origin, Flatten(whole), envelope: null) with { Types = schema?.ColumnTypes }];
        }

        (MessageFields? before, MessageFields? after) = ChangeEvent.Read(payload);
        if (after is null)
        {
            string[] deleted = _rowKeys.Read(before ?? new(), origin.Key);
            return before is not null && _rowKeys.HasFillers(before, origin.Key)
                ? throw TableException.Invalid("The deletion may lack its key, for which PostgreSQL then sends 0 or an empty text. "
                    + "Set the table's REPLICA IDENTITY to FULL, and delete the row with SQL.")
                : [Delete(deleted)];
        }

        // Debezium splits a change of the primary key into two events, but the mapping may have another key.
        string[] parts = _rowKeys.Read(after, origin.Key);
        string[]? former = before is null ? null : _rowKeys.Find(before, origin.Key);
        RowInput row = ToRow(origin, after, whole) with { Types = schema?.FindField("after")?.ColumnTypes };
        return former is null || former.SequenceEqual(parts) ? [row] : [Delete(former), row];
    }

    /// <summary>A record of the row API has its columns in the field payload.</summary>
    private MessageFields Flatten(MessageFields fields)
    {
        if (mapping.Format != SourceMapping.Json || MessageRows.IsPayloadAColumn(table)
            || fields.All.Where(field => ColumnName.Fold(field.Name) is not ("id" or "timestamp")).ToArray()
                is not [("payload", { ValueKind: JsonValueKind.Object } payload)])
        {
            return fields;
        }

        MessageFields flat = new(payload);
        foreach ((string name, JsonElement value) in fields.All.Where(field => field.Name != "payload"))
        {
            flat.Add(name, value);
        }

        return flat;
    }

    private RowInput ToRow(Origin origin, MessageFields fields, MessageFields? envelope)
    {
        string[]? parts = mapping.IsKeyed ? _rowKeys.Read(fields, origin.Key) : null;
        if (mapping.DeleteCondition is var (marker, value))
        {
            if (MessageFields.TextOf(fields.Find(marker)) == value)
            {
                return Delete(parts!);
            }

            if (table.IsExact && table.Shape.Find(table.Shape.Lookup.Resolve(marker)) is null)
            {
                fields.Remove(marker);
            }
        }

        RowInput row = parts is null ? default : _rowKeys.Identify(fields, origin.Key, parts);
        DateTimeOffset? time = mapping.TimeField is { } field ? TakeTime(fields, envelope, field)
            : table.IsExact ? null
            : FindTimeOfChange(envelope) ?? origin.Message.Time;
        if (mapping.Metadata)
        {
            AddMetadata(fields, origin);
        }

        // Connect writes the documents of JSON columns as strings.
        Func<string, bool>? isText = mapping.Format == SourceMapping.Json ? null : static _ => true;
        return row with { Timestamp = time, Payload = fields.Encode(), Unquotes = true, IsText = isText };
    }

    /// <summary>Reads the row's time. Its field stays only if the table has a column for it.</summary>
    /// <returns>Null if that column is all that an exact table has for the time.</returns>
    private DateTimeOffset? TakeTime(MessageFields fields, MessageFields? envelope, string field)
    {
        JsonElement? value = fields.Find(field) ?? envelope?.Find(field);
        string? text = MessageFields.TextOf(value);
        DateTimeOffset time = text is not null && TimeText.TryParse(text, out DateTimeOffset parsed)
            ? parsed
            : (mapping.UnitMicroseconds is { } unit ? FindTime(text, unit) : null) ?? throw TableException.Invalid(text is null
                ? $"The message has no time in the field {field}, and a source never invents one. Check the option time."
                : $"The field {field} must be a time such as 2024-01-18T10:30:00Z, or a number in the unit of the option time, "
                    + $"as in {field}:ms. It must lie in the years 1 to 9999.");
        fields.Remove(field);
        Column? column = FindTimeColumn(table, field);
        bool takesTime = column?.Type is "timestamp" or "timestamptz";
        if (column is not null)
        {
            fields.Add(field, takesTime ? MessageFields.ValueOf(TimeText.Format(time)) : value!.Value);
        }

        return table.IsExact && (takesTime || table.Shape.Find(FixedColumns.Timestamp.Name) is null) ? null : time;
    }

    private void AddMetadata(MessageFields fields, Origin origin)
    {
        object?[] values = [MessageKey.Show(origin.Message.Key), origin.Partition, origin.Message.Offset];
        foreach ((ColumnDeclaration column, object? value) in SourceMapping.MetadataColumns.Zip(values))
        {
            if (!table.IsExact || table.Shape.Find(column.Name) is not null)
            {
                fields.Prepend(column.Name, MessageFields.ValueOf(value));
            }
        }
    }

    private readonly record struct Origin(int Partition, TopicMessage Message, MessageKey Key);
}
