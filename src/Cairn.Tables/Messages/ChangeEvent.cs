using System.Text.Json;

namespace Cairn.Tables.Messages;

/// <summary>One of Debezium's change events.</summary>
/// <param name="Before">The row before the change. The database may supply only its primary key, or nothing.</param>
/// <param name="After">The row after the change, or null for a deletion.</param>
internal sealed record ChangeEvent(MessageFields? Before, MessageFields? After)
{
    public static bool IsOne(JsonElement json) => ConnectSchema.Get(json, "op")?.ValueKind == JsonValueKind.String
        && (json.TryGetProperty("after", out _) || json.TryGetProperty("before", out _) || json.TryGetProperty("source", out _));

    /// <exception cref="TableException">Invalid: the event cannot be applied.</exception>
    public static ChangeEvent Read(JsonElement json)
    {
        MessageFields? before = ReadRow(json, "before"), after = ReadRow(json, "after");
        string? problem = (IsOne(json) ? json.GetProperty("op").GetString() : null) switch
        {
            null => "The message is not a change event of Debezium, which has the fields op, before and after. If the connector "
                + "flattens its events, use the format connect.",
            "d" => null,
            "t" => "The database has truncated the table. A source does not apply that, because partitions have no common order. "
                + "Delete the rows that are older than this message with SQL.",
            not ("c" or "r" or "u") => "The event does not change a row. Its op must be c, r, u or d.",
            _ when after is null => "The field after must be a JSON object. For MongoDB, flatten the events and use the format connect.",
            _ => null,
        };
        return problem is null
            ? new(before, json.GetProperty("op").ValueEquals("d") ? null : after)
            : throw TableException.Invalid(problem);
    }

    private static MessageFields? ReadRow(JsonElement json, string name) =>
        ConnectSchema.Get(json, name) is { ValueKind: JsonValueKind.Object } row ? new(row) : null;
}
