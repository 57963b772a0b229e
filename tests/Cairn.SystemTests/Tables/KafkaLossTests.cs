using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Tables;

/// <summary>A real node stops its source when Kafka has lost messages, and continues only on request.</summary>
[Nodes(2)]
[Trait("suite", "system")]
public sealed class KafkaLossTests
{
    private const string Source = $"sources/{MockTopic.Name}";

    [Fact]
    public async Task Messages_that_Kafka_deletes_while_the_node_is_down_stop_the_source()
    {
        await using MockTopic topic = new();
        await using ProcessNode store = await ProcessNode.StartNewAsync();
        await using TableNodeProcess node = new(store);
        await ReadFirstMessageAsync(topic, store, node);

        await node.KillAsync();
        await ProduceAsync(topic, "lost", "lost");
        await ProduceAsync(topic, "kept");
        topic.Kafka.DeleteMessages(MockTopic.Name, 0, before: 3);
        await node.StartAsync();

        await ResumeAfterStopAsync(node.Client, "deleted the messages at offsets 1 to 2 of partition 0");
        await AssertRowsAsync(node.Client, "first", "kept");
    }

    [Fact]
    public async Task A_recreated_topic_stops_the_source_although_its_offset_is_in_range()
    {
        await using MockTopic topic = new();
        await using ProcessNode store = await ProcessNode.StartNewAsync();
        await using TableNodeProcess node = new(store);
        await ReadFirstMessageAsync(topic, store, node);

        topic.Kafka.DeleteTopic(MockTopic.Name);
        topic.Kafka.CreateTopic(MockTopic.Name, partitions: 2);
        await ProduceAsync(topic, "new1", "new2");
        await topic.Producer.ProduceAsync(1, ["""{"word":"new3"}"""]);

        await ResumeAfterStopAsync(node.Client, "topic was recreated");
        await AssertRowsAsync(node.Client, "first", "new1", "new2", "new3");
    }

    private static Task ProduceAsync(MockTopic topic, params string[] words) =>
        topic.Producer.ProduceAsync(0, words.Select(word => $$"""{"word":"{{word}}"}"""));

    private static async Task ReadFirstMessageAsync(MockTopic topic, ProcessNode store, TableNodeProcess node)
    {
        await node.StartAsync();
        await ProduceAsync(topic, "first");
        await node.Client.GetAsync("sources");
        Assert.False(node.HasLoaded("kafka"));
        await node.Client.AddSourceAsync(store, topic.Kafka.Address, MockTopic.Name);
        await AssertRowsAsync(node.Client, "first");
        Assert.True(node.HasLoaded("librdkafka"));
    }

    private static async Task ResumeAfterStopAsync(TableClient client, string reason)
    {
        await Eventually.HoldsAsync(async () => (string?)(await client.GetAsync(Source))["state"] == "stopped");
        Assert.Matches(reason, (string?)(await client.GetAsync(Source))["error"]);
        await AssertRowsAsync(client, "first");
        await client.PostAsync($"{Source}/resume", new { start = "earliest" });
    }

    private static async Task AssertRowsAsync(TableClient client, params string[] words)
    {
        await Eventually.HoldsAsync(async () => (long?)(await client.GetAsync(Source))["rows"] >= words.Length);
        Assert.Equal(words, await client.QueryAsync("SELECT word FROM events ORDER BY word"));
    }
}
