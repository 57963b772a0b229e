using System.CommandLine;
using System.Globalization;
using Cairn.Cli.Commands.Admin.Identities;
using Cairn.Cli.Output;
using Cairn.Client.Admin;

namespace Cairn.Cli.Commands.Admin;

/// <summary><c>cairn admin metrics</c>: the history that the console draws.</summary>
internal static class MetricsCommand
{
    private static readonly Dictionary<string, int> Hours = new() { ["1h"] = 1, ["24h"] = 24, ["7d"] = 7 * 24, ["30d"] = 30 * 24 };

    public static Command Build()
    {
        var command = new CommandWithExamples(
            "metrics",
            "Shows the traffic, errors, latencies and memory use that the nodes recorded in the last 30 days.",
            [
                new("Metrics of all nodes for the last hour", "cairn admin metrics --endpoint http://node1:9000"),
                new("All metrics of one node for the last week", "cairn admin metrics --last 7d --node node2:9000 --json"),
            ]);
        var last = new Option<string>("--last") { Description = "The period to show, ending now.", DefaultValueFactory = _ => "1h" };
        last.AcceptOnlyFromAmong([.. Hours.Keys]);
        var node = new Option<string?>("--node") { Description = "Show only this node.", HelpName = "name" };
        Option<bool> json = NamedCommand.Json();
        command.Add(last);
        command.Add(node);
        command.Add(json);
        AdminAction.Set(command, "admin metrics", async (parsed, endpoint, cancellationToken) =>
        {
            using var client = new AdminClient(endpoint);
            MetricHistory history = await client.GetMetricHistoryAsync(
                TimeSpan.FromHours(Hours[parsed.GetValue(last)!]), parsed.GetValue(node), cancellationToken);
            IdentityOutput.Write(history, AdminJson.Default.MetricHistory, parsed.GetValue(json), Write);
            return ExitCodes.Success;
        });
        return command;
    }

    private static void Write(MetricHistory history, TextWriter output)
    {
        var table = new TextTable("METRIC", "LATEST", "MEAN", "HIGHEST");
        foreach ((string name, double?[] values) in history.Series)
        {
            table.Add(name, Format(name, values.LastOrDefault()), Format(name, values.Average()), Format(name, values.Max()));
        }

        table.Write(output);
        foreach (MetricMark mark in history.Marks)
        {
            output.WriteLine(SafeText.Of($"{mark.Time:u}  {mark.Node}  {mark.Text}"));
        }

        if (history.Missing.Count > 0)
        {
            output.WriteLine($"Not included: {string.Join(", ", history.Missing)} (unreachable).");
        }
    }

    private static string Format(string name, double? value) =>
        value is not { } known ? "-"
        : name.Contains("Bytes", StringComparison.Ordinal) ? ByteSize.Format(known)
        : known.ToString(known >= 100 ? "N0" : "0.####", CultureInfo.InvariantCulture);
}
