using System.Text;
using Cairn.Tables.Iceberg;
using Cairn.Tables.Schemas;

namespace Cairn.Tables.Catalog;

/// <summary>A table as of one commit.</summary>
internal sealed class TableState
{
    public TableState(string id, TableRoot root, string etag, TableMetadata metadata)
    {
        (Root, Metadata) = (root, metadata);
        IReadOnlyDictionary<string, string> properties = metadata.Properties;
        T? Decode<T>(string name) => properties.TryGetValue(name, out string? json)
            ? JsonText.Decode<T>(Encoding.UTF8.GetBytes(json), $"The property {name} in {root.Metadata}")
            : default;

        Created = DateTimeOffset.FromUnixTimeMilliseconds(Decode<long>(TableProperties.Created));
        Successor = Decode<Successor>(StagedProperties.Successor);
        Outline = new TableOutline
        {
            Id = id,
            ETag = etag,
            Version = root.Version,
            Horizon = Decode<long>(TableProperties.Horizon),
            Name = TableName.Parse(properties[TableProperties.Name]),
            Dropped = Decode<long?>(TableProperties.Dropped) is { } time ? DateTimeOffset.FromUnixTimeMilliseconds(time) : null,
            IsManaged = properties.ContainsKey(TableProperties.Settings),
            Settings = Decode<TableSettings>(TableProperties.Settings) ?? new(),
            Folded = Decode<Dictionary<string, long>>(TableProperties.Folded) ?? [],
            Offsets = Decode<Dictionary<string, PartitionOffset>>(TableProperties.Offsets) ?? [],
            IsFenced = properties.ContainsKey(TableProperties.Fence),
            SchemaId = metadata.SchemaId,
            Shape = new RowShape(metadata.Columns),
            HasAllSpellings = properties.ContainsKey(TableProperties.AllSpellings),
            Spellings = Spellings.Decode(
                properties.GetValueOrDefault(TableProperties.Spellings), $"The property {TableProperties.Spellings} in {root.Metadata}"),
        };
    }

    public TableOutline Outline { get; }

    public string Id => Outline.Id;

    public TableRoot Root { get; }

    public string ETag => Outline.ETag;

    public TableMetadata Metadata { get; }

    public TableName Name => Outline.Name;

    public DateTimeOffset Created { get; }

    public DateTimeOffset? Dropped => Outline.Dropped;

    public bool IsPurged => Metadata.Properties.ContainsKey(TableProperties.Purged);

    /// <inheritdoc cref="TableProperties.PurgeFence"/>
    public string? PurgeFence => Metadata.Properties.GetValueOrDefault(TableProperties.PurgeFence);

    public bool IsPurging => Metadata.Properties.ContainsKey(TableProperties.Purging);

    /// <summary>A session has created the table, which is temporary or not committed yet.</summary>
    public bool IsStaged => Metadata.Properties.ContainsKey(StagedProperties.Staged);

    /// <summary>The table that has last replaced this one.</summary>
    public Successor? Successor { get; }

    /// <summary>Null for a committed state.</summary>
    public TableDraft? Draft { get; init; }

    /// <summary>A state holds the metadata file, and about as much again that was parsed from it.</summary>
    public long SizeBytes => Outline.SizeBytes + (2L * Metadata.Json.Length);

    public bool IsManaged => Outline.IsManaged;

    public bool IsMaintained => IsManaged || Metadata.Properties.GetValueOrDefault(TableProperties.Maintenance) == "true";

    /// <summary>Cairn expires snapshots and deletes unused files. An engine disables this for a table that shares its files.</summary>
    public bool CollectsGarbage => IsManaged || (IsMaintained
        && Metadata.Properties.GetValueOrDefault("gc.enabled", "true").Equals("true", StringComparison.OrdinalIgnoreCase));

    public TableSettings Settings => Outline.Settings;

    public IReadOnlyDictionary<string, long> Folded => Outline.Folded;

    public FileTarget Target => new(Metadata.Location, SettingRules.FindSortColumns(Settings, Metadata.Columns));

    public bool IsCalled(TableName name) => Outline.IsCalled(name);

    /// <summary>Whether a purge or a restore of the bucket may have removed files that were written for an earlier state.</summary>
    public bool HasUndone(TableState earlier) => Root.Includes(earlier.Root) == false || PurgeFence != earlier.PurgeFence;

    public TableState RequireManaged()
    {
        Outline.RequireManaged();
        return this;
    }
}
