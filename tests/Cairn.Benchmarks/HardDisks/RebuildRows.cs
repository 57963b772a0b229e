using System.Diagnostics;
using Cairn.Benchmarks.Http;
using Cairn.Benchmarks.Minio;
using Cairn.Drives.Format;

namespace Cairn.Benchmarks.HardDisks;

/// <summary>Measures how many shards of 256 KiB reach an emptied disk in a second.</summary>
internal static class RebuildRows
{
    private const int Objects = 4_000;
    private const int FirstShards = 20;

    private static readonly string Stored = $"--size 512KiB --objects {Objects}";
    private static readonly string Readers = $"--op get -c 64 --reuse --duration 10s {Stored}";
    private static readonly TimeSpan StartLimit = TimeSpan.FromMinutes(3);

    public static async Task<DiskFigure> MeasureAloneAsync(DiskStore store)
    {
        await store.FillAndStopAsync(Stored);
        int first = await BeginRebuildAsync(store);
        DiskCounts before = store.Count();
        long began = Stopwatch.GetTimestamp();
        await Task.Delay(TimeSpan.FromSeconds(10));
        int rebuilt = CountShards(store) - first;
        return new DiskFigure(
            rebuilt / Stopwatch.GetElapsedTime(began).TotalSeconds, store.Count().Since(before).DescribePer(rebuilt));
    }

    /// <summary>Also compares the rate of the readers with their rate on four healthy disks.</summary>
    public static async Task<DiskFigure> MeasureBesideClientsAsync(DiskStore store)
    {
        await store.FillAndStopAsync(Stored);
        await store.StartAsync();
        await store.RestAndSlowDownAsync();
        double healthy = (await store.LoadAsync(Readers)).OperationsPerSecond;
        await store.StopAsync();
        int first = await BeginRebuildAsync(store);
        long began = Stopwatch.GetTimestamp();
        LoadReport report = await store.LoadAsync(Readers);
        return new DiskFigure(
            (CountShards(store) - first) / Stopwatch.GetElapsedTime(began).TotalSeconds,
            $"{report.OperationsPerSecond:N1} GETs a second, against {healthy:N1} on healthy disks");
    }

    /// <returns>The number of shards that the disk already has.</returns>
    private static async Task<int> BeginRebuildAsync(DiskStore store)
    {
        store.Disks[^1].Erase();
        await store.StartAsync();
        store.SlowDown();
        long began = Stopwatch.GetTimestamp();
        while (CountShards(store) < FirstShards)
        {
            if (ChildProcesses.IsInterrupted || Stopwatch.GetElapsedTime(began) > StartLimit)
            {
                throw new TimeoutException("The rebuild did not begin.");
            }

            await Task.Delay(TimeSpan.FromSeconds(1));
        }

        return CountShards(store);
    }

    private static int CountShards(DiskStore store)
    {
        string name = store.Kind == StoreKind.Minio ? "cairn-bench" : DriveFolders.Shards;
        DirectoryInfo folder = new(Path.Combine(store.Disks[^1].Folder, name));
        if (!folder.Exists)
        {
            return 0;
        }

        int shards = folder.EnumerateFiles("*", SearchOption.AllDirectories)
            .Count(file => file.Exists && file.Length >= 256 << 10);
        if (shards >= Objects)
        {
            throw new InvalidOperationException("The rebuild ended before its measurement, so it needs more objects.");
        }

        return shards;
    }
}
