using Cairn.Client.Admin;
using Cairn.Drives;
using Cairn.Drives.Os;
using Cairn.Objects.Formation;
using Cairn.Primitives.Scheduling;
using Cairn.Server.Composition;
using Cairn.Server.Lifecycle;
using Cairn.Server.Options;
using Microsoft.Extensions.Logging;
using Xunit;

namespace Cairn.FunctionalTests.Damage;

/// <summary>The node of <c>cairn server</c> in the test's process, with a generated root credential.</summary>
internal sealed class RunningNode : IAsyncDisposable
{
    private readonly CancellationTokenSource _stop;

    private RunningNode(Node node, RootCredential root, CancellationTokenSource stop)
    {
        _stop = stop;
        Node = node;
        Root = root;
        Client = new StoreClient(Address, root);
    }

    public Node Node { get; }

    /// <summary>The credential that the node has read from its file.</summary>
    public RootCredential Root { get; }

    public StoreClient Client { get; }

    public string Address => Node.Addresses.First();

    /// <summary>Returns null if the node refuses to start or keeps waiting. The transcript then has the reason.</summary>
    /// <param name="folder">The store.</param>
    /// <param name="transcript">Receives the log.</param>
    /// <param name="isHurried">Whether it scrubs all the time, and lets a rebuilt drive vote after seconds instead of a minute.</param>
    /// <param name="mayWait">If false, the start ends as soon as the node says that it waits.</param>
    public static async Task<RunningNode?> TryStartAsync(StoreFolder folder, Transcript transcript, bool isHurried, bool mayWait = true)
    {
        Dictionary<string, string> variables = folder.CreateVariables();
        if (isHurried)
        {
            variables["CAIRN_SCRUB_SECONDS"] = "1";
            variables["CAIRN_WAIT_PERCENT"] = "5";
        }

        var options = ServerOptions.Read(folder.Drives, _ => null, variables.GetValueOrDefault, variables.Keys);
        Assert.Empty(ServerOptionsValidator.Validate(options, out ServerModel? model));
        CancellationTokenSource stop = new(Waiting.Limit);
        int earlier = transcript.Count;
        try
        {
            RootCredential root = NodeProcess.ReadRoot(model!, transcript).Credential;
            Task<Node> start = Node.StartAsync(model! with { Tables = null }, root, transcript, stop.Token);
            while (!mayWait && !await start.EndsWithinAsync(TimeSpan.FromMilliseconds(100), TimeProvider.System))
            {
                if (transcript.Lines.Skip(earlier).Any(line => line.StartsWith("Waiting for", StringComparison.Ordinal)))
                {
                    await stop.CancelAsync();
                }
            }

            Node node = await start;
            stop.CancelAfter(Timeout.InfiniteTimeSpan);
            return new RunningNode(node, root, stop);
        }
        catch (Exception failure) when (failure is NodeStartException or FormationException or DriveIoException or IOException
            or InvalidDataException or OperationCanceledException)
        {
            // The executable prints these as messages. Any other exception would crash it, and fails the case.
            transcript.Add(LogLevel.Error, $"cairn server: {failure.Message}");
            stop.Dispose();
            return null;
        }
    }

    public static async Task<RunningNode> StartAsync(StoreFolder folder, Transcript transcript, bool isHurried)
    {
        RunningNode? node = await TryStartAsync(folder, transcript, isHurried);
        Assert.True(node is not null, "The node does not start.");
        return node;
    }

    /// <summary>Returns null if the verdict is "well" and all drives are online, and otherwise what the verdict says.</summary>
    public async Task<string?> FindAilmentAsync()
    {
        Reply reply = await StoreClient.CatchAsync(async () =>
        {
            VerdictReport verdict = await Client.Admin.GetVerdictAsync(default);
            bool isWell = verdict.Code == "well" && Node.Drives.Bays.All(bay => bay.State == DriveState.Online);
            return Reply.Of(isWell ? null : $"{verdict.Code}. {string.Join(' ', verdict.Advice.Select(advice => advice.Message))}");
        });
        return reply == Reply.Missing ? null : $"The verdict is {reply.Summary}";
    }

    public async ValueTask DisposeAsync()
    {
        Client.Dispose();
        await _stop.CancelAsync();
        await Node.DisposeAsync();
        _stop.Dispose();
    }
}
