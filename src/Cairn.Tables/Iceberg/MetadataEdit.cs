using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Cairn.Primitives.Clocks;
using Cairn.Tables.Schemas;

namespace Cairn.Tables.Iceberg;

/// <summary>Makes the next metadata file. Fields that it does not know stay as they are.</summary>
/// <remarks>The methods are the updates of Iceberg's REST catalog, so our commits and those of other engines take the same way.</remarks>
internal sealed class MetadataEdit
{
    public const int FirstPartitionFieldId = 1000;

    // Readers that have just read the root still find the file that it named.
    private const int EarlierFilesKept = 20;

    /// <summary>Separate processes and other engines commit too, and their clocks are not compared with the store's.</summary>
    private static readonly TimeSpan MaxSkew = TimeSpan.FromMinutes(15);

    private readonly JsonObject _root;
    private readonly long _nowMs;

    /// <param name="from">The present metadata.</param>
    /// <param name="time">The clock of this node.</param>
    /// <param name="mayBeBehind">Whether that clock may be behind the store's. It then moves no history back.</param>
    public MetadataEdit(TableMetadata from, TimeProvider time, bool mayBeBehind = false)
    {
        DateTimeOffset now = time.GetUtcNow();
        _root = JsonNode.Parse(from.Json)!.AsObject();
        long updatedMs = Math.Clamp((long)_root["last-updated-ms"]!, 0, DateTimeOffset.MaxValue.ToUnixTimeMilliseconds());
        DateTimeOffset updated = DateTimeOffset.FromUnixTimeMilliseconds(updatedMs);
        if (!mayBeBehind
            && updated.IsAheadOf(now, MaxSkew)
            && (updated - now > RecordedTime.MaxGap || !IsWithinHistory(from, now))
            && time.FindFormerTime() is null)
        {
            LimitHistory(now.ToUnixTimeMilliseconds() - 1);
        }

        // Readers refuse a history that goes back in time, and clocks of nodes differ.
        _nowMs = Math.Max(now.ToUnixTimeMilliseconds(), (long)_root["last-updated-ms"]! + 1);
    }

    /// <summary>Begins a table that has neither a schema nor a partitioning yet.</summary>
    public MetadataEdit(string tableId, string location, DateTimeOffset now)
    {
        _nowMs = now.ToUnixTimeMilliseconds();
        _root = JsonNode.Parse("""
            {"format-version":2,"last-sequence-number":0,"last-column-id":0,"current-schema-id":-1,"schemas":[],
             "default-spec-id":0,"partition-specs":[],"last-partition-id":999,"default-sort-order-id":0,
             "sort-orders":[{"order-id":0,"fields":[]}],"properties":{},"current-snapshot-id":-1,"refs":{},
             "snapshots":[],"snapshot-log":[],"metadata-log":[]}
            """)!.AsObject();
        _root["table-uuid"] = tableId;
        _root["location"] = location;
        _root["last-updated-ms"] = _nowMs;
    }

    public long NowMs => _nowMs;

    public bool IsVersion1 => (int)_root["format-version"]! == 1;

    /// <summary>A top-level field, for updates that only set a number or add to a list.</summary>
    public JsonNode? this[string name]
    {
        get => _root[name];
        set => _root[name] = value;
    }

    public JsonArray GetList(string name) => (_root[name] ??= new JsonArray()).AsArray();

    /// <summary>Null removes the property.</summary>
    public MetadataEdit SetProperty(string name, string? value)
    {
        JsonObject properties = _root["properties"]!.AsObject();
        if (value is null)
        {
            properties.Remove(name);
        }
        else
        {
            properties[name] = value;
        }

        return this;
    }

    /// <summary>Makes these the current columns. Those that stay keep what other engines have added to them, such as comments.</summary>
    public MetadataEdit SetColumns(IReadOnlyList<Column> columns)
    {
        JsonNode? current = FindCurrent("schemas", "schema-id", "current-schema-id");
        Dictionary<int, JsonNode?> known = current?["fields"]!.AsArray().ToDictionary(field => (int)field!["id"]!) ?? [];
        JsonArray fields = [];
        foreach (Column column in columns)
        {
            JsonNode field = known.GetValueOrDefault(column.Id)?.DeepClone() ?? new JsonObject { ["id"] = column.Id };
            field["name"] = column.Name;
            field["required"] = column.IsRequired;
            field["type"] = column.TypeAsJson();
            fields.Add(field);
        }

        _root["current-schema-id"] = AddSchema(new JsonObject { ["type"] = "struct", ["fields"] = fields });
        return ChangeRules(rules =>
        {
            foreach (Column column in columns)
            {
                rules[column.Id] = column.Rules;
            }
        });
    }

