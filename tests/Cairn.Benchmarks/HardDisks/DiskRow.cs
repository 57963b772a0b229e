namespace Cairn.Benchmarks.HardDisks;

/// <summary>One row of the comparison on hard disks. It receives a running server with empty disks.</summary>
internal sealed record DiskRow(string Name, Func<DiskStore, Task<DiskFigure>> MeasureAsync)
{
    /// <summary>There are about five objects for each GET, so that most reads are first reads.</summary>
    public static IReadOnlyList<DiskRow> All { get; } =
    [
        Put("put4k-1", "4KiB", clients: 1, requests: 200),
        Put("put4k", "4KiB", clients: 32, requests: 1_500),
        Put("put256k", "256KiB", clients: 32, requests: 600),
        Put("put1m-1", "1MiB", clients: 1, requests: 80),
        Put("put1m", "1MiB", clients: 32, requests: 400),
        Put("put16m", "16MiB", clients: 8, requests: 40),
        Cold("get4k", "get", "4KiB", clients: 32, requests: 1_500, objects: 9_000),
        Cold("get256k", "get", "256KiB", clients: 32, requests: 600, objects: 3_000),
        Cold("get1m", "get", "1MiB", clients: 32, requests: 300, objects: 1_500),
        Cold("get16m-1", "get", "16MiB", clients: 1, requests: 25, objects: 120),
        Cold("get16m", "get", "16MiB", clients: 8, requests: 32, objects: 160),
        Cold("delete1m", "delete", "1MiB", clients: 32, requests: 600, objects: 1_000),
        new("large-index", RequestRows.MeasureLargeIndexAsync),
        new("idle-put", RequestRows.MeasureIdlePutAsync),
        new("saturated", RequestRows.MeasureSaturatedAsync),
        new("rebuild", RebuildRows.MeasureAloneAsync),
        new("rebuild-busy", RebuildRows.MeasureBesideClientsAsync),
    ];

    private static DiskRow Put(string name, string size, int clients, int requests) => new(name, async store =>
    {
        string load = $"--op put --size {size} -c {clients}";
        await store.LoadAsync($"{load} --prefix warm/ --duration 2s");
        return await RequestRows.MeasureAsync(store, load, requests);
    });

    private static DiskRow Cold(string name, string operation, string size, int clients, int requests, int objects) =>
        new(name, async store =>
        {
            string stored = $"--size {size} --objects {objects}";
            await store.FillAndStopAsync(stored);
            await store.StartAsync();
            return await RequestRows.MeasureAsync(store, $"--op {operation} -c {clients} --reuse {stored}", requests);
        });
}
