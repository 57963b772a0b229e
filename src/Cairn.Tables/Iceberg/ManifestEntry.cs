namespace Cairn.Tables.Iceberg;

internal sealed record ManifestEntry(EntryStatus Status, long SnapshotId, long SequenceNumber, long FileSequenceNumber, DataFile File)
{
    /// <summary>A table that is partitioned by day has only the spec 0.</summary>
    public long SpecId => File.Partition?.SpecId ?? 0;
}
