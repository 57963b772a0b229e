using System.Numerics;
using Cairn.Tables.Storage;

namespace Cairn.Tables.Iceberg;

/// <summary>A Parquet file as a manifest describes it: rows, or the positions or keys of deleted rows.</summary>
/// <param name="Path">An s3 address.</param>
/// <param name="Rows">Rows in the file.</param>
/// <param name="SizeBytes">The size of the file.</param>
public sealed record DataFile(string Path, long Rows, long SizeBytes)
{
    /// <summary>The field id of the column file_path in a delete file. That of the column pos is one less.</summary>
    public const int PathFieldId = 2147483546;

    public bool IsDeletes { get; init; }

    /// <summary>The fields by which an equality delete file identifies rows. Empty for other files.</summary>
    public IReadOnlyList<int> EqualityIds { get; init; } = [];

    public bool IsEqualityDeletes => EqualityIds.Count > 0;

    public bool IsPositionDeletes => IsDeletes && !IsEqualityDeletes;

    /// <summary>The data sequence number, or 0 for a file that is not committed yet.</summary>
    public long SequenceNumber { get; init; }

    /// <summary>The snapshot that added the file, or 0 for a file that is not committed yet.</summary>
    public long SnapshotId { get; init; }

    /// <summary>Null if only the day is known, or if the manifest's tuple does not match its spec.</summary>
    public Partition? Partition { get; init; }

    public ColumnCounts Counts { get; init; } = ColumnCounts.None;

    /// <summary>The partition, in days since 1970; null in tables that are not partitioned by day.</summary>
    public int? Day { get; init; }

    /// <summary>The values of its identity partitions as Avro has them, by the id of the column. The file may lack such a column.</summary>
    public IReadOnlyDictionary<int, object>? PartitionValues { get; init; }

    /// <summary>For deletes: the one data file whose rows they are; null if they may be of several.</summary>
    public string? ReferencedPath { get; init; }

    /// <summary>By field id, in Iceberg's binary form of single values.</summary>
    public IReadOnlyDictionary<int, byte[]> LowerBounds { get; init; } = new Dictionary<int, byte[]>();

    public IReadOnlyDictionary<int, byte[]> UpperBounds { get; init; } = new Dictionary<int, byte[]>();

    /// <summary>The key in the bucket.</summary>
    public string Key => StoreKeys.KeyOf(Path);

    /// <summary>Tells the file from others that an engine has stored under the same path, before or after it.</summary>
    public string Identity => $"{SnapshotId} {SizeBytes} {Path}";

    internal TableException UnknownPartition() =>
        TableException.Invalid($"The partition of the file {Path} does not match its spec. Compact the table with another engine.");

    /// <summary>Reads the upper bound of an integer column, which has four or eight little-endian bytes.</summary>
    public long? FindGreatestInteger(int columnId) =>
        UpperBounds.TryGetValue(columnId, out byte[]? bound) ? (long)new BigInteger(bound) : null;
}
