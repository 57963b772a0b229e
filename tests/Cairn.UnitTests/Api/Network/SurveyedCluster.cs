using Cairn.Admin.Network;
using Cairn.Client.Admin;
using Cairn.Cluster.Measurement;
using Cairn.Cluster.Questions;
using Cairn.Cluster.Transport;
using Cairn.TestSupport.Links;
using Cairn.TestSupport.Simulation;
using Cairn.TestSupport.Simulation.Network;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Cairn.UnitTests.Api.Network;

/// <summary>Four simulated nodes, a to d, that have links to each other and nothing else.</summary>
internal sealed class SurveyedCluster(World world)
{
    private static readonly string[] Names = ["a", "b", "c", "d"];

    private readonly Dictionary<string, ClusterQuestions> _questions = [];
    private readonly List<IAsyncDisposable> _parts = [];
    private byte _surveys;

    public World World => world;

    public SimNetwork Network { get; } = new(world);

    /// <param name="scenario">Runs once all nodes are connected.</param>
    /// <param name="older">The node that speaks only the previous wire version, if any.</param>
    public static void Run(Func<SurveyedCluster, Task> scenario, string? older = null)
    {
        World world = new(seed: 1);
        world.Run(async () =>
        {
            SurveyedCluster cluster = new(world);
            cluster.Network.Faults.Quality = new LinkQuality { BytesPerSecond = 10_000_000 };
            Array.ForEach(Names, name => cluster.Start(name, name == older));
            await world.DelayAsync(TimeSpan.FromSeconds(2));
            await scenario(cluster);
            foreach (IAsyncDisposable part in cluster._parts)
            {
                await part.DisposeAsync();
            }
        });
    }

    public LinkSurvey CreateSurvey(string node) => new(_questions[node], new Guid(++_surveys, 0, 0, new byte[8]));

    public async Task<NetworkReport> MeasureAsync()
    {
        await using LinkSurvey survey = CreateSurvey("a");
        Assert.True(await survey.TryReserveAsync(CancellationToken.None));
        return await NetworkReports.MeasureAsync(survey, new Dictionary<string, string>(), world.Root.Time, CancellationToken.None);
    }

    private static NodeAddress AddressOf(string name) => new(name, 9002);

    private void Start(string name, bool isOlder)
    {
        SimProcess process = world.Root;
        NodeIdentity identity = NodeIdentity.New(name, process.Entropy);
        TransportParts parts = LinkEnds.Parts(process, new LinkOptions()) with
        {
            Identity = isOlder ? identity with { Versions = new(ProtocolRange.OldestSupported, ProtocolRange.WithRecovery) } : identity,
        };
        INodeTransport transport = Network.TransportOf(process, AddressOf(name));
        (string Node, NodeLink Link)[] others =
            [.. Names.Where(other => other != name).Select(other => (other, new NodeLink(AddressOf(other), transport, parts)))];

        // An older node gets the handlers too, so that it would be measured if it were asked.
        ClusterQuestions questions = new(name, process.Time) { Others = () => others };
        LinkResponder.Register(questions, process.Time);
        _questions.Add(name, questions);
        NodeServer server = new(parts, Network.Listen(AddressOf(name)), [questions], new RefusalLog(process.Time, NullLogger.Instance));
        server.Start();
        Array.ForEach(others, other => other.Link.Start());
        _parts.AddRange([.. others.Select(other => other.Link), server]);
    }
}
