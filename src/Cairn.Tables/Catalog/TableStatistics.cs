namespace Cairn.Tables.Catalog;

public sealed record TableStatistics
{
    /// <summary>In files and in the log. With unique ids, a replaced row counts until the log is folded.</summary>
    public long Rows { get; init; }

    public long LogRows { get; init; }

    public long Files { get; init; }

    public long SizeBytes { get; init; }

    public DateTimeOffset? OldestRow { get; init; }

    public DateTimeOffset? NewestRow { get; init; }

    public DateTimeOffset? LastWrite { get; init; }
}
