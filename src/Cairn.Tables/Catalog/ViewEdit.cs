using System.Text.Json;
using System.Text.Json.Nodes;

namespace Cairn.Tables.Catalog;

/// <summary>Builds the next Iceberg metadata of a view. CREATE VIEW and the REST catalog both use it.</summary>
internal sealed class ViewEdit(JsonObject root, DateTimeOffset now)
{
    // This is the default of Iceberg's property version.history.num-entries.
    private const int MaxVersions = 10;

    public string Id => (string)root["view-uuid"]!;

    public JsonObject Properties => root["properties"]!.AsObject();

    public JsonNode Version => Find("versions", "version-id", (int)root["current-version-id"]!);

    public JsonNode Schema => Find("schemas", "schema-id", (int)Version["schema-id"]!);

    public static ViewEdit Begin(string id, string location, DateTimeOffset now) => new(
        new JsonObject
        {
            ["view-uuid"] = id,
            ["format-version"] = 1,
            ["location"] = location,
            ["schemas"] = new JsonArray(),
            ["current-version-id"] = 0,
            ["versions"] = new JsonArray(),
            ["version-log"] = new JsonArray(),
            ["properties"] = new JsonObject(),
        },
        now);

    /// <summary>Returns the query of a version in Cairn's dialect, if it has one.</summary>
    public static string? FindSql(JsonNode version) => (string?)version["representations"]!.AsArray()
        .FirstOrDefault(representation => ViewMetadata.IsOwnDialect((string?)representation!["dialect"]))?["sql"];

    /// <summary>Returns the meaning of that query.</summary>
    public static SqlDialect FindDialect(JsonNode version) =>
        ViewDialect.Decode((string?)version["summary"]?[ViewDialect.Property]);

    /// <summary>Changes only one property of a view's metadata. Null removes it.</summary>
    public static byte[] SetProperty(byte[] metadata, string name, string? value)
    {
        JsonNode? view = JsonNode.Parse(metadata);
        JsonObject? properties = view?["properties"]?.AsObject();
        properties?.Remove(name);
        if (value is not null)
        {
            properties?.Add(name, value);
        }

        return JsonText.Encode(view);
    }

    public void SetLocation(string location) => root["location"] = location;

    public int AddSchema(JsonObject schema) => Add("schemas", "schema-id", schema, firstId: 0);

    public int AddVersion(JsonObject version, int schemaId)
    {
        Find("schemas", "schema-id", schemaId);
        version["schema-id"] = schemaId;
        version["timestamp-ms"] = (long?)version["timestamp-ms"] ?? now.ToUnixTimeMilliseconds();
        return Add("versions", "version-id", version, firstId: 1);
    }

    public void SetCurrent(int versionId)
    {
        Find("versions", "version-id", versionId);
        if ((int)root["current-version-id"]! != versionId)
        {
            root["current-version-id"] = versionId;
            ListOf("version-log").Add(new JsonObject { ["timestamp-ms"] = now.ToUnixTimeMilliseconds(), ["version-id"] = versionId });
        }
    }

    /// <summary>Drops other versions in Cairn's dialect, because they could name tables that a reader of the view may not see.</summary>
    public byte[] Finish()
    {
        JsonNode current = Version;
        JsonArray versions = ListOf("versions"), log = ListOf("version-log");
        JsonNode?[] kept = [current, .. versions.Where(old => old != current && FindSql(old!) is null).TakeLast(MaxVersions - 1)];
        bool IsUnused(JsonNode? entry, string idName) => !kept.Any(version => (int)version![idName]! == (int)entry![idName]!);
        versions.RemoveAll(version => IsUnused(version, "version-id"));
        ListOf("schemas").RemoveAll(schema => IsUnused(schema, "schema-id"));
        log.RemoveRange(0, Math.Max(log.Count - MaxVersions, log.ToList().FindLastIndex(entry => IsUnused(entry, "version-id")) + 1));
        return JsonText.Encode(root);
    }

    private JsonArray ListOf(string name) => root[name]!.AsArray();

    private JsonNode Find(string list, string idName, int id) =>
        ListOf(list).FirstOrDefault(entry => (int)entry![idName]! == id) ?? throw new JsonException($"{list} has no {id}.");

    private int Add(string list, string idName, JsonObject entry, int firstId)
    {
        int id = ListOf(list).Select(known => (int)known![idName]! + 1).DefaultIfEmpty(firstId).Max();
        entry[idName] = id;
        ListOf(list).Add(entry);
        return id;
    }
}
