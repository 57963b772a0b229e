using System.Globalization;
using System.Text.Json;
using Cairn.Tables.Schemas;

namespace Cairn.Tables.Iceberg;

/// <summary>An Iceberg metadata file of format version 1 or 2. It never changes; MetadataEdit makes the next one.</summary>
internal sealed class TableMetadata
{
    public const string MoreLocationsProperty = "cairn.more-locations";

    /// <summary>Throws what JsonText.IsMalformed knows if the file has another shape.</summary>
    public TableMetadata(byte[] json)
    {
        using JsonDocument document = JsonDocument.Parse(json);
        JsonElement root = document.RootElement;
        Json = json;
        FormatVersion = root.GetProperty("format-version").GetInt32();
        Location = Text(root, "location");
        LastSequenceNumber = root.GetProperty("last-sequence-number").GetInt64();
        UpdatedMs = Number(root, "last-updated-ms") ?? 0;
        LastColumnId = root.GetProperty("last-column-id").GetInt32();
        SchemaId = root.GetProperty("current-schema-id").GetInt32();
        Properties = Texts(root, "properties");
        MoreLocations = Properties.GetValueOrDefault(MoreLocationsProperty)?.Split(' ') ?? [];
        NameMapping? mapping = FindMapping(Properties);
        Schemas = Items(root, "schemas")
            .ToDictionary(schema => schema.GetProperty("schema-id").GetInt32(), schema => ReadColumns(schema, mapping));
        Schemas = ColumnRulesCodec.Attach(Schemas, Properties);
        Columns = Schemas[SchemaId];
        SchemaJson = Items(root, "schemas").First(schema => schema.GetProperty("schema-id").GetInt32() == SchemaId).GetRawText();
        Snapshots = [.. Items(root, "snapshots").Select(ReadSnapshot)];
        Refs = root.GetProperty("refs").EnumerateObject()
            .ToDictionary(named => named.Name, named => named.Value.GetProperty("snapshot-id").GetInt64());
        Retentions = root.GetProperty("refs").EnumerateObject().ToDictionary(named => named.Name, named => new RefRetention(
            Number(named.Value, "min-snapshots-to-keep"),
            Number(named.Value, "max-snapshot-age-ms"),
            Number(named.Value, "max-ref-age-ms")));
        Branches = root.GetProperty("refs").EnumerateObject()
            .Where(named => AnyText(named.Value, "type") == "branch").Select(named => named.Name).ToHashSet();
        StatisticsFiles = [.. root.EnumerateObject().Where(list => list.Name is "statistics" or "partition-statistics")
            .SelectMany(list => list.Value.EnumerateArray()).Select(file => AnyText(file, "statistics-path"))];
        Dictionary<long, Snapshot> byId = Snapshots.ToDictionary(snapshot => snapshot.Id);
        Current = Refs.TryGetValue(MainBranch, out long current) ? byId[current] : null;
        History = [.. Items(root, "snapshot-log")
            .Select(entry => (entry.GetProperty("timestamp-ms").GetInt64(), entry.GetProperty("snapshot-id").GetInt64()))];
        EarlierFiles = [.. Items(root, "metadata-log").Select(entry => Text(entry, "metadata-file"))];
        JsonElement[] specs = [.. Items(root, "partition-specs")];
        Specs = specs.ToDictionary(spec => spec.GetProperty("spec-id").GetInt64(), ReadSpec);
        IsPartitionedByDay = specs is [var only] && only.GetProperty("spec-id").GetInt32() == 0
            && Items(only, "fields").ToArray() is [var field] && Text(field, "transform") == "day"
            && field.GetProperty("source-id").GetInt32() == FixedColumns.Timestamp.Id;
    }

    public static string MainBranch => "main";

    public byte[] Json { get; }

    public int FormatVersion { get; }

    public string Location { get; }

    /// <summary>Further locations with files of the table. Trino writes each replacement of a table to a new one.</summary>
    public IReadOnlyList<string> MoreLocations { get; }

    public long LastSequenceNumber { get; }

    public long UpdatedMs { get; }

    public int LastColumnId { get; }

    public int SchemaId { get; }

    public string SchemaJson { get; }

    public IReadOnlyDictionary<int, IReadOnlyList<Column>> Schemas { get; }

    public IReadOnlyList<Column> Columns { get; }

    public IReadOnlyDictionary<string, string> Properties { get; }

    /// <summary>In the order of their commits.</summary>
    public IReadOnlyList<Snapshot> Snapshots { get; }

    public Snapshot? Current { get; }

    /// <summary>Branches and tags.</summary>
    public IReadOnlyDictionary<string, long> Refs { get; }

    /// <summary>By the names of branches and tags.</summary>
    public IReadOnlyDictionary<string, RefRetention> Retentions { get; }

    public IReadOnlySet<string> Branches { get; }

    public IReadOnlyDictionary<long, PartitionSpec> Specs { get; }

    public IReadOnlyList<string> StatisticsFiles { get; }

