using System.CommandLine;
using Cairn.Cli.Commands.Admin.Identities;
using Cairn.Cli.Output;
using Cairn.Client.Admin;

namespace Cairn.Cli.Commands.Admin.Diagnostics;

/// <summary><c>cairn admin settings</c> and <c>set</c>: how the nodes are set up.</summary>
internal static class SettingsCommand
{
    public static Command Build()
    {
        var command = new CommandWithExamples(
            "settings",
            "Shows the settings of all nodes and where each value comes from. Secrets are omitted.",
            [
                new("Settings that were set explicitly", "cairn admin settings --endpoint http://node1:9000"),
                new("Include the defaults", "cairn admin settings --all"),
            ]);
        var all = new Option<bool>("--all") { Description = "Also show settings that are not set on any node." };
        Option<bool> json = NamedCommand.Json();
        command.Add(all);
        command.Add(json);
        AdminAction.Set(command, "admin settings", async (parsed, endpoint, cancellationToken) =>
        {
            using var client = new AdminClient(endpoint);
            IdentityOutput.Write(
                await client.GetSettingsAsync(cancellationToken),
                DiagnosticJson.Default.SettingsReport,
                parsed.GetValue(json),
                (report, output) => Write(report, parsed.GetValue(all), output));
            return ExitCodes.Success;
        });
        return command;
    }

    public static Command BuildSet()
    {
        var command = new CommandWithExamples(
            "set",
            "Changes CAIRN_LOG_LEVEL or CAIRN_BACKGROUND_SHARE on running nodes until they restart.",
            [
                new("Turn on debug logging on one node", "cairn admin set CAIRN_LOG_LEVEL debug --node node2:9000"),
                new("Give a rebuild half of a busy store", "cairn admin set CAIRN_BACKGROUND_SHARE 50"),
                new("Restore the value that the nodes were started with", "cairn admin set CAIRN_LOG_LEVEL"),
            ])
        {
            Notes = "The exit code is 4 if a node did not apply the change.",
        };
        Argument<string> name = NamedCommand.Name("SETTING");
        var value = new Argument<string?>("VALUE")
        {
            Description = "The new value. If omitted, each node returns to the value it was started with.",
            Arity = ArgumentArity.ZeroOrOne,
        };
        Option<string?> node = NamedCommand.Text("--node", "name", "Only this node.");
        command.Add(name);
        command.Add(value);
        command.Add(node);
        AdminAction.Set(command, "admin set", async (parsed, endpoint, cancellationToken) =>
        {
            using var client = new AdminClient(endpoint);
            string setting = parsed.GetValue(name)!;
            SettingsReport report =
                await client.ChangeSettingAsync(setting, parsed.GetValue(value), parsed.GetValue(node), cancellationToken);
            NodeSettings[] nodes =
                [.. report.Nodes.Select(one => one with { Settings = [.. one.Settings.Where(known => known.Name == setting)] })];
            Write(report with { Nodes = nodes, Conflicts = [] }, withDefaults: true, Console.Out, namesNodes: true);
            return report.Missing.Count == 0 ? ExitCodes.Success : ExitCodes.Findings;
        });
        return command;
    }

    private static void Write(SettingsReport report, bool withDefaults, TextWriter output, bool namesNodes = false)
    {
        TextTable table = new("SETTING", "FROM", "NODES", "VALUE");
        IEnumerable<IGrouping<SettingReport, string>> rows = report.Nodes
            .SelectMany(node => node.Settings, (node, setting) => (node.Node, Setting: setting))
            .GroupBy(pair => pair.Setting.Name)
            .Where(named => withDefaults || named.Any(pair => pair.Setting.Origin != "default"))
            .SelectMany(named => named.GroupBy(pair => pair.Setting, pair => pair.Node));
        foreach (IGrouping<SettingReport, string> nodes in rows)
        {
            SettingReport setting = nodes.Key;
            table.Add(
                SafeText.Of(setting.Name),
                SafeText.Of(setting.Source == setting.Name ? setting.Origin : setting.Source ?? setting.Origin),
                !namesNodes && nodes.Count() == report.Nodes.Count ? "all" : SafeText.Of(string.Join(",", nodes)),
                SafeText.Of(setting.Value ?? (setting.Origin == "default" ? "-" : "(secret)")));
        }

        table.Write(output);
        foreach (string name in report.Conflicts)
        {
            output.WriteLine($"{SafeText.Of(name)} should be the same on all nodes.");
        }

        MissingText.Write(report.Missing, output);
    }
}
