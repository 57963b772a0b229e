using System.Text;
using System.Text.Json;
using Cairn.Tables;
using Cairn.Tables.Engine;

namespace Cairn.Sql.Scans;

/// <summary>Writes the SQL for the initial default of a field, which is its value in files that lack it.</summary>
/// <remarks>See: "Default values" and "JSON single-value serialization" in Iceberg's specification.</remarks>
internal static class DefaultSql
{
    /// <param name="json">The default as JSON, or null if the field has none.</param>
    /// <param name="type">The Iceberg type of the field.</param>
    public static string Constant(string? json, string type)
    {
        try
        {
            return json is null ? "NULL" : Value(JsonElement.Parse(json), type);
        }
        catch (Exception failure) when (JsonText.IsMalformed(failure))
        {
            throw TableException.Invalid($"The default value {json} of a column does not have the column's type. "
                + "Drop the column with the engine that added it.");
        }
    }

    /// <summary>Returns the default of a member of a structure, given the member's entry in the schema.</summary>
    public static string OfMember(JsonElement member) => Constant(
        member.TryGetProperty("initial-default", out JsonElement value) ? value.GetRawText() : null,
        member.GetProperty("type").ToString());

    private static string Value(JsonElement value, string type)
    {
        string sqlType = SqlText.Type(type);
        string text = value.ToString();
        string sql = type switch
        {
            _ when value.ValueKind == JsonValueKind.Null => "NULL",
            ['{', ..] => Nested(value, JsonElement.Parse(type)),
            _ when sqlType == "BLOB" => $"unhex({SqlText.Text(text)})",

            // A literal cannot contain NUL.
            _ when text.Contains('\0') => $"decode(unhex('{Convert.ToHexString(Encoding.UTF8.GetBytes(text))}'))",
            _ => SqlText.Text(text),
        };
        return $"({sql})::{sqlType}";
    }

    private static string Nested(JsonElement value, JsonElement type)
    {
        string List(JsonElement items, string part) =>
            $"[{SqlText.List(items.EnumerateArray().Select(item => Value(item, type.GetProperty(part).ToString())))}]";
        return type.GetProperty("type").GetString() switch
        {
            "list" => List(value, "element"),
            "map" => $"map({List(value.GetProperty("keys"), "key")}, {List(value.GetProperty("values"), "value")})",
            _ => $"struct_pack({SqlText.List(type.GetProperty("fields").EnumerateArray().Select(Member))})",
        };

        string Member(JsonElement member)
        {
            string sql = value.TryGetProperty(member.GetProperty("id").ToString(), out JsonElement own)
                ? Value(own, member.GetProperty("type").ToString())
                : OfMember(member);
            return $"{SqlText.Name(member.GetProperty("name").ToString())} := {sql}";
        }
    }
}
