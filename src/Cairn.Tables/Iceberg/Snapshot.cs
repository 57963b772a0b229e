namespace Cairn.Tables.Iceberg;

/// <summary>A snapshot. Tables have hundreds, so only a few fields are kept from its summary.</summary>
internal sealed record Snapshot(long Id, long TimeMs, int? SchemaId, string ManifestList, string Operation, long Rows)
{
    public const string FlushField = "cairn.flush";

    public long? ParentId { get; init; }

    /// <summary>It only moves rows from the log into files. Earlier releases do not record this.</summary>
    public bool IsFlush { get; init; }
}
