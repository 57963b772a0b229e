using System.Text.Json;
using Cairn.Tables.Engine;
using Cairn.Tables.Schemas;

namespace Cairn.Sql.Parquet;

/// <summary>Writes the option FIELD_IDS of DuckDB's Parquet writer.</summary>
internal static class FieldIds
{
    public static string List(IEnumerable<Column> columns) =>
        SqlText.List(columns.Select(column => Describe(column.Name, column.Id, column.Type)));

    private static string Describe(string name, int id, string type)
    {
        if (!type.StartsWith('{'))
        {
            return $"{SqlText.Name(name)}: {id}";
        }

        JsonElement nested = JsonElement.Parse(type);
        string Part(string part) => Describe(part, nested.GetProperty($"{part}-id").GetInt32(), nested.GetProperty(part).ToString());
        IEnumerable<string> parts = nested.GetProperty("type").GetString() switch
        {
            "list" => [Part("element")],
            "map" => [Part("key"), Part("value")],
            _ => nested.GetProperty("fields").EnumerateArray().Select(field =>
                Describe(field.GetProperty("name").ToString(), field.GetProperty("id").GetInt32(), field.GetProperty("type").ToString())),
        };
        return $"{SqlText.Name(name)}: {{__duckdb_field_id: {id}, {SqlText.List(parts)}}}";
    }
}
