using Cairn.Client.Admin;
using Cairn.SystemTests.Harness;
using Cairn.SystemTests.Tables;

namespace Cairn.SystemTests.Growth;

/// <summary>Eight real nodes that join one store. The first has four drives, and the others have one.</summary>
/// <remarks>
/// Invariants: a node serves from the moment that it reports readiness until just before the test ends its process.
/// Concurrency: one task starts and ends a given node, while any number of clients ask which nodes serve.
/// </remarks>
internal sealed class GrowingStore : IAsyncDisposable
{
    public const int NodeCount = 8;

    private readonly AdminClient[] _admins;

    // The value identifies one uninterrupted period of service. It is 0 while the node does not serve.
    private readonly int[] _terms = new int[NodeCount];
    private int _lastTerm;

    public GrowingStore()
    {
        Tables = [.. Enumerable.Range(0, NodeCount).Select(_ => new TableClient(FreePorts.Pick()))];
        Nodes = [.. Tables.Select((tables, node) => Prepare(node == 0 ? 4 : 1, tables))];
        _admins = [.. Nodes.Select(node => new AdminClient(TestEndpoint.Of(node).ToOptions()))];
    }

    public IReadOnlyList<ProcessNode> Nodes { get; }

    public IReadOnlyList<TableClient> Tables { get; }

    /// <summary>Returns a number that changes when the node stops serving, or 0 if the node does not serve.</summary>
    public int GetTerm(int node) => Volatile.Read(ref _terms[node]);

    /// <summary>Gives every node the URLs of the first nodes as the arguments of its next start.</summary>
    public void ListNodes(int count)
    {
        string[] drives = [.. Nodes.Take(count).SelectMany(ProcessCluster.EndpointsOf)];
        foreach (ProcessNode node in Nodes)
        {
            node.DriveArguments = drives;
        }
    }

    public Task StartAsync(params int[] nodes)
    {
        Array.ForEach(nodes, node => Nodes[node].Launch());
        return AdmitAsync(nodes);
    }

    /// <summary>Lets clients use each of the nodes as soon as it is ready.</summary>
    public Task AdmitAsync(IEnumerable<int> nodes) => Task.WhenAll(nodes.Select(async node =>
    {
        await Eventually.HoldsAsync(() => IsReadyAsync(node), $"node {node + 1} is ready");
        Volatile.Write(ref _terms[node], Interlocked.Increment(ref _lastTerm));
    }));

    public async Task StopAsync(int node)
    {
        Volatile.Write(ref _terms[node], 0);
        Assert.Equal(0, await Nodes[node].StopAsync());
    }

    public Task KillAsync(int node)
    {
        Volatile.Write(ref _terms[node], 0);
        return Nodes[node].KillAsync();
    }

    public Task<LayoutReport> GetLayoutAsync(int node) =>
        _admins[node].GetLayoutAsync(TestContext.Current.CancellationToken);

    /// <summary>Waits for the given number of candidates, and adds them without naming a code.</summary>
    public async Task ApplyAsync(int candidates)
    {
        await Eventually.HoldsAsync(async () => (await GetLayoutAsync(0)).Candidates.Count == candidates);
        ProcessNode first = Nodes[0];
        Dictionary<string, string> credentials = new()
        {
            ["CAIRN_ROOT_USER"] = first.AccessKey,
            ["CAIRN_ROOT_PASSWORD"] = first.SecretKey,
        };
        await new ForeignProgram(CairnExecutable.FilePath, first.HomeFolder, credentials)
            .CallAsync("admin", "layout", "apply", "--endpoint", first.Endpoint.ToString());
    }

    public async ValueTask DisposeAsync()
    {
        for (int node = 0; node < NodeCount; node++)
        {
            _admins[node].Dispose();
            Tables[node].Dispose();
            await Nodes[node].DisposeAsync();
        }
    }

    private static ProcessNode Prepare(int drives, TableClient tables) => ProcessCluster.PrepareNode(
        drives,
        new Dictionary<string, string>(tables.NodeEnvironment)
        {
            ["CAIRN_MASTER_KEY"] = $"first:{Convert.ToBase64String(Payload.Create(1, 32))}",
            ["CAIRN_PLAIN_CUSTOMER_KEYS"] = "on",
        });

    private async Task<bool> IsReadyAsync(int node)
    {
        Assert.True(Nodes[node].IsRunning, $"Node {node + 1} has ended:\n{Nodes[node].LogTail}");
        return await Nodes[node].IsReadyAsync() && await Tables[node].IsHealthyAsync();
    }
}