    /// <summary>When each snapshot became the current one.</summary>
    public IReadOnlyList<(long TimeMs, long SnapshotId)> History { get; }

    public IReadOnlyList<string> EarlierFiles { get; }

    /// <summary>The day of the timestamp is the only partitioning that the table ever had.</summary>
    public bool IsPartitionedByDay { get; }

    /// <summary>Finds a field in the current schema, or else in the newest schema that has it.</summary>
    public SchemaField? FindField(int id) => Columns.Concat(Schemas.OrderByDescending(schema => schema.Key).SelectMany(pair => pair.Value))
        .SelectMany(SchemaField.ListIn)
        .FirstOrDefault(field => field.Id == id);

    public Snapshot? FindSnapshot(long id) => Snapshots.FirstOrDefault(snapshot => snapshot.Id == id);

    /// <summary>The snapshot that was current at a time; before the history begins, the newest kept one that is not younger.</summary>
    public Snapshot? FindSnapshot(DateTimeOffset time)
    {
        long timeMs = time.ToUnixTimeMilliseconds();
        return History.Any(entry => entry.TimeMs <= timeMs)
            ? FindSnapshot(History.Last(entry => entry.TimeMs <= timeMs).SnapshotId)
            : Snapshots.LastOrDefault(snapshot => snapshot.TimeMs <= timeMs) is { } kept && !IsOnlyOnOtherBranch(kept.Id) ? kept : null;
    }

    /// <summary>Such a snapshot may have rows that were never on the main branch.</summary>
    private bool IsOnlyOnOtherBranch(long id)
    {
        Dictionary<long, long?> parents = Snapshots.ToDictionary(snapshot => snapshot.Id, snapshot => snapshot.ParentId);
        bool Reaches(long? next)
        {
            while (next is { } child && child != id && parents.Remove(child, out long? parent))
            {
                next = parent;
            }

            return next == id;
        }

        return !Reaches(Current?.Id) && Branches.Any(name => Reaches(Refs[name]));
    }

    private static PartitionSpec ReadSpec(JsonElement spec) => new(
        [.. Items(spec, "fields").Select(field => new PartitionField(
            int.CreateSaturating(Number(field, "field-id") ?? -1),
            int.CreateSaturating(Number(field, "source-id") ?? -1),
            AnyText(field, "name"),
            AnyText(field, "transform")))],
        spec.GetProperty("fields").GetRawText());

    private static Snapshot ReadSnapshot(JsonElement snapshot)
    {
        string Summary(string name) => snapshot.TryGetProperty("summary", out JsonElement summary) ? AnyText(summary, name) : "";
        long Total(string name) => long.TryParse(Summary(name), CultureInfo.InvariantCulture, out long total) ? total : 0;
        return new Snapshot(
            snapshot.GetProperty("snapshot-id").GetInt64(),
            snapshot.GetProperty("timestamp-ms").GetInt64(),
            snapshot.TryGetProperty("schema-id", out JsonElement id) && id.ValueKind == JsonValueKind.Number ? id.GetInt32() : null,
            Text(snapshot, "manifest-list"),
            Summary("operation"),
            Total("total-records") - Total("total-position-deletes"))
        {
            ParentId = Number(snapshot, "parent-snapshot-id"),
            IsFlush = Summary(Snapshot.FlushField) == "true",
        };
    }

    // An earlier release stored any text in this property. Such a table still opens, and its files are matched by name.
    private static NameMapping? FindMapping(IReadOnlyDictionary<string, string> properties)
    {
        try
        {
            return properties.TryGetValue(NameMapping.Property, out string? json) ? NameMapping.Parse(json) : null;
        }
        catch (Exception failure) when (JsonText.IsMalformed(failure))
        {
            return null;
        }
    }

    private static IReadOnlyList<Column> ReadColumns(JsonElement schema, NameMapping? mapping) =>
    [
        .. Items(schema, "fields").Select(field => new Column(
            field.GetProperty("id").GetInt32(),
            Text(field, "name"),
            field.GetProperty("type").ToString(),
            field.GetProperty("required").GetBoolean())
        {
            Mapping = mapping,
            InitialDefault =
                field.TryGetProperty("initial-default", out JsonElement value) ? value.GetRawText() : null,
        }),
    ];

    private static string Text(JsonElement parent, string name) =>
        parent.GetProperty(name).GetString() ?? throw new JsonException($"{name} is null.");

    private static string AnyText(JsonElement parent, string name) =>
        parent.TryGetProperty(name, out JsonElement value) ? value.ToString() : "";

    private static long? Number(JsonElement parent, string name) =>
        parent.TryGetProperty(name, out JsonElement value) && value.ValueKind == JsonValueKind.Number && value.TryGetInt64(out long number)
            ? number
            : null;

    private static JsonElement.ArrayEnumerator Items(JsonElement parent, string name) => parent.GetProperty(name).EnumerateArray();

    private static Dictionary<string, string> Texts(JsonElement parent, string name) =>
        parent.GetProperty(name).EnumerateObject().ToDictionary(pair => pair.Name, pair => pair.Value.ToString());
}
