namespace Cairn.Backup.Format;

/// <summary>Histories in the order of their keys. A history hides that of the same key in older layers.</summary>
public sealed record CatalogueLayer(BlockAddress Index, long KeyCount);
