using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Text.Json.Nodes;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Tables;

/// <summary>Three table nodes read eight partitions from kcat, while nodes are killed and the broker fails.</summary>
/// <remarks>
/// Purpose: each round produces a burst, and kills a node as soon as it has written a part of it. The messages have no
/// ID and the table has no key, so nothing can hide a repeated row. They are short enough for the mock to keep all.
/// Not checked: a loss of power, and an outage while kcat is sending, after which kcat itself may repeat messages.
/// </remarks>
internal sealed class KafkaKillRun(MockTopic topic, List<TableNodeProcess> running)
{
    private const int Partitions = 8, BurstMessages = 20_000, SliceMessages = 500;

    private readonly Random _random = new(1);
    private int _produced;
    private int _killsWithLag;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    /// <param name="kills">The number of rounds.</param>
    /// <param name="takeovers">The rounds whose victim stays down until the others have read its partitions.</param>
    /// <param name="outages">The rounds in which the broker is down while the victim restarts.</param>
    public static async Task RunAsync(int kills, int[] takeovers, int[] outages)
    {
        await using MockTopic topic = new(Partitions);
        await using ProcessNode store = await ProcessNode.StartNewAsync();
        await using TableNodeProcess first = CreateNode(store), second = CreateNode(store), third = CreateNode(store);
        await Task.WhenAll(first.StartAsync(), second.StartAsync(), third.StartAsync());
        await first.Client.AddSourceAsync(store, topic.Kafka.Address, MockTopic.Name);

        // A status request makes a node notice the source at once.
        await Task.WhenAll(second.Client.GetAsync("sources"), third.Client.GetAsync("sources"));
        KafkaKillRun run = new(topic, [first, second, third]);
        for (int round = 0; round < kills; round++)
        {
            await run.RunRoundAsync(takeovers.Contains(round), outages.Contains(round));
        }

        await run.WaitForAllRowsAsync();
        await run.VerifyAsync(first.Client);
        await second.Client.PostAsync($"tables/{MockTopic.Name}/fold");
        await run.VerifyAsync(third.Client);
        Measured.Write($"{run._produced} messages, {kills} kills, {run._killsWithLag} of them with unread messages");
        Assert.InRange(run._killsWithLag, kills / 3, kills);
    }

    private static TableNodeProcess CreateNode(ProcessNode store) => new(store, metricsPort: FreePorts.Pick());

    private static Task<long> CountWrittenAsync(TableNodeProcess node) =>
        node.Client.ReadMetricAsync("miniodb_source_rows_total");

    private async Task RunRoundAsync(bool isTakeover, bool isOutage)
    {
        _random.Shuffle(CollectionsMarshal.AsSpan(running));
        long[] written = await Task.WhenAll(running.Select(CountWrittenAsync));
        Task burst = ProduceAsync(BurstMessages - SliceMessages);
        TableNodeProcess victim = await FindWriterAsync(written);
        await victim.KillAsync();
        running.Remove(victim);
        _killsWithLag += (long?)(await ReadStatusAsync())["lag"] > 0 ? 1 : 0;
        await burst;

        // However late the kill was, this leaves messages in the victim's partitions.
        await ProduceAsync(SliceMessages);
        if (isTakeover)
        {
            var clock = Stopwatch.StartNew();
            await WaitForAllRowsAsync();
            Measured.Write($"A takeover took {clock.Elapsed.TotalSeconds:F0} s");
            await VerifyAsync(running[0].Client);
        }

        if (isOutage)
        {
            topic.Kafka.Switch(isUp: false);
        }

        await victim.StartAsync();
        running.Add(victim);
        if (isOutage)
        {
            await Eventually.HoldsAsync(async () => await victim.Client.ReadMetricAsync("miniodb_source_failing") > 0);
            Assert.Equal("failing", (string?)(await ReadStatusAsync())["state"]);
            topic.Kafka.Switch(isUp: true);
        }
    }

    private async Task ProduceAsync(int count)
    {
        for (int end = _produced + count; _produced < end; _produced += SliceMessages)
        {
            // Each message goes to a random partition.
            IEnumerable<string> lines = Enumerable.Range(_produced, SliceMessages).Select(n => $$"""{"n":{{n}}}""");
            await topic.Producer.ProduceAsync(-1, lines, "-X", "sticky.partitioning.linger.ms=0");
        }
    }

    /// <summary>Polls quickly, so that the node is often between the writes for two partitions.</summary>
    private async Task<TableNodeProcess> FindWriterAsync(long[] written)
    {
        var clock = Stopwatch.StartNew();
        for (int index = 0; ; index = (index + 1) % running.Count)
        {
            if (await CountWrittenAsync(running[index]) > written[index])
            {
                return running[index];
            }

            Assert.True(clock.Elapsed.TotalSeconds < 90, "No node writes rows.");
            await Task.Delay(_random.Next(10), Token);
        }
    }

    private async Task<JsonNode> ReadStatusAsync()
    {
        JsonNode status = await running[0].Client.GetAsync($"sources/{MockTopic.Name}");
        Assert.True((string?)status["state"] != "stopped", status.ToJsonString());
        return status;
    }

    private Task WaitForAllRowsAsync() =>
        Eventually.HoldsAsync(async () => (long?)(await ReadStatusAsync())["lag"] == 0);

    private async Task VerifyAsync(TableClient client)
    {
        Assert.Equal(
            [$"{_produced},{_produced},0,{_produced - 1}"],
            await client.QueryAsync("SELECT count(*), count(DISTINCT n), min(n)::int, max(n)::int FROM events"));
        JsonNode status = await ReadStatusAsync();
        Assert.Equal((_produced, 0), ((int)status["rows"]!, (int)status["rejected"]!));
        Assert.Equal(Partitions, status["partitions"]!.AsArray().Count(partition => (long)partition!["offset"]! > 0));
    }
}
