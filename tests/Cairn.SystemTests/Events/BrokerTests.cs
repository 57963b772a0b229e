using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using Cairn.SystemTests.Harness;
using Confluent.Kafka;
using NATS.Client.Core;
using static Cairn.SystemTests.Events.NotifyingNode;

namespace Cairn.SystemTests.Events;

/// <summary>Events to real servers, which are away for a while. Not checked: client certificates, and Kafka's TLS and SASL.</summary>
[Trait("suite", "interop")]
public sealed class BrokerTests : IDisposable
{
    private const int Interrupt = 2;

    private static readonly string[] Libraries = ["Kafka", "rdkafka", "NATS.", "Npgsql", "RabbitMQ", "Redis"];

    private readonly ScratchFolder _folder = new();
    private readonly int _port = FreePorts.Pick(1);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Redis_gets_both_formats_over_TLS_and_only_its_library_is_loaded()
    {
        TestCertificate certificate = new(_folder.Location);
        await using BrokerProcess redis = new(
            Program(InstalledPrograms.Current("valkey-server")),
            "Ready to accept connections",
            "--bind", "127.0.0.1", "--port", "0", "--tls-port", $"{_port}", "--tls-cert-file", "public.crt", "--tls-key-file",
            "private.key", "--tls-auth-clients", "no", "--requirepass", Password, "--appendonly", "yes", "--appendfsync", "always");
        await redis.StartAsync();
        string[] untrusted = [$"ADDRESS=127.0.0.1:{_port}", $"PASSWORD={Password}", "TLS=on"];
        string[] trusted = [.. untrusted, $"CERT_AUTHORITY={certificate.CertificatePath}"];
        await using NotifyingNode node = await StartAsync(
            "REDIS", ("A", [.. trusted, "KEY=objects"]), ("B", [.. trusted, "KEY=log", "FORMAT=access"]), ("C", [.. untrusted, "KEY=c"]));
        Assert.Empty(FindLibraries(node));

        await node.PutAsync("gone");
        await Eventually.HoldsAsync(async () => await AskAsync("HKEYS", "objects") is ["photos/gone"]);
        await redis.DisposeAsync();
        await node.DeleteAsync("gone");
        await node.PutAsync(OddKey);
        await node.WaitAsync("a:redis", target => target.State == "failing");
        await redis.StartAsync();

        await Eventually.HoldsAsync(async () => await AskAsync("HKEYS", "objects") is ["photos/" + OddKey]);
        Assert.Equal(3, (int)JsonNode.Parse((await AskAsync("HVALS", "objects"))[0])!["Records"]![0]!["s3"]!["object"]!["size"]!);
        await Eventually.HoldsAsync(async () => (await AskAsync("LRANGE", "log", "0", "-1"))
            .Any(entry => (string?)JsonNode.Parse(entry)![0]!["Event"]![0]!["eventName"] == "s3:ObjectRemoved:Delete"));
        await node.AssertRefusedAsync("c:redis");
        Assert.Equal(["Redis"], FindLibraries(node));

        async Task<string[]> AskAsync(params string[] command) => (await Program(InstalledPrograms.Current("valkey-cli")).CallAsync(
            ["-h", "127.0.0.1", "-p", $"{_port}", "--tls", "--cacert", "public.crt", "-a", Password, "--raw", .. command])).Lines;
    }

    [Fact]
    public async Task A_stream_of_NATS_gets_events_and_what_the_server_does_not_take_waits()
    {
        TestCertificate certificate = new(_folder.Location);
        await File.WriteAllTextAsync(
            _folder.Combine("nats.conf"),
            $$"""
            listen: "127.0.0.1:{{_port}}"
            jetstream { store_dir: streams, max_file_store: 100MB }
            tls { cert_file: public.crt, key_file: private.key, timeout: 30 }
            authorization { timeout: 30, users: [{ user: me, password: "{{Password}}", permissions: { publish: { deny: forbidden } } }] }
            """,
            Token);
        await using BrokerProcess nats = new(Program("/usr/sbin/nats-server"), "Server is ready", "-c", "nats.conf");
        await nats.StartAsync();
        await AskAsync("$JS.API.STREAM.CREATE.all", """{"name":"all","subjects":["kept","plain"]}""");
        string trust = $"CERT_AUTHORITY={certificate.CertificatePath}";
        string[] all = [$"ADDRESS=127.0.0.1:{_port}", "USERNAME=me", $"PASSWORD={Password}", "TLS=on", trust];
        await using NotifyingNode node = await StartAsync(
            "NATS",
            ("A", [.. all, "SUBJECT=kept", "JETSTREAM=on"]),
            ("B", [.. all, "SUBJECT=plain"]),
            ("C", [.. all, "SUBJECT=forbidden"]),
            ("D", [.. all, "SUBJECT=streamless", "JETSTREAM=on"]));
        await node.PutAsync("first");
        await Eventually.HoldsAsync(async () => await ReadLastAsync("kept") == "photos/first");
        await node.AssertRefusedAsync("c:nats");
        await node.AssertRefusedAsync("d:nats");

        await nats.StopAsync(Interrupt);
        await node.PutAsync(OddKey);
        await node.WaitAsync("a:nats", target => target.State == "failing");
        await nats.StartAsync();
        await Eventually.HoldsAsync(async () => await ReadLastAsync("kept") == "photos/" + OddKey);
        await Eventually.HoldsAsync(async () => await ReadLastAsync("plain") == "photos/" + OddKey);

        async Task<string?> ReadLastAsync(string subject) =>
            (await AskAsync("$JS.API.STREAM.MSG.GET.all", $$"""{"last_by_subj":"{{subject}}"}"""))["message"]?["data"] is { } message
                ? KeyOf(Convert.FromBase64String((string)message!))
                : null;

        async Task<JsonNode> AskAsync(string subject, string question)
        {
            await using NatsConnection connection = new(new NatsOpts
            {
                Url = $"tls://127.0.0.1:{_port}",
                ConnectTimeout = TimeSpan.FromSeconds(30),
                RequestTimeout = TimeSpan.FromSeconds(30),
                AuthOpts = new NatsAuthOpts { Username = "me", Password = Password },
                TlsOpts = new NatsTlsOpts { InsecureSkipVerify = true },
            });
            return JsonNode.Parse((await connection.RequestAsync<string, string>(subject, question, cancellationToken: Token)).Data!)!;
        }
    }

