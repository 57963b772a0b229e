using System.Text.Json;
using Cairn.Tables;
using Cairn.Tables.Schemas;

namespace Cairn.Sql;

/// <summary>Puts names, texts and types into SQL.</summary>
internal static class SqlText
{
    public static string Name(string name) => $"\"{name.Replace("\"", "\"\"", StringComparison.Ordinal)}\"";

    public static string Text(string text) => $"'{text.Replace("'", "''", StringComparison.Ordinal)}'";

    public static string List(IEnumerable<string> items) => string.Join(", ", items);

    /// <summary>DuckDB's name of an Iceberg type.</summary>
    public static string Type(string type) => type switch
    {
        "boolean" or "int" or "long" or "float" or "double" or "date" or "time" or "timestamp" or "timestamptz" or "uuid" => type,
        "string" => "VARCHAR",
        ['{', ..] => Nested(JsonElement.Parse(type)),
        _ when type == "binary" || type.StartsWith("fixed[", StringComparison.Ordinal) => "BLOB",
        _ when ColumnTypes.FindDecimal(type) is var (precision, scale) => $"DECIMAL({precision}, {scale})",
        _ => throw TableException.Invalid($"The table has a column of type {type}, which Cairn cannot read."),
    };

    private static string Nested(JsonElement type)
    {
        static string Of(JsonElement parent, string name) => Type(parent.GetProperty(name).ToString());
        static string Field(JsonElement field) => $"{Name(field.GetProperty("name").ToString())} {Of(field, "type")}";
        return type.GetProperty("type").GetString() switch
        {
            "list" => $"{Of(type, "element")}[]",
            "map" => $"MAP({Of(type, "key")}, {Of(type, "value")})",
            _ => $"STRUCT({List(type.GetProperty("fields").EnumerateArray().Select(Field))})",
        };
    }
}
