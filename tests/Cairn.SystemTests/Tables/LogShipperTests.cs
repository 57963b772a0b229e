using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.RegularExpressions;
using Cairn.SystemTests.Events;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Tables;

/// <summary>Debian's rsyslog ships events with the configuration and the options in the manual.</summary>
[Trait("suite", "interop")]
public sealed class LogShipperTests
{
    [Fact]
    public async Task The_recipe_for_rsyslog_gives_rows_with_the_times_of_their_events()
    {
        string manual = await File.ReadAllTextAsync(
            Path.Combine(RepositoryFolder.Root, "docs", "tables", "messages.md"), TestContext.Current.CancellationToken);
        using MockKafka kafka = new();
        kafka.CreateTopic("syslog", 2);
        using ScratchFolder folder = new();
        int port = FreePorts.Pick();
        await using BrokerProcess rsyslog = Prepare(folder, port, Find(manual, @"module\(load=""omkafka""\)[^`]*", kafka.Address));
        await rsyslog.StartAsync();
        await Eventually.HoldsAsync(() => TrySendAsync(
            port,
            "<11>1 2024-05-01T12:00:00.25+02:00 web-1 shop 42 - - Payment \"7\" failed: größe \\ €\n"
            + "<134>1 2023-12-31T23:59:59Z db-1 postgres - - - 20\n"));

        using TableClient client = new(FreePorts.Pick());
        await using ProcessNode node = await ProcessNode.StartNewAsync(new() { Environment = client.NodeEnvironment });
        await Eventually.HoldsAsync(client.IsHealthyAsync);
        Dictionary<string, string> keys = new() { ["AWS_ACCESS_KEY_ID"] = node.AccessKey, ["AWS_SECRET_ACCESS_KEY"] = node.SecretKey };
        await new ForeignProgram(CairnExecutable.FilePath, folder.Location, keys).CallAsync(
            [.. Find(manual, "(?<=cairn )sql source add syslog .*", kafka.Address).Split(' '), "--endpoint", client.Address]);
        await Eventually.HoldsAsync(async () => (long)(await client.GetAsync("sources/syslog"))["rows"]! == 2);

        Assert.Equal(
            ["2023-12-31T23:59:59Z,db-1,postgres,6,20", "2024-05-01T10:00:00.25Z,web-1,shop,3,\"Payment \"\"7\"\" failed: größe \\ €\""],
            await client.QueryAsync("SELECT * EXCLUDE (id) FROM syslog ORDER BY timestamp"));
    }

    private static string Find(string manual, string pattern, string brokers) =>
        Regex.Match(manual, pattern).Value.Replace("kafka1:9092", brokers, StringComparison.Ordinal);

    private static BrokerProcess Prepare(ScratchFolder folder, int port, string recipe)
    {
        string libraries = Path.GetDirectoryName(Path.GetDirectoryName(
            Directory.EnumerateFiles(InstalledPrograms.RsyslogFolder, "omkafka.so", SearchOption.AllDirectories).Single()))!;
        File.WriteAllText(folder.Combine("rsyslog.conf"), $"""
            global(internalmsg.severity="error")
            module(load="imtcp")
            input(type="imtcp" address="127.0.0.1" port="{port}")
            {recipe}
            """);
        ForeignProgram shell = new("/bin/sh", folder.Location, new Dictionary<string, string> { ["LD_LIBRARY_PATH"] = libraries });
        string program = Path.Combine(InstalledPrograms.RsyslogFolder, "usr", "sbin", "rsyslogd");
        return new(shell, "started", ["-c", $"echo started; exec '{program}' -n -iNONE -M '{libraries}/rsyslog' -f rsyslog.conf"]);
    }

    private static async Task<bool> TrySendAsync(int port, string lines)
    {
        using TcpClient connection = new();
        try
        {
            await connection.ConnectAsync(IPAddress.Loopback, port, TestContext.Current.CancellationToken);
        }
        catch (SocketException)
        {
            return false;
        }

        await connection.GetStream().WriteAsync(Encoding.UTF8.GetBytes(lines), TestContext.Current.CancellationToken);
        return true;
    }
}
