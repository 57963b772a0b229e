using Cairn.Benchmarks.Minio;

namespace Cairn.Benchmarks.HardDisks;

/// <summary>The command line of the comparison on hard disks.</summary>
internal sealed record HardDiskOptions
{
    public static string Usage => $"""
        Usage: ./bench.sh hard-disks [OPTION VALUE]...
        It needs root, FUSE and 8 GiB in /dev/shm. All rows take about half an hour.
          --rows LIST          some of {string.Join(',', DiskRow.All.Select(row => row.Name))} (default: all)
          --model NAME         queued (the disks reorder requests and read ahead) or serial (default: queued)
          --minio-sync on|off  whether MinIO runs with MINIO_FS_OSYNC (default: off, as in MinIO)
          --minio PATH         the MinIO binary (default: the one that eng/programs.sh installs)
          --against PATH       another build of Cairn, as a further column
        Example: ./bench.sh hard-disks --rows get1m,rebuild
        """;

    public IReadOnlyList<DiskRow> Rows { get; private init; } = DiskRow.All;

    public string Model { get; private init; } = "queued";

    public string MinioSync { get; private init; } = "off";

    public string Minio { get; private init; } = new MinioOptions().Minio;

    public string? Against { get; private init; }

    /// <exception cref="FormatException">An option is unknown or has an invalid value.</exception>
    public static HardDiskOptions Parse(string[] arguments)
    {
        HardDiskOptions options = new();
        foreach (string[] pair in arguments.Chunk(2))
        {
            string value = pair.ElementAtOrDefault(1) ?? "";
            string[] list = value.Split(',');
            options = pair[0] switch
            {
                "--rows" when list.All(name => DiskRow.All.Any(row => row.Name == name)) =>
                    options with { Rows = [.. DiskRow.All.Where(row => list.Contains(row.Name))] },
                "--model" when value is "queued" or "serial" => options with { Model = value },
                "--minio-sync" when value is "on" or "off" => options with { MinioSync = value },
                "--minio" when File.Exists(value) => options with { Minio = Path.GetFullPath(value) },
                "--against" when File.Exists(value) => options with { Against = Path.GetFullPath(value) },
                _ => throw new FormatException(
                    $"{pair[0]} {value}: there is no such option, or it cannot have this value."),
            };
        }

        return options;
    }
}
