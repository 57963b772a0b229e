using System.Buffers.Binary;
using System.Numerics;
using Cairn.SystemTests.Events;
using Cairn.SystemTests.Harness;
using Cairn.Tables;
using Cairn.Tables.Topics;
using Confluent.Kafka;

namespace Cairn.SystemTests.Tables;

/// <summary>The reader of topics against librdkafka's mock cluster.</summary>
/// <remarks>See: KafkaWireTests, for what the mock cannot do.</remarks>
[Trait("suite", "system")]
public sealed class KafkaReaderTests
{
    private const short ListOffsetsRequest = 2, ApiVersionsRequest = 18, LeaderEpochRequest = 23;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(CompressionType.None)]
    [InlineData(CompressionType.Gzip)]
    [InlineData(CompressionType.Snappy)]
    [InlineData(CompressionType.Lz4)]
    [InlineData(CompressionType.Zstd)]
    public async Task Every_codec_delivers_a_message_that_is_larger_than_the_queue(CompressionType codec)
    {
        await using MockTopic topic = new();
        string large = new('x', 900_000);
        using IProducer<string?, string?> producer = CreateProducer(topic, codec);
        await producer.ProduceAsync(MockTopic.Name, new() { Value = large }, Token);
        await topic.ReadToAsync(1);
        Assert.Equal([large], topic.Values);
    }

    [Fact]
    public async Task Tombstones_and_invalid_times_are_delivered()
    {
        await using MockTopic topic = new();
        using IProducer<string?, string?> producer = CreateProducer(topic, CompressionType.None);
        foreach (long timeMs in (long[])[1000, -1, long.MaxValue])
        {
            Timestamp time = new(timeMs, TimestampType.CreateTime);
            await producer.ProduceAsync(MockTopic.Name, new() { Key = "k", Timestamp = time }, Token);
        }

        await topic.ReadToAsync(3);
        Assert.Equal([DateTimeOffset.UnixEpoch.AddSeconds(1), null, null], topic.Messages.Select(item => item.Time));
        Assert.All(topic.Messages, message => Assert.True(message is { Key: [(byte)'k'], Value: null }));
    }

    [Fact]
    public async Task Each_run_starts_at_the_wanted_offset_whatever_was_prefetched()
    {
        await using MockTopic topic = new(partitions: 3);
        await FillAsync(topic, 3000);
        Random random = new(1);
        for (int step = 0; step < 150; step++)
        {
            topic.Offsets.Remove(random.Next(9));
            topic.Offsets[random.Next(3)] = random.Next(3000);
            Dictionary<int, long> wanted = new(topic.Offsets);
            IReadOnlyList<MessageRun> runs = await topic.FetchAsync(100_000);
            Assert.InRange(runs.SelectMany(run => run.Messages).Skip(1).Sum(message => message.SizeBytes), 0, 100_000);
            foreach (MessageRun run in runs)
            {
                int first = (int)wanted[run.Partition];
                Assert.Equal(Enumerable.Range(first, (int)run.Next - first), run.Messages.Select(m => (int)m.Offset));
            }
        }

        Assert.NotEmpty(topic.Messages);
    }

    [Fact]
    public async Task A_slow_caller_limits_the_prefetch_and_starves_no_partition()
    {
        await using MockTopic topic = new(partitions: 4);
        await FillAsync(topic, 4800);
        await using KafkaProxy proxy = topic.StartProxy();
        long sentBytes = 0;
        proxy.Edit = (_, response) => Interlocked.Add(ref sentBytes, response.Length);
        while (topic.Offsets.ContainsValue(0))
        {
            await topic.FetchAsync(100_000);
            Assert.DoesNotContain(4800, topic.Offsets.Values);
            Assert.InRange(Interlocked.Read(ref sentBytes), 0, (topic.Messages.Count * 1400) + (1 << 20));

            // This stands for a slow store, and lets the queue fill up.
            await Task.Delay(20, Token);
        }

        await topic.ReadToAsync(4 * 4800);
        Assert.Equal(4 * 4800, topic.Messages.Count);
    }

    [Fact]
    public async Task The_reader_needs_no_group_and_writes_nothing()
    {
        await using MockTopic topic = new();
        await topic.Producer.ProduceAsync(0, ["a"]);
        await using KafkaProxy proxy = topic.StartProxy();
        await topic.ReadToAsync(1);
        Assert.Empty(await topic.FetchAsync());
        await topic.Reader.DisposeAsync();
        Assert.Equal(
            [MockKafka.FetchRequest, MockKafka.MetadataRequest, ApiVersionsRequest],
            proxy.Requests.Select(request => request.Key).Distinct().Order());
    }

    [Fact]
    public async Task The_offset_passes_the_marker_of_a_transaction()
    {
        await using MockTopic topic = new();
        await topic.Producer.ProduceAsync(0, ["a"]);

        // The key of a commit marker consists of the version 0 and the type 1.
        using IProducer<string?, string?> producer = CreateProducer(topic, CompressionType.None);
        await producer.ProduceAsync(MockTopic.Name, new() { Key = "\0\0\0\u0001", Value = "marker" }, Token);
        await using KafkaProxy proxy = topic.StartProxy();
        proxy.Edit = (_, response) => SetAttributes(response, "marker"u8, keyBytes: 4, attributes: 0x30);
        await topic.ReadToAsync(2);
        Assert.Equal(["a"], topic.Values);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_batch_with_a_wrong_checksum_or_codec_is_reported_and_never_skipped(bool hasValidChecksum)
    {
        await using MockTopic topic = new();
        string[] values = ["first", "second", "third"];
        foreach (string value in values)
        {
            await topic.Producer.ProduceAsync(0, [value]);
        }

        await using KafkaProxy proxy = topic.StartProxy();
        proxy.Edit = (_, response) =>
        {
            if (hasValidChecksum)
            {
                SetAttributes(response, "second"u8, keyBytes: 0, (byte)CompressionType.Gzip);
            }
            else if (response.AsSpan().IndexOf("second"u8) is > 0 and int index)
            {
                response[index]++;
            }
        };
        for (int attempt = 0; attempt < 2; attempt++)
        {
            TableException failure = await Assert.ThrowsAsync<TableException>(() => topic.ReadToAsync(3));
            Assert.Matches("partition 0, offset 1.*repair", failure.Message);
            Assert.Equal(["first"], topic.Values);
        }

        proxy.Edit = null;
        await topic.ReadToAsync(3);
        Assert.Equal(values, topic.Values);
    }

    [Fact]
    public async Task A_missing_permission_is_reported_until_it_is_granted()
    {
        await using MockTopic topic = new();
        await topic.Producer.ProduceAsync(0, ["a"]);
        for (int attempt = 0; attempt < 2; attempt++)
        {
            topic.Kafka.Fail(MockKafka.FetchRequest, ErrorCode.TopicAuthorizationFailed, 1);
            TableException failure = await Assert.ThrowsAsync<TableException>(() => topic.ReadToAsync(1));
            Assert.Matches("Allow the Kafka user", failure.Message);
        }

        await topic.ReadToAsync(1);
        Assert.Equal(["a"], topic.Values);
    }

    [Fact]
    public async Task An_offset_out_of_range_yields_nothing_and_is_not_reset()
    {
        await using MockTopic topic = new(partitions: 2);
        await topic.Producer.ProduceAsync(0, ["deleted"]);
        await topic.Producer.ProduceAsync(0, ["kept"]);
        topic.Kafka.DeleteMessages(MockTopic.Name, 0, before: 1);
        topic.Offsets[1] = 1;
        Assert.Equal([new(1, 2), new(0, 0)], (await topic.DescribeAsync()).Partitions);
        Assert.Empty(await topic.FetchAsync());
        Assert.Empty(await topic.FetchAsync());

        await topic.Producer.ProduceAsync(1, ["earlier", "wanted"]);
        await topic.ReadToAsync(2);
        Assert.Equal(["wanted"], topic.Values);
    }

    [Fact]
    public async Task A_new_leader_with_a_shorter_log_is_reported_until_the_offset_moves()
    {
        await using MockTopic topic = new();
        await topic.Producer.ProduceAsync(0, ["a", "b", "c"]);
        await using KafkaProxy proxy = topic.StartProxy();
        await topic.ReadToAsync(3);
        proxy.Edit = (key, response) => SetLastOffset(key == LeaderEpochRequest, response, 1);
        topic.Kafka.SetLeader(MockTopic.Name, 0, broker: 1);
        await Eventually.HoldsAsync(async () => await topic.FetchAsync() is [{ IsTruncated: true }]);
        Assert.True(await topic.FetchAsync() is [{ IsTruncated: true, Next: 3 }]);

        topic.Offsets[0] = 1;
        await topic.ReadToAsync(3);
        Assert.Equal(["a", "b", "c", "b", "c"], topic.Values);
    }

    [Fact]
    public async Task A_time_gives_the_offset_that_the_broker_finds_or_else_the_end()
    {
        await using MockTopic topic = new();
        await topic.Producer.ProduceAsync(0, ["a", "b", "c"]);
        topic.Kafka.LimitVersion(ListOffsetsRequest, 3);
        await using KafkaProxy proxy = topic.StartProxy();
        proxy.Edit = (key, response) =>
        {
            long timeMs = BinaryPrimitives.ReadInt64BigEndian(proxy.Requests.Last().Body.AsSpan(^sizeof(long)));
            SetLastOffset(key == ListOffsetsRequest && timeMs is >= 0 and <= 2000, response, timeMs / 1000);
        };
        Assert.Equal([0], await topic.Reader.FindOffsetsAsync(DateTimeOffset.MinValue, Token));
        Assert.Equal([2], await topic.Reader.FindOffsetsAsync(DateTimeOffset.UnixEpoch.AddSeconds(2), Token));
        Assert.Equal([3], await topic.Reader.FindOffsetsAsync(DateTimeOffset.MaxValue, Token));
    }

    [Fact]
    public async Task A_failed_search_for_a_time_does_not_give_the_end()
    {
        await using MockTopic topic = new();
        topic.Kafka.LimitVersion(ListOffsetsRequest, 3);
        await using KafkaProxy proxy = topic.StartProxy();
        proxy.Edit = (key, _) =>
        {
            if (key == ListOffsetsRequest && proxy.Requests.Last().Body is [.., 0])
            {
                throw new IOException("The leader closes the connection when it is asked for the time 0.");
            }
        };
        await Assert.ThrowsAsync<TableException>(() => topic.Reader.FindOffsetsAsync(DateTimeOffset.UnixEpoch, Token));
    }

    [Fact]
    public async Task An_error_that_the_client_retries_silently_is_reported_if_messages_are_waiting()
    {
        await using MockTopic topic = new() { StallTimeout = TimeSpan.FromMilliseconds(500) };
        topic.Kafka.Fail(MockKafka.FetchRequest, ErrorCode.KafkaStorageError, 1000);
        await topic.DescribeAsync();
        Assert.Empty(await topic.FetchAsync());

        await topic.Producer.ProduceAsync(0, ["a"]);
        await topic.DescribeAsync();
        TableException failure = await Assert.ThrowsAsync<TableException>(() => topic.ReadToAsync(1));
        Assert.Matches("Partition 0 has unread messages", failure.Message);
    }

    private static IProducer<string?, string?> CreateProducer(MockTopic topic, CompressionType codec)
    {
        ProducerConfig config = new() { BootstrapServers = topic.Kafka.Address, CompressionType = codec };
        return new ProducerBuilder<string?, string?>(config).SetLogHandler((_, _) => { }).Build();
    }

    private static Task FillAsync(MockTopic topic, int count) => Task.WhenAll(topic.Offsets.Keys.Select(partition =>
        topic.Producer.ProduceAsync(
            partition, Enumerable.Repeat(new string('x', 1000), count), "-X", "batch.num.messages=150")));

    private static void SetLastOffset(bool isWanted, byte[] response, long offset)
    {
        if (isWanted)
        {
            BinaryPrimitives.WriteInt64BigEndian(response.AsSpan(^sizeof(long)), offset);
        }
    }

    /// <summary>Changes the attributes and the checksum of the batch whose only record has a short value.</summary>
    private static void SetAttributes(byte[] response, ReadOnlySpan<byte> value, int keyBytes, byte attributes)
    {
        // The checksum covers the rest of the batch's header, and the record with its count of headers.
        const int BytesBeforeValue = 40 + 6;
        int index = response.AsSpan().IndexOf(value);
        if (index < 0)
        {
            return;
        }

        int start = index - keyBytes - BytesBeforeValue;
        response[start + 1] = attributes;
        uint checksum = ~response[start..(index + value.Length + 1)].Aggregate(uint.MaxValue, BitOperations.Crc32C);
        BinaryPrimitives.WriteUInt32BigEndian(response.AsSpan(start - sizeof(uint)), checksum);
    }
}
