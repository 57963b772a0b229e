using System.Text.Json.Nodes;
using Cairn.SystemTests.Harness;
using Cairn.Tables;
using Cairn.Tables.Topics;

namespace Cairn.SystemTests.Tables;

/// <summary>Transactions, SASL and changes of the topic, against a stand-in for the brokers.</summary>
[Nodes(2)]
[Trait("suite", "system")]
public sealed class KafkaWireTests
{
    [Fact]
    public async Task An_aborted_transaction_is_skipped_and_its_offsets_are_passed()
    {
        await using StandInKafka kafka = new();
        await using MockTopic topic = new(kafka);
        StandInPartition log = kafka.Partitions[0];
        log.AddInTransaction(1, "aborted");
        log.AddInTransaction(2, "committed");
        log.Add("plain");
        log.EndTransaction(1, commits: false);
        log.AddInTransaction(1, "retried");
        log.EndTransaction(1, commits: true);
        log.EndTransaction(2, commits: true);
        log.AddInTransaction(2, "aborted", "aborted");
        log.EndTransaction(2, commits: false);
        await topic.ReadToAsync(10);
        Assert.Equal(["committed", "plain", "retried"], topic.Values);
    }

    [Fact]
    public async Task An_open_transaction_withholds_later_messages_and_is_no_stall()
    {
        await using StandInKafka kafka = new();
        await using MockTopic topic = new(kafka) { StallTimeout = TimeSpan.FromMilliseconds(500) };
        StandInPartition log = kafka.Partitions[0];
        log.Add("before");
        log.AddInTransaction(1, "open");
        log.Add("after");
        await topic.ReadToAsync(1);
        Assert.Equal([new OffsetRange(0, 1) { Withheld = 2 }], (await topic.DescribeAsync()).Partitions);
        Assert.Empty(await topic.FetchAsync());
        Assert.Equal(["before"], topic.Values);

        log.EndTransaction(1, commits: true);
        await topic.ReadToAsync(4);
        Assert.Equal(["before", "open", "after"], topic.Values);
        Assert.Equal([new OffsetRange(0, 4)], (await topic.DescribeAsync()).Partitions);
    }

    [Theory]
    [InlineData("plain", "PLAIN")]
    [InlineData("sha256", "SCRAM-SHA-256")]
    [InlineData("sha512", "SCRAM-SHA-512")]
    public async Task SASL_needs_the_right_password(string setting, string mechanism)
    {
        await using StandInKafka kafka = new() { SaslMechanism = mechanism };
        kafka.Partitions[0].Add("a");
        await using MockTopic right = new(kafka), wrong = new(kafka);
        foreach (MockTopic topic in (MockTopic[])[right, wrong])
        {
            topic.Settings["SASL_MECHANISM"] = setting;
            topic.Settings["SASL_USERNAME"] = StandInKafka.User;
            topic.Settings["SASL_PASSWORD"] = topic == right ? StandInKafka.Password : "guess";
        }

        Assert.Equal([new(0, 1)], (await right.DescribeAsync()).Partitions);
        await right.ReadToAsync(1);
        TableException failure = await Assert.ThrowsAsync<TableException>(wrong.DescribeAsync);
        Assert.Matches("credentials are wrong.*Check the SASL user name", failure.Message);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(7)]
    public async Task Neither_a_timeout_nor_a_missing_controller_hides_the_ID(int controller)
    {
        TaskCompletionSource silence = new(TaskCreationOptions.RunContinuationsAsynchronously);
        await using StandInKafka kafka = new() { Controller = controller, Silence = silence.Task };
        await using MockTopic topic = new(kafka);
        await Assert.ThrowsAsync<TableException>(topic.DescribeAsync);
        silence.SetResult();
        Assert.Equal(Convert.ToBase64String(kafka.TopicId.ToByteArray()).TrimEnd('='), (await topic.DescribeAsync()).Id);

        kafka.TopicId = Guid.AllBitsSet;
        Assert.Equal("/////////////////////w", (await topic.DescribeAsync()).Id);
    }

    [Fact]
    public async Task A_source_reads_a_new_partition_counts_withheld_offsets_and_asks_for_no_group()
    {
        await using StandInKafka kafka = new();
        kafka.Partitions[0].Add("""{"word":"first"}""");
        kafka.Partitions[0].AddInTransaction(1, """{"word":"aborted"}""");
        kafka.Partitions[0].Add("""{"word":"withheld"}""");
        await using ProcessNode store = await ProcessNode.StartNewAsync();
        await using TableNodeProcess node = new(store);
        await node.StartAsync();
        await node.Client.AddSourceAsync(store, kafka.Address, MockTopic.Name);
        await WaitForAsync(rows: 1, lag: 2);

        StandInPartition added = new();
        added.Add("""{"word":"new"}""");
        kafka.Partitions = kafka.Partitions.Add(added);
        await WaitForAsync(rows: 2, lag: 2);

        kafka.Partitions[0].EndTransaction(1, commits: false);
        await WaitForAsync(rows: 3, lag: 0);
        Assert.Equal(["first", "new", "withheld"], await node.Client.QueryAsync("SELECT word FROM events ORDER BY word"));
        Assert.Equal(
            [StandInKafka.Fetch, StandInKafka.ListOffsets, StandInKafka.Metadata, StandInKafka.ApiVersions],
            kafka.Requests.Select(request => request.Key).Distinct().Order());

        Task WaitForAsync(long rows, long lag) => Eventually.HoldsAsync(async () =>
        {
            JsonNode status = await node.Client.GetAsync($"sources/{MockTopic.Name}");
            return ((string?)status["state"], (long?)status["rows"], (long?)status["lag"]) == ("running", rows, lag);
        });
    }
}
