using System.Text;
using Cairn.Tables.Engine;
using Cairn.Tables.Iceberg;
using Cairn.Tables.Schemas;

namespace Cairn.Tables.Catalog;

/// <summary>A table as of one commit.</summary>
internal sealed class TableState
{
    public TableState(string id, TableRoot root, string etag, TableMetadata metadata)
    {
        (Id, Root, ETag, Metadata) = (id, root, etag, metadata);
        IReadOnlyDictionary<string, string> properties = metadata.Properties;
        T? Decode<T>(string name) => properties.TryGetValue(name, out string? json)
            ? JsonText.Decode<T>(Encoding.UTF8.GetBytes(json), $"The property {name} in {root.Metadata}")
            : default;

        Name = TableName.Parse(properties[TableProperties.Name]);
        Created = DateTimeOffset.FromUnixTimeMilliseconds(Decode<long>(TableProperties.Created));
        Dropped = Decode<long?>(TableProperties.Dropped) is { } time ? DateTimeOffset.FromUnixTimeMilliseconds(time) : null;
        Settings = Decode<TableSettings>(TableProperties.Settings) ?? new();
        Folded = Decode<Dictionary<string, long>>(TableProperties.Folded) ?? [];
        Shape = new RowShape(metadata.Columns);
    }

    public string Id { get; }

    public TableRoot Root { get; }

    public string ETag { get; }

    public TableMetadata Metadata { get; }

    public TableName Name { get; }

    public DateTimeOffset Created { get; }

    public DateTimeOffset? Dropped { get; }

    public bool IsPurged => Metadata.Properties.ContainsKey(TableProperties.Purged);

    /// <summary>Cairn writes to it and looks after it. A table that another engine has made is only read.</summary>
    public bool IsManaged => Metadata.Properties.ContainsKey(TableProperties.Settings);

    public TableSettings Settings { get; }

    public IReadOnlyDictionary<string, long> Folded { get; }

    public RowShape Shape { get; }

    public FileTarget Target =>
        new(Metadata.Location, [.. Settings.SortBy.Where(name => Metadata.Columns.Any(column => column.Name == name))]);

    public bool IsCalled(TableName name) => Dropped is null && Name == name;

    public TableState RequireManaged() => IsManaged
        ? this
        : throw TableException.Invalid($"Another engine has made the table {Name}, so Cairn only reads it. Change it with that engine.");
}