    /// <summary>
    /// Records the greatest values that new files have in SERIAL columns, so that no number is generated twice.
    /// </summary>
    public void AdvanceSerials(IReadOnlyList<DataFile> files) => ChangeRules(rules =>
    {
        foreach ((int id, ColumnRules own) in rules.Where(pair => pair.Value.LastSerial is not null).ToArray())
        {
            IEnumerable<long?> greatest = files.Select(file => file.FindGreatestInteger(id));
            rules[id] = own with { LastSerial = greatest.Append(own.LastSerial).Max() };
        }
    });

    public int AddSchema(JsonObject schema)
    {
        _root["last-column-id"] = Math.Max((int)_root["last-column-id"]!, HighestId(schema["fields"]));
        return AddNumbered("schemas", "schema-id", schema);
    }

    public int AddPartitionSpec(JsonObject spec)
    {
        int last = (int)_root["last-partition-id"]!;
        foreach (JsonNode? field in spec["fields"]?.AsArray() ?? [])
        {
            JsonObject described = field?.AsObject() ?? throw new JsonException("A partition field is null.");
            last = Math.Max(last, (int)(described["field-id"] ??= last + 1));
        }

        _root["last-partition-id"] = last;
        return AddNumbered("partition-specs", "spec-id", spec);
    }

    public int AddSortOrder(JsonObject order) => AddNumbered("sort-orders", "order-id", order);

    public void AddSnapshot(JsonObject snapshot)
    {
        long number = (long?)snapshot["sequence-number"] ?? 0;
        if (IsVersion1 ? number != 0 : number <= (long)_root["last-sequence-number"]!)
        {
            throw new TableException(TableError.Conflict, "The snapshot's sequence number does not fit. Reload the table and retry.");
        }

        GetList("snapshots").Add(snapshot);
        _root["last-sequence-number"] = number;
    }

    /// <summary>Points a branch or tag at a snapshot; null removes it.</summary>
    public MetadataEdit SetRef(string name, JsonObject? target)
    {
        JsonObject refs = _root["refs"]!.AsObject();
        long id = target is null ? -1 : (long?)target["snapshot-id"] ?? -1;
        refs.Remove(name);
        if (target is not null)
        {
            refs[name] = GetList("snapshots").Any(snapshot => (long?)snapshot!["snapshot-id"] == id)
                ? target
                : throw TableException.Invalid($"The table has no snapshot {id}.");
        }

        if (name == TableMetadata.MainBranch && id != (long)_root["current-snapshot-id"]!)
        {
            _root["current-snapshot-id"] = id;
            if (target is not null)
            {
                GetList("snapshot-log").Add(new JsonObject { ["timestamp-ms"] = _nowMs, ["snapshot-id"] = id });
            }
        }

        return this;
    }

    /// <summary>Moves a branch or tag, which keeps its retention settings.</summary>
    public MetadataEdit SetRef(string name, long snapshotId)
    {
        JsonObject target = _root["refs"]![name]?.DeepClone().AsObject()
            ?? new JsonObject { ["type"] = name == TableMetadata.MainBranch ? "branch" : "tag" };
        target["snapshot-id"] = snapshotId;
        return SetRef(name, target);
    }

    public void RemoveSnapshots(IReadOnlySet<long> ids)
    {
        bool IsRemoved(JsonNode? entry) => (long?)entry?["snapshot-id"] is { } id && ids.Contains(id);
        foreach (string name in _root["refs"]!.AsObject().Where(named => IsRemoved(named.Value)).Select(named => named.Key).ToArray())
        {
            SetRef(name, null);
        }

        GetList("snapshots").RemoveAll(IsRemoved);
        _root["statistics"]?.AsArray().RemoveAll(IsRemoved);
        _root["partition-statistics"]?.AsArray().RemoveAll(IsRemoved);
        // A history with a gap would name the wrong snapshot for the times in it.
        JsonArray history = GetList("snapshot-log");
        history.RemoveRange(0, history.ToList().FindLastIndex(IsRemoved) + 1);
    }

