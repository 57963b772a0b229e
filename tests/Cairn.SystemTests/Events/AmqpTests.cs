using System.Net.Security;
using Cairn.SystemTests.Harness;
using RabbitMQ.Client;
using static Cairn.SystemTests.Events.NotifyingNode;

namespace Cairn.SystemTests.Events;

/// <summary>Events to RabbitMQ, which takes long to start.</summary>
[Trait("suite", "soak")]
public sealed class AmqpTests
{
    [Fact]
    public async Task Events_wait_for_the_broker_and_for_a_queue_that_takes_them()
    {
        CancellationToken token = TestContext.Current.CancellationToken;
        string programs = InstalledPrograms.RabbitMqFolder;
        ForeignProgram.Require(programs);
        using ScratchFolder folder = new();
        TestCertificate certificate = new(folder.Location);
        int port = FreePorts.Pick();
        await File.WriteAllLinesAsync(
            folder.Combine("rabbitmq.conf"),
            [
                "listeners.tcp = none", $"listeners.ssl.default = 127.0.0.1:{port}", "distribution.listener.interface = 127.0.0.1",
                $"ssl_options.certfile = {certificate.CertificatePath}", $"ssl_options.keyfile = {folder.Combine("private.key")}",
                "default_user = me", $"default_pass = {Password}", "log.console = true",
            ],
            token);
        Dictionary<string, string> variables = new()
        {
            ["PATH"] = programs + ":/usr/bin:/bin",
            ["ERL_EPMD_PORT"] = $"{port + 1}",
            ["RABBITMQ_DIST_PORT"] = $"{port + 2}",
            ["RABBITMQ_NODENAME"] = "test@localhost",
            ["RABBITMQ_CONFIG_FILE"] = folder.Combine("rabbitmq.conf"),
            ["RABBITMQ_MNESIA_BASE"] = folder.Location,
            ["RABBITMQ_LOG_BASE"] = folder.Location,
        };

        // Otherwise Erlang starts one that outlives the test.
        await using BrokerProcess names = new(Program("epmd"), "epmd running", "-d", "-address", "127.0.0.1");
        await names.StartAsync();
        await using BrokerProcess broker = new(Program("rabbitmq-server"), "Server startup complete");
        string url = $"amqps://me:{Password}@127.0.0.1:{port}";
        string[] untrusted = [$"URL={url}", "EXCHANGE=events", "EXCHANGE_TYPE=fanout"];
        await using NotifyingNode node = await StartAsync(
            "AMQP", ("A", [.. untrusted, $"CERT_AUTHORITY={certificate.CertificatePath}"]), ("B", untrusted));
        await node.PutAsync(OddKey);
        await node.AssertRefusedAsync("a:amqp");
        await broker.StartAsync();
        await node.WaitAsync("a:amqp", target => target.Error?.Contains("NO_ROUTE", StringComparison.Ordinal) == true);

        ConnectionFactory factory = new() { Uri = new Uri(url) };
        factory.Ssl.AcceptablePolicyErrors |= SslPolicyErrors.RemoteCertificateChainErrors;
        await using IConnection connection = await factory.CreateConnectionAsync(token);
        await using IChannel channel = await connection.CreateChannelAsync(cancellationToken: token);
        string queue = await channel.QueueDeclareAsync(cancellationToken: token);
        await channel.QueueBindAsync(queue, "events", "", cancellationToken: token);
        await node.WaitAsync("a:amqp", target => target.Sent > 0);
        BasicGetResult message = (await channel.BasicGetAsync(queue, autoAck: true, token))!;
        Assert.Equal(("photos/" + OddKey, true), (KeyOf(message.Body.ToArray()), message.BasicProperties.Persistent));
        await node.AssertRefusedAsync("b:amqp");

        ForeignProgram Program(string name) => new(Path.Combine(programs, name), folder.Location, variables);
    }
}
