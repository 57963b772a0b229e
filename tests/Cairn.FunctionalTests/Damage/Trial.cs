using Cairn.Client.S3;
using Xunit;

namespace Cairn.FunctionalTests.Damage;

/// <summary>The state of one case while it runs: what the store must hold by now, and what its node has said.</summary>
internal sealed class Trial(PreparedStore store, DamageCase damage)
{
    private const int ReportedProbes = 3;

    private readonly List<Probe> _probes = [.. store.Contents.Probes];

    public PreparedStore Store => store;

    public FileDamage[] Files => damage.Files;

    public Transcript Transcript { get; } = new();

    public Task<RunningNode> StartAsync() => RunningNode.StartAsync(store.Folder, Transcript, isHurried: true);

    public Task<RunningNode?> TryStartAsync() => RunningNode.TryStartAsync(store.Folder, Transcript, isHurried: true, mayWait: false);

    public Task ExpectEverythingAsync(RunningNode node, string moment) => ReadAsync(node, moment, _ => Outcome.Right);

    /// <summary>Runs all probes, and returns those that are not right. It retries only errors that are not allowed.</summary>
    /// <param name="node">Is read with the root credential from before the damage.</param>
    /// <param name="moment">Begins the message of a failure.</param>
    /// <param name="getWorstAllowed">Returns the worst outcome that a probe may have.</param>
    public async Task<Dictionary<Probe, Outcome>> ReadAsync(RunningNode node, string moment, Func<Probe, Outcome> getWorstAllowed)
    {
        using StoreClient client = new(node.Address, store.Root);
        Dictionary<Probe, Outcome> tolerated = [];
        List<Probe> open = _probes;
        await Waiting.UntilAsync(async () =>
        {
            client.ForgetListings();
            List<(Probe Probe, Outcome Outcome, Reply Reply)> bad = [];
            foreach (Probe probe in open)
            {
                Reply reply = await probe.ReadAsync(client);
                Outcome outcome = probe.Judge(reply);
                if (outcome > getWorstAllowed(probe))
                {
                    bad.Add((probe, outcome, reply));
                }
                else if (outcome != Outcome.Right)
                {
                    tolerated.Add(probe, outcome);
                }
            }

            IEnumerable<string> examples = bad.OrderByDescending(found => found.Outcome).Take(ReportedProbes)
                .Select(found => $"\n    {found.Outcome}: {found.Probe.Record.Name}, {found.Probe.Name}: {found.Reply}");
            string obstacle = $"{moment}, {bad.Count} of {_probes.Count} reads are not right.{string.Concat(examples)}";
            Assert.True(bad.TrueForAll(found => found.Outcome == Outcome.Failed), obstacle);
            open = [.. bad.Select(found => found.Probe)];
            return bad.Count == 0 ? null : obstacle;
        });
        return tolerated;
    }

    /// <summary>Writes an object, or deletes it if there is no content. Later reads expect exactly that.</summary>
    public async Task WriteAsync(RunningNode node, string bucket, string key, byte[]? content)
    {
        S3Request Read() => new(HttpMethod.Get, bucket, key);
        await RetryAsync($"Writing {key}", () => content is null
            ? node.Client.S3.DeleteObjectAsync(bucket, key, default)
            : node.Client.S3.PutObjectAsync(bucket, key, content, default));

        Probe probe = new("GET after a write", new StoredRecord(key), async client =>
        {
            Reply reply = await client.ReadAsync(Read());
            return reply.Status == 200 ? reply with { Summary = "" } : reply;
        });
        probe.History.Add(content is null ? Reply.Missing : new Reply(200, "", content));
        _probes.RemoveAll(known => known.Record.Name == key);
        _probes.Add(probe);
    }

    /// <summary>Creates a bucket with an inline object and one in a file. The name must be new in this case.</summary>
    public async Task WriteNewBucketAsync(RunningNode node, string bucket)
    {
        await RetryAsync("Creating a bucket", () => node.Client.S3.CreateBucketAsync(bucket, default));
        await WriteNewObjectsAsync(node, bucket);
    }

    public async Task WriteNewObjectsAsync(RunningNode node, string bucket)
    {
        foreach (int sizeBytes in (int[])[100, 150_000])
        {
            byte[] content = new byte[sizeBytes];
            new Random(sizeBytes).NextBytes(content);
            await WriteAsync(node, bucket, $"new-{sizeBytes}-in-{bucket}", content);
        }
    }

    private static Task RetryAsync(string what, Func<Task> writeAsync) => Waiting.UntilAsync(async () =>
    {
        Reply reply = await StoreClient.CatchAsync(async () =>
        {
            await writeAsync();
            return Reply.Of("written");
        });
        return reply.Status == 200 ? null : $"{what} fails: {reply}";
    });
}