    [Fact]
    public async Task PostgreSQL_gets_both_formats_and_keys_stay_text()
    {
        await using BrokerProcess postgres = await PostgresServer.StartAsync(_folder, _port, Password);
        string pairs = $"host=127.0.0.1 port={_port} dbname=postgres user=me password='{Password}'";
        string url = $"postgres://me:{Password}@127.0.0.1:{_port}/postgres?sslmode=disable";
        await using NotifyingNode node = await StartAsync(
            "POSTGRES",
            ("A", [$"CONNECTION_STRING={pairs} sslmode=disable", "TABLE=Objects"]),
            ("B", [$"CONNECTION_STRING={url}", "TABLE=public.log", "FORMAT=access"]),
            ("C", [$"CONNECTION_STRING={pairs}", "TABLE=encrypted"]));

        await node.PutAsync("gone");
        await Eventually.HoldsAsync(async () => await AskAsync("SELECT key FROM objects") is ["photos/gone"]);
        await node.AssertRefusedAsync("c:postgresql");
        await postgres.StopAsync(Interrupt);
        await node.DeleteAsync("gone");
        await node.PutAsync(OddKey);
        await node.WaitAsync("a:postgresql", target => target.State == "failing");
        await postgres.StartAsync();

        await Eventually.HoldsAsync(async () =>
            await AskAsync("SELECT key, value #>> '{Records,0,s3,object,size}' FROM objects") is ["photos/" + OddKey + "|3"]);
        await Eventually.HoldsAsync(async () =>
            (await AskAsync("SELECT event_data #>> '{Records,0,eventName}' FROM log")).Contains("s3:ObjectRemoved:Delete"));

        async Task<string[]> AskAsync(string sql) => (await Program(InstalledPrograms.Current("psql")).RunAsync(["-XAtc", sql, url])).Lines;
    }

    [Fact]
    public async Task Kafka_gets_events_by_their_keys_when_it_is_back()
    {
        using MockKafka kafka = new();
        string brokers = kafka.Address;
        await using NotifyingNode node = await StartAsync("KAFKA", ("A", [$"BROKERS={brokers}", "TOPIC=events"]));
        await node.PutAsync("first");
        await node.WaitAsync("a:kafka", target => target.Sent > 0);

        kafka.Switch(isUp: false);
        await node.PutAsync(OddKey);
        await node.WaitAsync("a:kafka", target => target.State == "failing");
        kafka.Switch(isUp: true);

        using IConsumer<string, byte[]> consumer =
            new ConsumerBuilder<string, byte[]>(new ConsumerConfig { BootstrapServers = brokers, GroupId = "test" }).Build();

        // The mock makes topics with four partitions.
        consumer.Assign(Enumerable.Range(0, 4).Select(partition => new TopicPartitionOffset("events", partition, Offset.Beginning)));
        ConcurrentDictionary<string, string?> seen = new();
        await Eventually.HoldsAsync(() =>
        {
            while (consumer.Consume(TimeSpan.Zero) is { } read)
            {
                seen[read.Message.Key] = KeyOf(read.Message.Value);
            }

            return seen.Count == 2;
        });
        Assert.Equal(("photos/first", "photos/" + OddKey), (seen["photos/first"], seen["photos/" + OddKey]));
    }

    private static string[] FindLibraries(NotifyingNode node) =>
        [.. Libraries.Where(name => node.Node.ReadLoadedFiles().Any(file => file.Contains(name, StringComparison.Ordinal)))];

    private ForeignProgram Program(string path) => new(path, _folder.Location, new Dictionary<string, string>());
}