    /// <param name="previous">The address of the file that this one follows, if any.</param>
    public TableMetadata Finish(string? previous)
    {
        if (previous is not null)
        {
            JsonArray earlier = GetList("metadata-log");
            earlier.Add(new JsonObject { ["timestamp-ms"] = (long)_root["last-updated-ms"]!, ["metadata-file"] = previous });
            earlier.RemoveRange(0, Math.Max(0, earlier.Count - EarlierFilesKept));
        }

        _root.Remove("schema");
        _root.Remove("partition-spec");
        if (IsVersion1)
        {
            // Version 1 requires these copies.
            _root["schema"] = FindCurrent("schemas", "schema-id", "current-schema-id")?.DeepClone();
            _root["partition-spec"] = FindCurrent("partition-specs", "spec-id", "default-spec-id")?["fields"]?.DeepClone();
        }

        _root["last-updated-ms"] = _nowMs;
        return Preview();
    }

    /// <summary>The table as it is with the changes so far.</summary>
    public TableMetadata Preview() => new(Encoding.UTF8.GetBytes(_root.ToJsonString()));

    private static int HighestId(JsonNode? node) => node switch
    {
        JsonArray list => list.Select(HighestId).DefaultIfEmpty().Max(),
        JsonObject type => type
            .Select(pair => pair.Key is "id" or "element-id" or "key-id" or "value-id" ? (int?)pair.Value ?? 0 : HighestId(pair.Value))
            .DefaultIfEmpty().Max(),
        _ => 0,
    };

    private MetadataEdit ChangeRules(Action<Dictionary<int, ColumnRules>> change)
    {
        Dictionary<int, ColumnRules> rules =
            ColumnRulesCodec.Decode((string?)_root["properties"]![ColumnRulesCodec.Property]);
        change(rules);
        return SetProperty(ColumnRulesCodec.Property, ColumnRulesCodec.Encode(rules));
    }

    private JsonNode? FindCurrent(string listName, string idName, string currentName) =>
        GetList(listName).FirstOrDefault(entry => (int)entry![idName]! == (int)_root[currentName]!);

    /// <returns>The id of the new entry, or of an equal one that is there.</returns>
    private int AddNumbered(string listName, string idName, JsonObject entry)
    {
        JsonArray list = GetList(listName);
        entry["fields"] ??= new JsonArray();
        JsonNode? equal = list.FirstOrDefault(known => JsonNode.DeepEquals(known!["fields"], entry["fields"])
            && JsonNode.DeepEquals(known["identifier-field-ids"] ?? new JsonArray(), entry["identifier-field-ids"] ?? new JsonArray()));
        if (equal is null)
        {
            entry[idName] = list.Select(known => (int)known![idName]! + 1).DefaultIfEmpty().Max();
            list.Add(entry);
        }

        return (int)(equal ?? entry)[idName]!;
    }

    // Commits under a clock that was ahead all took place between the last true commit and the present. If the later entries
    // span more time than that, they are true and the present clock is behind.
    private static bool IsWithinHistory(TableMetadata table, DateTimeOffset now)
    {
        long nowMs = now.ToUnixTimeMilliseconds();
        long[] times = [.. table.History.Select(entry => entry.TimeMs)];
        int firstLater = Array.FindIndex(times, time => time > nowMs);
        return firstLater > 0 && times[^1] - times[firstLater] > nowMs - times[firstLater - 1] + MaxSkew.TotalMilliseconds;
    }

    // Otherwise, every later commit would be dated after the wrong time. Snapshots keep their own dates, so that none of
    // them expires early if it is the present clock that is wrong.
    private void LimitHistory(long maxMs)
    {
        _root["last-updated-ms"] = maxMs;
        foreach (JsonNode? entry in GetList("snapshot-log").Concat(GetList("metadata-log")))
        {
            entry!["timestamp-ms"] = Math.Min((long)entry["timestamp-ms"]!, maxMs);
        }
    }
}
