using Cairn.Tables.Iceberg;

namespace Cairn.Tables.Maintenance;

/// <summary>Some data files that become one, or one data file whose delete files become one.</summary>
internal sealed record CompactionStep(IReadOnlyList<ScanFile> Files, bool MergesOnlyDeletes = false)
{
    public IEnumerable<DataFile> Replaced => MergesOnlyDeletes ? Files[0].Deletes : Files.Select(scan => scan.File);

    public long ReplacedBytes => Replaced.Sum(file => file.SizeBytes);
}
