using System.Diagnostics;
using System.Security.Cryptography.X509Certificates;
using Cairn.Brokers;
using Cairn.SystemTests.Events;
using Cairn.SystemTests.Harness;
using Cairn.Tables;
using Cairn.Tables.Topics;

namespace Cairn.SystemTests.Tables;

/// <summary>The settings of the reader of topics, and its view of a changing cluster.</summary>
/// <remarks>
/// Concurrency: a process that another test starts would inherit the mock's connections, and keep them open during an
/// outage.
/// Not checked: certificates that the system trusts.
/// </remarks>
[Collection(AloneGroup.Name)]
[Trait("suite", "system")]
public sealed class KafkaConnectionTests
{
    [Theory]
    [InlineData("a b", "TLS=off", "name of a topic")]
    [InlineData("t", "BROKERS=", "host:port")]
    [InlineData("t", "TLS=hush", "tls must be true or false")]
    [InlineData("t", "SASL_MECHANISM=hush", "sha256")]
    [InlineData("t", "SASL_PASSWORD=hush", "needs both sasl_username")]
    [InlineData("t", "SASL_USERNAME=a;SASL_PASSWORD=hush\0", "at most 4096")]
    [InlineData("t", "COLOR=hush", "color is unknown")]
    [InlineData("t", "TLS=on;CERT_AUTHORITY=hush.pem", "not a path")]
    [InlineData("t", "CERT_AUTHORITY=-----BEGIN hush", "TLS must be on")]
    [InlineData("t", "TLS=on;CERT_AUTHORITY=-----BEGIN hush", "Check the certificates")]
    [InlineData("t", "TLS=on;CLIENT_TLS_KEY=-----BEGIN hush", "needs both client_tls_cert")]
    [InlineData("t", "TLS=on;CLIENT_TLS_CERT=-----BEGIN a;CLIENT_TLS_KEY=-----BEGIN hush", "Check the certificates")]
    public async Task Wrong_settings_are_refused_without_their_values(string name, string settings, string expected)
    {
        await using MockTopic topic = new();
        foreach (string[] pair in settings.Split(';').Select(setting => setting.Split('=')))
        {
            topic.Settings[pair[0]] = pair[1];
        }

        TableException failure = Assert.Throws<TableException>(() => KafkaTopicReader.Open(new(name, topic.Settings)));
        Assert.Equal(TableError.Invalid, failure.Error);
        Assert.Matches(expected, failure.Message);
        Assert.DoesNotMatch("hush", failure.ToString());
    }

    [Theory]
    [InlineData("CERT_AUTHORITY")]
    [InlineData("TLS_SKIP_VERIFY")]
    [InlineData(null)]
    public async Task TLS_presents_the_client_certificate_and_verifies_the_broker(string? trust)
    {
        using ScratchFolder folder = new();
        TestCertificate files = new(folder.Location);
        string pem = File.ReadAllText(files.CertificatePath);
        string key = File.ReadAllText(Path.Combine(folder.Location, "private.key"));
        using var certificate = X509Certificate2.CreateFromPem(pem, key);
        await using MockTopic topic = new();
        await topic.Producer.ProduceAsync(0, ["a"]);
        await using KafkaProxy proxy = topic.StartProxy(new()
        {
            ServerCertificate = certificate,
            ClientCertificateRequired = true,
            RemoteCertificateValidationCallback = (_, shown, _, _) => files.Matches(shown),
        });
        topic.Settings["TLS"] = "on";
        topic.Settings["CLIENT_TLS_CERT"] = pem;
        topic.Settings["CLIENT_TLS_KEY"] = key;
        if (trust is null)
        {
            await AssertFailsAsync(topic, TableError.Unavailable, "certificate verify failed");
            return;
        }

        topic.Settings[trust] = trust == "CERT_AUTHORITY" ? pem : "on";
        Assert.Equal([new(0, 1)], (await topic.DescribeAsync()).Partitions);
        await topic.ReadToAsync(1);
    }

    [Fact]
    public async Task A_broker_without_SASL_is_not_used_anonymously()
    {
        await using MockTopic topic = new();
        topic.Settings["SASL_USERNAME"] = "user";
        topic.Settings["SASL_PASSWORD"] = "hush";
        topic.Settings["SASL_MECHANISM"] = "sha512";
        await AssertFailsAsync(topic, TableError.Unavailable, "SCRAM-SHA-512");
    }

    [Fact]
    public async Task An_outage_is_reported_with_its_cause_and_the_reader_recovers()
    {
        await using MockTopic topic = new();
        await topic.DescribeAsync();
        await topic.FetchAsync();
        topic.Kafka.Switch(isUp: false);
        await Assert.ThrowsAsync<TableException>(topic.DescribeAsync);
        await AssertFailsAsync(topic, TableError.Unavailable, "Connection refused");

        topic.Kafka.Switch(isUp: true);
        await topic.Producer.ProduceAsync(0, ["a"]);
        await topic.ReadToAsync(1);
        await WaitForRangesAsync(topic, new OffsetRange(0, 1));
    }

