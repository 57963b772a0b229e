namespace Cairn.Tables.Iceberg;

/// <summary>A snapshot. Tables have hundreds, so only the operation and the number of rows are kept from its summary.</summary>
internal sealed record Snapshot(long Id, long TimeMs, int? SchemaId, string ManifestList, string Operation, long Rows)
{
    public long? ParentId { get; init; }
}
