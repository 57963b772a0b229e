using System.Numerics;
using System.Text.Json.Nodes;

namespace Cairn.SystemTests.Tables;

/// <summary>Writes the changes of one PostgreSQL table as Debezium's manual describes them, with the connector's defaults.</summary>
internal static class DebeziumEvents
{
    public const string Columns = "region text, id int, price numeric(12,2), day date, made timestamp, seen timestamptz, note text, "
        + "paid boolean, big bigint NOT NULL, PRIMARY KEY (region, id)";

    /// <summary>A trigger records each change, and PostgreSQL itself computes the numbers that stand for dates and times.</summary>
    public const string Setup = $"""
        CREATE TABLE orders ({Columns});
        CREATE TABLE changes (n serial, old json, new json);
        CREATE FUNCTION encode(r orders) RETURNS json STRICT LANGUAGE sql RETURN json_build_object(
            'region', r.region, 'id', r.id, 'price', (r.price * 100)::bigint, 'day', r.day - date '1970-01-01',
            'made', (extract(epoch FROM r.made) * 1000000)::bigint,
            'seen', to_char(r.seen AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.US"Z"'), 'note', r.note, 'paid', r.paid, 'big', r.big);
        CREATE FUNCTION capture() RETURNS trigger LANGUAGE plpgsql AS
            'BEGIN INSERT INTO changes (old, new) VALUES (encode(OLD), encode(NEW)); RETURN NULL; END';
        CREATE TRIGGER capture AFTER INSERT OR UPDATE OR DELETE ON orders FOR EACH ROW EXECUTE FUNCTION capture();
        """;

    public const string TakeChanges = "WITH c AS (DELETE FROM changes RETURNING *) SELECT json_build_array(old, new) FROM c ORDER BY n";

    private const string KeyFields = """
        {"type":"string","optional":false,"field":"region"},{"type":"int32","optional":false,"field":"id"}
        """;

    private const string RowFields = $$"""
        {{KeyFields}},{"type":"bytes","optional":true,"name":"org.apache.kafka.connect.data.Decimal","version":1,
        "parameters":{"scale":"2","connect.decimal.precision":"12"},"field":"price"},
        {"type":"int32","optional":true,"name":"io.debezium.time.Date","version":1,"field":"day"},
        {"type":"int64","optional":true,"name":"io.debezium.time.MicroTimestamp","version":1,"field":"made"},
        {"type":"string","optional":true,"name":"io.debezium.time.ZonedTimestamp","version":1,"field":"seen"},
        {"type":"string","optional":true,"field":"note"},{"type":"boolean","optional":true,"field":"paid"},
        {"type":"int64","optional":false,"field":"big"}
        """;

    private const string KeySchema = $$"""{"type":"struct","fields":[{{KeyFields}}],"optional":false,"name":"shop.public.orders.Key"}""";

    private const string ValueSchema = $$"""
        {"type":"struct","fields":[
        {"type":"struct","fields":[{{RowFields}}],"optional":true,"name":"shop.public.orders.Value","field":"before"},
        {"type":"struct","fields":[{{RowFields}}],"optional":true,"name":"shop.public.orders.Value","field":"after"},
        {"type":"struct","fields":[{"type":"string","optional":false,"field":"connector"},
        {"type":"int64","optional":false,"field":"ts_ms"}],
        "optional":false,"name":"io.debezium.connector.postgresql.Source","field":"source"},
        {"type":"string","optional":false,"field":"op"},{"type":"int64","optional":true,"field":"ts_ms"}],
        "optional":false,"name":"shop.public.orders.Envelope"}
        """;

    /// <summary>Returns the messages of one change as lines, with a tab after the key. A tombstone has no value.</summary>
    /// <param name="change">A line of the result of <see cref="TakeChanges"/>.</param>
    public static IEnumerable<string> Encode(string change)
    {
        JsonNode pair = JsonNode.Parse(change)!;
        (JsonNode? old, JsonNode? row) = (pair[0], pair[1]?.DeepClone());
        bool keepsKey = old is not null && row is not null && JsonNode.DeepEquals(KeyOf(old), KeyOf(row));
        if (old is not null && !keepsKey)
        {
            // With the default replica identity, the other columns are null, or zero if they cannot be.
            JsonObject before = KeyOf(old);
            Array.ForEach(["price", "day", "made", "seen", "note", "paid"], column => before[column] = null);
            before["big"] = 0;
            yield return $"{Wrap(KeySchema, KeyOf(old))}\t{Wrap(ValueSchema, ToEvent("d", before, null))}";
            yield return $"{Wrap(KeySchema, KeyOf(old))}\t";
        }

        if (row is not null)
        {
            row["price"] = (long?)row["price"] is { } cents
                ? Convert.ToBase64String(new BigInteger(cents).ToByteArray(isUnsigned: false, isBigEndian: true))
                : null;
            yield return $"{Wrap(KeySchema, KeyOf(row))}\t{Wrap(ValueSchema, ToEvent(keepsKey ? "u" : "c", null, row))}";
        }
    }

    private static JsonObject KeyOf(JsonNode row) => new() { ["region"] = (string)row["region"]!, ["id"] = (int)row["id"]! };

    private static JsonObject ToEvent(string op, JsonNode? before, JsonNode? after)
    {
        long now = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
        JsonObject source = new() { ["connector"] = "postgresql", ["ts_ms"] = now };
        return new() { ["before"] = before, ["after"] = after, ["source"] = source, ["op"] = op, ["ts_ms"] = now, ["transaction"] = null };
    }

    private static string Wrap(string schema, JsonNode payload) =>
        new JsonObject { ["schema"] = JsonNode.Parse(schema), ["payload"] = payload }.ToJsonString();
}
