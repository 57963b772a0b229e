using Cairn.Benchmarks.Http;
using Cairn.Benchmarks.Measurement;
using Cairn.Benchmarks.Minio;

namespace Cairn.Benchmarks.Network;

/// <summary>Compares four nodes of Cairn and of MinIO on a network with a delay or limited links, and prints a Markdown table.</summary>
/// <remarks>
/// Method: one cluster runs at a time, with 2+2 shards and drives in memory, so that its waits come from the network. The round trips
/// and the links get separate clusters, because their connections need different TCP windows.
/// Failure: a failed request ends the benchmark.
/// </remarks>
internal sealed class NetworkArea(NetworkOptions options)
{
    // MinIO reports that it is healthy with three drives, and looks for the fourth only this often.
    private static readonly TimeSpan MinioReconnection = TimeSpan.FromSeconds(15);

    private readonly Dictionary<INetworkRow, List<string>> _cells = options.Rows.ToDictionary(row => row, _ => new List<string>());

    public static int Run(string[] arguments) =>
        AreaCommand.Run(arguments, NetworkOptions.Usage, () => new NetworkArea(NetworkOptions.Parse(arguments)).RunAsync());

    private async Task RunAsync()
    {
        using NodeNetwork network = new(options.RoundTrip);
        StoreColumn[] columns = [.. StoreColumn.List(new MinioOptions().Minio, options.Against)];
        foreach (IGrouping<bool, INetworkRow> rows in options.Rows.GroupBy(row => row is TripRow))
        {
            network.SetWindows(isLarge: rows.Key);
            foreach (StoreColumn column in columns)
            {
                await MeasureAsync(column, rows, network);
            }
        }

        Console.WriteLine(MachineDescription.Read());
        Console.WriteLine($"Round trips are upper bounds: the shortest time, divided by {options.RoundTrip.TotalMilliseconds} ms.");
        Console.WriteLine($"The other rows have no delay, and links of {NodeNetwork.LinkMegabits} Mbit/s that clients and peers share.\n");
        Console.WriteLine($"| Request | {string.Join(" | ", columns.Select(column => column.Title))} |");
        Console.WriteLine($"|---|{string.Concat(columns.Select(_ => "---|"))}");
        foreach (INetworkRow row in options.Rows)
        {
            Console.WriteLine($"| {row.Title} | {string.Join(" | ", _cells[row])} |");
        }
    }

    private async Task MeasureAsync(StoreColumn column, IEnumerable<INetworkRow> rows, NodeNetwork network)
    {
        string folder = Directory.CreateDirectory(ServerProcess.PickFolder("/dev/shm")).FullName;
        try
        {
            await using ComparedStore store = new(column.Program, column.Kind, Protection.Default, folder);
            await store.StartAsync(network.Places, StoreShape.FourNodes);
            await Task.Delay(column.Kind == StoreKind.Minio ? MinioReconnection : TimeSpan.Zero);
            foreach (INetworkRow row in rows)
            {
                await store.WaitUntilHealthyAsync();
                _cells[row].Add(await row.MeasureAsync(store, network, options));
                await Console.Error.WriteLineAsync($"{column.Title}, {row.Title}: {_cells[row][^1]}");
            }
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }
}
