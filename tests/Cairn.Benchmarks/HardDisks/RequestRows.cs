using Cairn.Benchmarks.Http;
using Cairn.Benchmarks.Minio;
using Cairn.Drives.Format;

namespace Cairn.Benchmarks.HardDisks;

/// <summary>Measures the requests of clients on healthy disks.</summary>
internal static class RequestRows
{
    private const int LimitedMebibytes = 512;
    private const int LargeIndexObjects = 2_000_000;
    private const string QuarantineEvent = "[9014]";

    /// <summary>The number of requests is fixed, so that the counts include no unfinished ones.</summary>
    public static async Task<DiskFigure> MeasureAsync(DiskStore store, string load, int requests)
    {
        await store.RestAndSlowDownAsync();
        LoadReport report = await store.LoadAsync($"{load} --operations {requests} --duration 10m");
        string cost = store.Count().DescribePer(report.Operations);
        return new DiskFigure(report.OperationsPerSecond, $"p99 {report.P99Ms:N0} ms; {cost}");
    }

    /// <summary>Reads tiny objects from a store whose index does not fit in its memory.</summary>
    /// <remarks>
    /// MinIO has no index, and would need hours to write as many objects. It keeps a hundredth of them, and reads them
    /// with empty caches. Cairn first fills what cache it has.
    /// </remarks>
    public static async Task<DiskFigure> MeasureLargeIndexAsync(DiskStore store)
    {
        const int Requests = 1_500;
        string keys = $"--size 256 --prefix {ObjectClones.Prefix} --folders {ObjectClones.Folders}";
        string load = $"--op get -c 32 --reuse {keys} --objects";
        await store.FillAndStopAsync($"{keys} --objects {ObjectClones.Originals}");
        store.LimitMemory(LimitedMebibytes);
        if (store.Kind == StoreKind.Minio)
        {
            await store.StartAsync();
            return await MeasureAsync(store, $"{load} {ObjectClones.Originals}", Requests);
        }

        await Task.WhenAll(
            store.Disks.Select(disk => Task.Run(() => ObjectClones.FillAsync(disk.Folder, LargeIndexObjects))));
        long indexBytes = store.Disks
            .SelectMany(disk => new DirectoryInfo($"{disk.Folder}/{DriveFolders.Index}").EnumerateFiles("*.sst"))
            .Sum(file => file.Length);
        await store.StartAsync();
        await store.LoadAsync($"{load} {LargeIndexObjects} --operations 30000 --duration 10m");
        DiskFigure figure = await MeasureAsync(store, $"{load} {LargeIndexObjects}", Requests);
        return figure with { Details = $"{figure.Details}; {indexBytes >> 20:N0} MiB of index" };
    }

    /// <summary>Counts what one PUT costs an idle store, including the bookkeeping that follows it.</summary>
    public static async Task<DiskFigure> MeasureIdlePutAsync(DiskStore store)
    {
        TimeSpan bookkeeping = TimeSpan.FromSeconds(30);
        await Task.Delay(bookkeeping);
        store.SlowDown();
        await store.LoadAsync("--op put --size 4KiB -c 1 --operations 1");
        await Task.Delay(bookkeeping);
        return new DiskFigure(0, store.Count().DescribePer(1));
    }

    /// <summary>Runs readers, large writers and small writers at once. The rate is that of the small writers.</summary>
    public static async Task<DiskFigure> MeasureSaturatedAsync(DiskStore store)
    {
        const string Stored = "--size 512KiB --objects 3000";
        await store.FillAndStopAsync(Stored);
        await store.StartAsync();
        await store.RestAndSlowDownAsync();
        LoadReport[] reports = await Task.WhenAll(
            store.LoadAsync($"--duration 40s --op get -c 128 --reuse {Stored}"),
            store.LoadAsync("--duration 40s --op put -c 8 --size 16MiB --prefix large/"),
            store.LoadAsync("--duration 40s --op put -c 4 --size 4KiB --prefix small/"));
        int quarantines = store.Log.Count(line => line?.Contains(QuarantineEvent, StringComparison.Ordinal) == true);
        return new DiskFigure(
            reports[2].OperationsPerSecond,
            $"{reports[0].Operations:N0} GETs, {reports[1].Operations:N0} large PUTs, "
            + $"{reports[2].Operations:N0} small PUTs; {quarantines} quarantines");
    }
}
