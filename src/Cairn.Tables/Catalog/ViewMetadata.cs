using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Cairn.Tables.Schemas;
using Cairn.Tables.Storage;

namespace Cairn.Tables.Catalog;

/// <summary>The definition of a view, stored as Iceberg view metadata of format version 1.</summary>
/// <param name="Sql">The query in DuckDB's dialect. It is checked again whenever it is used.</param>
/// <param name="Columns">The columns that the query had when the view was created, with DuckDB's names for their types.</param>
/// <param name="Reads">The tables and views that the query names.</param>
internal sealed record ViewMetadata(string Sql, IReadOnlyList<ColumnDeclaration> Columns, IReadOnlyList<TableName> Reads)
{
    private const string Dialect = "duckdb";
    private const string ColumnsProperty = "cairn.columns";
    private const string ReadsProperty = "cairn.reads";
    private const string ObjectsProperty = "cairn.objects";

    /// <summary>The objects that the query read when the view was created, and whose columns it therefore reveals.</summary>
    public IReadOnlyList<BucketReads> Objects { get; init; } = [];

    public static ViewMetadata Decode(ReadOnlySpan<byte> json, TableName name)
    {
        string what = $"The view {name}";
        try
        {
            JsonElement root = JsonElement.Parse(json);
            if (root.GetProperty("format-version").GetInt32() != 1)
            {
                throw new TableException(TableError.Damaged, $"A newer version of Cairn wrote the view {name}. Upgrade this node.");
            }

            int current = root.GetProperty("current-version-id").GetInt32();
            JsonElement query = root.GetProperty("versions").EnumerateArray()
                .First(version => version.GetProperty("version-id").GetInt32() == current)
                .GetProperty("representations").EnumerateArray()
                .First(representation => representation.GetProperty("dialect").ValueEquals(Dialect));
            T[] Property<T>(string key) =>
                JsonText.Decode<T[]>(Encoding.UTF8.GetBytes(root.GetProperty("properties").GetProperty(key).ToString()), what);
            return new ViewMetadata(
                query.GetProperty("sql").ToString(),
                Property<ColumnDeclaration>(ColumnsProperty),
                [.. Property<string>(ReadsProperty).Select(TableName.Parse)])
            {
                Objects = root.GetProperty("properties").TryGetProperty(ObjectsProperty, out _) ? Property<BucketReads>(ObjectsProperty) : [],
            };
        }
        catch (Exception failure) when (JsonText.IsMalformed(failure))
        {
            throw new TableException(TableError.Damaged, $"{what} cannot be read: {failure.Message} Drop or replace it.", failure);
        }
    }

    public byte[] Encode(string id, string location, DateTimeOffset now)
    {
        long nowMs = now.ToUnixTimeMilliseconds();
        JsonNode[] fields = [.. Columns.Select((column, index) => new JsonObject
        {
            ["id"] = index + 1,
            ["name"] = column.Name,
            ["required"] = false,
            ["type"] = SqlTypes.FindForResult(column.Type) ?? "string",
        })];
        return JsonText.Encode(new JsonObject
        {
            ["view-uuid"] = id,
            ["format-version"] = 1,
            ["location"] = location,
            ["schemas"] = new JsonArray(new JsonObject { ["schema-id"] = 0, ["type"] = "struct", ["fields"] = new JsonArray(fields) }),
            ["current-version-id"] = 1,
            ["versions"] = new JsonArray(new JsonObject
            {
                ["version-id"] = 1,
                ["schema-id"] = 0,
                ["timestamp-ms"] = nowMs,
                ["summary"] = new JsonObject { ["engine-name"] = "cairn" },
                ["default-namespace"] = new JsonArray(TableName.DefaultNamespace),
                ["representations"] = new JsonArray(new JsonObject { ["type"] = "sql", ["sql"] = Sql, ["dialect"] = Dialect }),
            }),
            ["version-log"] = new JsonArray(new JsonObject { ["timestamp-ms"] = nowMs, ["version-id"] = 1 }),
            ["properties"] = new JsonObject
            {
                [ColumnsProperty] = JsonText.EncodeText(Columns),
                [ReadsProperty] = JsonText.EncodeText(Reads.Select(name => name.ToString())),
                [ObjectsProperty] = JsonText.EncodeText(Objects),
            },
        });
    }
}
