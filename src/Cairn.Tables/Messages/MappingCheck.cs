using System.Text.Json;
using Cairn.Tables.Catalog;
using Cairn.Tables.Schemas;
using Cairn.Tables.Topics;

namespace Cairn.Tables.Messages;

/// <summary>Compares a mapping with its table and with some messages, before a source uses it.</summary>
internal static class MappingCheck
{
    /// <exception cref="TableException">Invalid: the table cannot do what the mapping says.</exception>
    public static void Demand(TableOutline table, SourceMapping mapping)
    {
        string[] key = [.. table.PrimaryKey.Select(ColumnName.Fold).Order(StringComparer.Ordinal)];
        string? problem = mapping switch
        {
            { IsKeyed: true } when key.Length == 0 =>
                $"The table {table.Name} has no primary key, so messages could neither replace nor delete its rows. Create a table "
                + "with a primary key, or let the source create one.",
            { Key: not ([] or [SourceMapping.KafkaKey]) } when table.IsExact
                && !mapping.Key.Select(table.Shape.Lookup.Resolve).Order(StringComparer.Ordinal).SequenceEqual(key) =>
                $"In an exact table, the key is the primary key ({string.Join(", ", table.PrimaryKey)}). Omit the option key, or set "
                + $"it to {SourceMapping.KafkaKey}.",
            { TimeField: { } field } when table.IsExact
                && (MessageMapper.FindTimeColumn(table, field) ?? table.Shape.Find(FixedColumns.Timestamp.Name)) is null =>
                $"The table {table.Name} has no column for the time. Add the column {ColumnName.Clean(field)} or timestamp.",
            { Metadata: true } when table.IsExact && SourceMapping.MetadataColumns.All(column => table.Shape.Find(column.Name) is null) =>
                $"The table {table.Name} has no column for the metadata. Add kafka_key, kafka_partition or kafka_offset.",
            _ => null,
        };
        if (problem is not null)
        {
            throw TableException.Invalid(problem);
        }
    }

    /// <summary>Says what suggests that the messages need another mapping.</summary>
    /// <param name="table">The table.</param>
    /// <param name="mapping">The mapping, or null if the user has given no option.</param>
    /// <param name="messages">Some messages.</param>
    public static IEnumerable<string> ListDoubts(TableOutline table, SourceMapping? mapping, IEnumerable<TopicMessage> messages) =>
        messages.Select(message => FindDoubt(table, mapping ?? new(), message)).OfType<string>().Distinct();

    private static string? FindDoubt(TableOutline table, SourceMapping mapping, TopicMessage message)
    {
        try
        {
            JsonElement json = JsonElement.Parse(MessageFrames.Strip(message.Value ?? []).Span);
            bool hasSchema = ConnectEnvelopes.IsEnvelope(json);
            JsonElement payload = new ConnectEnvelopes().Unwrap(json).Payload;
            bool isChange = ChangeEvent.IsOne(payload) && payload.TryGetProperty("after", out _) && payload.TryGetProperty("source", out _);
            return mapping.Format switch
            {
                not SourceMapping.Debezium when isChange =>
                    "The messages look like Debezium's change events. To apply their updates and deletions, use --format debezium.",
                SourceMapping.Json when hasSchema =>
                    "The messages look like Kafka Connect's, with a schema and a payload. To unwrap them, use --format connect.",
                SourceMapping.Debezium when isChange && !hasSchema =>
                    "The messages have no schema, so dates, times and decimals stay as Debezium encodes them. To have them decoded, "
                    + "set the connector's value.converter.schemas.enable to true.",
                not SourceMapping.Debezium when mapping.HasTombstones && HasOtherKey(new(table, mapping), message, payload) =>
                    "Kafka's key differs from the key of the row, so tombstones will not find their rows. Use --key kafka_key.",
                _ => null,
            };
        }
        catch (Exception failure) when (failure is JsonException or InvalidOperationException or TableException)
        {
            return null;
        }
    }

    private static bool HasOtherKey(RowKeys keys, TopicMessage message, JsonElement payload)
    {
        MessageKey key = MessageKey.Read(message.Key, new());
        return keys.Find(new(payload), key) is { } own && keys.Find(null, key)?.SequenceEqual(own) != true;
    }
}
