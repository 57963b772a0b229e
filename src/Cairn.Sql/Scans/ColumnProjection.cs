using System.Text.Json;
using Cairn.Sql.Parquet;
using Cairn.Tables.Engine;
using Cairn.Tables.Schemas;

namespace Cairn.Sql.Scans;

/// <summary>Writes the SQL that turns a value of a Parquet file into a value of the table's present type.</summary>
/// <remarks>
/// DuckDB casts structures by the names of their fields. Iceberg matches them by id: writers escape names, and fields are added and
/// dropped. So each nested value is rebuilt field by field. See "Column Projection" in Iceberg's spec.
/// </remarks>
/// <param name="mapping">Matches the fields that have no ids.</param>
internal sealed class ColumnProjection(NameMapping? mapping)
{
    /// <param name="value">SQL for the value in the file.</param>
    /// <param name="field">Its schema in the file.</param>
    /// <param name="type">Its Iceberg type in the table.</param>
    /// <param name="depth">Keeps the parameters of nested lambdas apart.</param>
    public string Project(string value, ParquetField field, string type, int depth = 0)
    {
        // A plain cast would apply the time zone of the session, or treat bytes outside ASCII as escape sequences.
        bool isUtc = field.Kind is ParquetKind.UtcTime or ParquetKind.UtcNanoseconds;
        string projected = (type, field.Kind) switch
        {
            (['{', ..], _) => Rebuild(value, field, JsonElement.Parse(type), depth),
            ("timestamptz", _) when !isUtc => $"timezone('UTC', ({value})::TIMESTAMP)",
            ("timestamp", _) when isUtc => $"timezone('UTC', {value})",
            ("string", ParquetKind.Bytes) => $"decode({value})",
            ("binary", ParquetKind.Text) => $"encode({value})",
            _ => value,
        };
        return $"({projected})::{SqlText.Type(type)}";
    }

    private string Rebuild(string value, ParquetField field, JsonElement type, int depth)
    {
        string item = $"item{depth}";
        string Part(string sql, ParquetField own, string name) => Project(sql, own, type.GetProperty(name).ToString(), depth + 1);
        switch (type.GetProperty("type").GetString())
        {
            case "list":
                return field.Element is { } element ? $"list_transform({value}, lambda {item}: {Part(item, element, "element")})" : value;
            case "map":
                return field.Children is [{ Children: [var key, var entry] }]
                    ? $"map_from_entries(list_transform(map_entries({value}), lambda {item}: struct_pack("
                        + $"key := {Part($"({item}).key", key, "key")}, value := {Part($"({item}).value", entry, "value")})))"
                    : value;
            default:
                IEnumerable<string> members = type.GetProperty("fields").EnumerateArray().Select(one => Member(value, field, one, depth));
                return $"CASE WHEN {value} IS NOT NULL THEN struct_pack({SqlText.List(members)}) END";
        }
    }

    private string Member(string value, ParquetField structure, JsonElement member, int depth)
    {
        int id = member.GetProperty("id").GetInt32();
        string name = member.GetProperty("name").ToString();
        ParquetField? own = structure.Children.FirstOrDefault(
            child => child.Id is null ? NameMapping.Matches(mapping, id, name, child.Name) : child.Id == id);
        string type = member.GetProperty("type").ToString();
        string sql = own is null
            ? $"({DefaultSql.OfMember(member)})::{SqlText.Type(type)}"
            : Project($"struct_extract({value}, {SqlText.Text(own.Name)})", own, type, depth);
        return $"{SqlText.Name(name)} := {sql}";
    }
}
