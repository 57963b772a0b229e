using Cairn.Benchmarks.Http;
using Cairn.Benchmarks.Measurement;
using Cairn.Benchmarks.Minio;

namespace Cairn.Benchmarks.HardDisks;

/// <summary>Compares Cairn with MinIO on four modelled hard disks, and prints a Markdown table.</summary>
/// <remarks>
/// Method: one server runs at a time, and gets new disks for each row.
/// Failure: a failed request ends the benchmark.
/// </remarks>
internal sealed class HardDiskArea(HardDiskOptions options)
{
    public static int Run(string[] arguments) => AreaCommand.Run(
        arguments, HardDiskOptions.Usage, () => new HardDiskArea(HardDiskOptions.Parse(arguments)).RunAsync());

    private async Task RunAsync()
    {
        if (!Environment.IsPrivilegedProcess)
        {
            throw new InvalidOperationException("This benchmark mounts file systems, so run it as root.");
        }

        ModelDisk.Compile();
        Console.WriteLine(MachineDescription.Read());
        Console.WriteLine($"The model is {options.Model}, and MINIO_FS_OSYNC is {options.MinioSync}.");
        Console.WriteLine("Rate (ratio to MinIO); latency; the operations and time of all disks for one request.\n");
        Console.WriteLine($"| Row | MinIO | Cairn |{(options.Against is null ? "" : " Other build |")}");
        Console.WriteLine($"|---|---|---|{(options.Against is null ? "" : "---|")}");
        string[] builds = options.Against is { } other ? [ServerProcess.Cairn, other] : [ServerProcess.Cairn];
        foreach (DiskRow row in options.Rows)
        {
            DiskFigure minio = await MeasureAsync(row, options.Minio, StoreKind.Minio);
            List<string> cells = [row.Name, minio.Describe()];
            foreach (string build in builds)
            {
                cells.Add((await MeasureAsync(row, build, StoreKind.Cairn)).Describe(minio));
            }

            Console.WriteLine($"| {string.Join(" | ", cells)} |");
        }
    }

    private async Task<DiskFigure> MeasureAsync(DiskRow row, string program, StoreKind kind)
    {
        await using DiskStore store = new(program, kind, options);
        await store.CreateAsync();
        return await row.MeasureAsync(store);
    }
}