    [Fact]
    public async Task A_failed_leader_affects_only_its_partition_until_another_is_elected()
    {
        await using MockTopic topic = new(partitions: 2, brokers: 2);
        topic.Kafka.SetLeader(MockTopic.Name, 0, broker: 1);
        topic.Kafka.SetLeader(MockTopic.Name, 1, broker: 2);
        await topic.Producer.ProduceAsync(0, ["a"]);
        await WaitForRangesAsync(topic, new(0, 1), new(0, 0));
        await topic.ReadToAsync(1);

        topic.Kafka.Switch(isUp: false, broker: 1);
        topic.Kafka.SetController(2);
        await WaitForRangesAsync(topic, null, new(0, 0));
        topic.Kafka.SetLeader(MockTopic.Name, 0, broker: -1);
        Assert.Equal([null, new(0, 0)], (await topic.DescribeAsync()).Partitions);
        await Assert.ThrowsAsync<TableException>(
            () => topic.Reader.FindOffsetsAsync(DateTimeOffset.UnixEpoch, TestContext.Current.CancellationToken));

        topic.Kafka.SetLeader(MockTopic.Name, 0, broker: 2);
        Assert.Equal([new(0, 1), new(0, 0)], (await topic.DescribeAsync()).Partitions);
        await topic.Producer.ProduceAsync(0, ["b"]);
        await topic.ReadToAsync(2);
        Assert.Equal(["a", "b"], topic.Values);
    }

    [Fact]
    public async Task A_deleted_topic_is_not_created_and_a_recreated_one_has_another_ID()
    {
        await using MockTopic topic = new();
        string id = (await topic.DescribeAsync()).Id;
        topic.Kafka.DeleteTopic(MockTopic.Name);
        await AssertFailsAsync(topic, TableError.NotFound, "no topic 'events'");
        await Record.ExceptionAsync(() => topic.FetchAsync());
        await AssertFailsAsync(topic, TableError.NotFound, "no topic 'events'");

        topic.Kafka.CreateTopic(MockTopic.Name, 2);
        await topic.Producer.ProduceAsync(1, ["a"]);
        TopicDescription recreated = await topic.DescribeAsync();
        Assert.NotEqual(id, recreated.Id);
        Assert.Equal([new(0, 0), new(0, 1)], recreated.Partitions);
        topic.Offsets[1] = 0;
        await topic.ReadToAsync(1);
    }

    [Fact]
    public async Task An_old_broker_gives_no_ID()
    {
        await using MockTopic topic = new();
        topic.Kafka.LimitVersion(MockKafka.MetadataRequest, 9);
        Assert.Empty((await topic.DescribeAsync()).Id);
    }

    [Fact]
    public async Task Requests_run_beside_a_fetch_and_the_disposal()
    {
        await using MockTopic topic = new(partitions: 1000);
        using CancellationTokenSource stop = new();
        Task fetch = topic.Reader.FetchAsync(topic.Offsets, 1000, TimeSpan.FromMinutes(1), stop.Token);
        Assert.All((await topic.DescribeAsync()).Partitions, range => Assert.Equal(new OffsetRange(0, 0), range));
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => fetch);

        Task[] requests = [topic.DescribeAsync(), topic.DescribeAsync()];
        await topic.Reader.DisposeAsync();
        await Task.WhenAll(requests);
        await AssertFailsAsync(topic, TableError.Unavailable, "closed");
    }

    [Fact]
    public async Task A_mock_without_a_controller_is_read_with_its_ID()
    {
        await using MockTopic topic = new();
        topic.Kafka.SetController(0);
        Assert.True(await topic.DescribeAsync() is { Id.Length: > 0, Partitions: [{ End: 0 }] });
    }

    [Fact]
    public async Task The_older_mock_in_kcat_can_be_read()
    {
        // The mock in kcat replaces the address that kcat demands.
        await using MockTopic topic = new(partitions: 4);
        using Process kcat = new ForeignProgram(Kcat.FilePath, Path.GetTempPath(), new Dictionary<string, string>())
            .Start(["-P", "-b", topic.Kafka.Address, "-t", MockTopic.Name, "-X", "test.mock.num.brokers=1"]);
        try
        {
            string? notice = await kcat.StandardError.ReadLineAsync(TestContext.Current.CancellationToken);
            Assert.Matches("replaced with 127.0.0.1:", notice);
            topic.Settings["BROKERS"] = notice!.Split(' ')[^1];
            await new Kcat(topic.Settings["BROKERS"], MockTopic.Name).ProduceAsync(2, ["a"]);
            Assert.Equal([0, 0, 1, 0], (await topic.DescribeAsync()).Partitions.Select(range => range!.End));
            await topic.ReadToAsync(1);
            Assert.Equal(["a"], topic.Values);
        }
        finally
        {
            kcat.Kill();
        }
    }

    private static async Task AssertFailsAsync(MockTopic topic, TableError error, string cause)
    {
        TableException failure = await Assert.ThrowsAsync<TableException>(topic.DescribeAsync);
        Assert.True(failure.Message.Contains(cause, StringComparison.Ordinal), failure.Message);
        Assert.Equal(error, failure.Error);
    }

    private static Task WaitForRangesAsync(MockTopic topic, params OffsetRange?[] expected) =>
        Eventually.HoldsAsync(async () =>
        {
            try
            {
                return (await topic.DescribeAsync()).Partitions.SequenceEqual(expected);
            }
            catch (TableException failure) when (failure.Error == TableError.Unavailable)
            {
                return false;
            }
        });
}
