using System.Globalization;
using System.Text.Json;
using Cairn.Tables.Engine;
using Cairn.Tables.Schemas;

namespace Cairn.Tables.Queries;

/// <summary>Writes values as SQL that means the same in every dialect once it is cast to the column's type.</summary>
internal static class ValueSql
{
    public static string OfDefault(Column column) => column.Rules.Default switch
    {
        { Function: ColumnDefault.Now } => "now()",
        { Function: ColumnDefault.UtcNow } => "now() AT TIME ZONE 'UTC'",
        { Function: ColumnDefault.Today } => "CAST(now() AS DATE)",
        { Function: ColumnDefault.Uuid } => "gen_random_uuid()",
        var other => Of(other?.Value ?? StoredValues.Null, column.Type),
    };

    /// <param name="stored">A result of <see cref="StoredValues"/>.</param>
    /// <param name="type">Its Iceberg type.</param>
    public static string Of(string stored, string type)
    {
        if (stored == StoredValues.Null)
        {
            return "NULL";
        }

        JsonElement value = JsonElement.Parse(stored);
        if (ColumnTypes.FindElement(type) is { } element)
        {
            string cast = SqlText.CastTypeOf(new Column(0, "", element));
            IEnumerable<string> items =
                value.EnumerateArray().Select(item => $"CAST({Of(item.GetRawText(), element)} AS {cast})");
            return $"ARRAY[{SqlText.List(items)}]";
        }

        return type switch
        {
            "date" => Format(value.GetInt64() * TimeSpan.MicrosecondsPerDay, "yyyy-MM-dd"),
            "timestamp" => Format(value.GetInt64(), "yyyy-MM-dd HH:mm:ss.ffffff"),
            "timestamptz" => Format(value.GetInt64(), "yyyy-MM-dd HH:mm:ss.ffffffzzz"),
            "binary" => $"unhex('{Convert.ToHexString(value.GetBytesFromBase64())}')",
            _ => SqlText.Text(value.ToString()),
        };
    }

    private static string Format(long microseconds, string format) =>
        SqlText.Text(TimeText.FromMicroseconds(microseconds)!.Value.ToString(format, CultureInfo.InvariantCulture));
}
