using System.Globalization;
using Cairn.Benchmarks.Http;

namespace Cairn.Benchmarks.Aged;

/// <summary>Measures stores that have aged: many versions, delete markers, buckets or abandoned uploads.</summary>
/// <remarks>
/// CAIRN_EXECUTABLE selects the build. With --stores, the filled drives are kept and used again, so that two builds
/// are measured on copies of the same drives.
/// See: docs/design/scale.md.
/// </remarks>
internal static class AgedArea
{
    private static readonly Dictionary<string, (int Size, Func<AgedStore, Task> MeasureAsync)> Shapes = new()
    {
        ["versions"] = (50_000, VersionShape.MeasureRequestsAsync),
        ["expiry"] = (50_000, VersionShape.MeasureExpiryAsync),
        ["rebuild"] = (50_000, VersionShape.MeasureRebuildAsync),
        ["catch-up"] = (50_000, VersionShape.MeasureCatchUpAsync),
        ["markers"] = (500_000, MarkerShape.MeasureAsync),
        ["buckets"] = (5_000, BucketShape.MeasureAsync),
        ["uploads"] = (20_000, UploadShape.MeasureAsync),
    };

    public static int Run(string[] arguments)
    {
        Dictionary<string, string> options = new()
        {
            ["--shapes"] = string.Join(',', Shapes.Keys),
            ["--percent"] = "100",
            ["--stores"] = "",
        };
        foreach (string[] pair in arguments.Chunk(2))
        {
            if (pair is not [string name, string value] || !options.ContainsKey(name))
            {
                return PrintUsage();
            }

            options[name] = value;
        }

        string[] shapes = options["--shapes"].Split(',');
        bool isNumber = int.TryParse(options["--percent"], CultureInfo.InvariantCulture, out int percent);
        if (!isNumber || percent is < 1 or > 1000 || !shapes.All(Shapes.ContainsKey))
        {
            return PrintUsage();
        }

        using ChildProcesses children = new();
        try
        {
            RunAsync(shapes, percent, options["--stores"]).GetAwaiter().GetResult();
            return 0;
        }
        catch (Exception failure) when (failure is InvalidOperationException || ChildProcesses.IsInterrupted)
        {
            Console.Error.WriteLine(ChildProcesses.IsInterrupted ? "The benchmark was interrupted." : failure.Message);
            return 1;
        }
    }

    private static async Task RunAsync(string[] shapes, int percent, string stores)
    {
        Environment.SetEnvironmentVariable("MINIO_PROMETHEUS_AUTH_TYPE", "public");
        Environment.SetEnvironmentVariable("CAIRN_CONSOLE_ADDRESS", "off");
        string scratch = ServerProcess.PickFolder("/dev/shm");
        Directory.CreateDirectory(scratch);
        try
        {
            Console.WriteLine("| Shape | Size | Operation | Server CPU, s | Wall time, s | Peak memory, MiB |");
            Console.WriteLine("|---|---|---|---|---|---|");
            foreach (string shape in shapes)
            {
                int size = Shapes[shape].Size / 100 * percent;
                AgedStore store = new(shape, size, stores.Length > 0 ? stores : scratch, $"{scratch}/copy");
                await Shapes[shape].MeasureAsync(store);
            }
        }
        finally
        {
            Directory.Delete(scratch, recursive: true);
        }
    }

    private static int PrintUsage()
    {
        Console.Error.WriteLine($"The options are --shapes (some of {string.Join(',', Shapes.Keys)}), "
            + "--percent (1 to 1000, of the full size) and --stores (a folder that keeps the filled drives).");
        return 2;
    }
}
