using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Cairn.Tables.Schemas;
using Cairn.Tables.Storage;

namespace Cairn.Tables.Catalog;

/// <summary>The definition of a view, stored as Iceberg view metadata of format version 1.</summary>
/// <param name="Sql">The query. It is checked again whenever it is used.</param>
/// <param name="Columns">The columns that the query had when the view was created, with DuckDB's names for their types.</param>
/// <param name="Reads">The tables and views that the query names.</param>
internal sealed record ViewMetadata(string Sql, IReadOnlyList<ColumnDeclaration> Columns, IReadOnlyList<TableName> Reads)
{
    private const string OwnDialect = "duckdb";
    private const string ColumnsProperty = "cairn.columns";
    private const string ReadsProperty = "cairn.reads";
    private const string ObjectsProperty = "cairn.objects";

    /// <summary>The objects that the query read when the view was created, and whose columns it therefore reveals.</summary>
    public IReadOnlyList<BucketReads> Objects { get; init; } = [];

    public string Dialect { get; private init; } = OwnDialect;

    /// <summary>The dialect and the time zone of the session that created the view.</summary>
    public SqlDialect Meaning { get; init; } = SqlDialect.Native;

    /// <summary>Identifies a stored definition. A rename keeps it, and a new query changes it.</summary>
    public string DefinitionId { get; private init; } = "";

    /// <summary>The properties of a stored view.</summary>
    public IReadOnlyDictionary<string, string> Properties { get; private init; } = new Dictionary<string, string>();

    public static bool IsOwnDialect(string? dialect) =>
        OwnDialect.Equals(dialect, StringComparison.OrdinalIgnoreCase) || dialect == ViewDialect.Postgres;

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
            JsonElement version = root.GetProperty("versions").EnumerateArray()
                .First(each => each.GetProperty("version-id").GetInt32() == current);
            JsonElement query = version.GetProperty("representations").EnumerateArray()
                .MaxBy(representation => IsOwnDialect(representation.GetProperty("dialect").GetString()));
            T[] Property<T>(string key) =>
                JsonText.Decode<T[]>(Encoding.UTF8.GetBytes(root.GetProperty("properties").GetProperty(key).ToString()), what);
            return new ViewMetadata(
                query.GetProperty("sql").ToString(),
                Property<ColumnDeclaration>(ColumnsProperty),
                [.. Property<string>(ReadsProperty).Select(TableName.Parse)])
            {
                DefinitionId = $"{root.GetProperty("view-uuid")}/{current}",
                Properties = root.GetProperty("properties").Deserialize<Dictionary<string, string>>()!,
                Dialect = query.GetProperty("dialect").ToString(),
                Meaning = ViewEdit.FindDialect(JsonObject.Create(version)!),
                Objects = root.GetProperty("properties").TryGetProperty(ObjectsProperty, out _)
                    ? Property<BucketReads>(ObjectsProperty)
                    : [],
            };
        }
        catch (Exception failure) when (JsonText.IsMalformed(failure))
        {
            throw new TableException(TableError.Damaged, $"{what} cannot be read: {failure.Message} Drop or replace it.", failure);
        }
    }

    /// <summary>The same text can mean something else in another dialect, so Cairn runs only its own.</summary>
    public string RequireSql(TableName name) => IsOwnDialect(Dialect) ? Sql : throw TableException.Invalid(
        $"The view {name} is written in the SQL dialect {Dialect}. Query it with that engine, or add a representation in {OwnDialect}.");

    /// <summary>Stores what Cairn has derived from the query.</summary>
    public void WriteProperties(ViewEdit edit)
    {
        edit.Properties[ColumnsProperty] = JsonText.EncodeText(Columns);
        edit.Properties[ReadsProperty] = JsonText.EncodeText(Reads.Select(name => name.ToString()));
        edit.Properties[ObjectsProperty] = JsonText.EncodeText(Objects);
    }

    public byte[] Encode(ViewEdit edit)
    {
        JsonNode[] fields = [.. Columns.Select((column, index) => new JsonObject
        {
            ["id"] = index + 1,
            ["name"] = column.Name,
            ["required"] = false,
            ["type"] = SqlTypes.FindForResult(column.Type) ?? "string",
        })];
        int schemaId = edit.AddSchema(new JsonObject { ["type"] = "struct", ["fields"] = new JsonArray(fields) });
        JsonObject version = new()
        {
            ["summary"] = new JsonObject { ["engine-name"] = "cairn" },
            ["default-namespace"] = new JsonArray(TableName.DefaultNamespace),
            ["representations"] = new JsonArray(new JsonObject { ["type"] = "sql", ["sql"] = Sql, ["dialect"] = Dialect }),
        };
        if (Meaning.IsPostgres)
        {
            version["summary"]![ViewDialect.Property] = ViewDialect.Encode(Meaning);
            version["representations"]![0]!["dialect"] = ViewDialect.IsExclusive(Meaning) ? ViewDialect.Postgres : Dialect;
        }

        edit.SetCurrent(edit.AddVersion(version, schemaId));
        WriteProperties(edit);
        return edit.Finish();
    }
}
