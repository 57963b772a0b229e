using System.Diagnostics;
using System.Text.RegularExpressions;
using Cairn.SystemTests.Clients;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Recovery;

/// <summary>Follows one section of a page on recovery on real nodes, and compares the output.</summary>
/// <remarks>
/// Method: each line runs in a new shell, once for each node that the comment above it names. A node's folder stands
/// for /mnt, its port for its host name, and its process for the service. An ID in the page stands for the real ID
/// that an earlier command printed in its place. A command that only observes is repeated until its output matches.
/// Not checked: systemd, mounts, the owners of files, and commands outside the blocks.
/// </remarks>
internal sealed partial class Runbook(IReadOnlyList<ProcessNode> nodes, IReadOnlyList<PageStep> steps)
{
    private static readonly TimeSpan ObservationTimeout = TimeSpan.FromMinutes(5);

    private readonly Dictionary<string, string> _ids = [];

    public static Task<ProgramResult> RunAsync(ProcessNode host, string command)
    {
        ForeignProgram shell = new("/bin/bash", host.HomeFolder, new Dictionary<string, string>
        {
            ["PATH"] = $"{Path.GetDirectoryName(CairnExecutable.FilePath)}:/usr/bin:/bin",
            ["CAIRN_ROOT_USER"] = host.AccessKey,
            ["CAIRN_ROOT_PASSWORD"] = host.SecretKey,
            ["CAIRN_CLUSTER_SECRET"] = "a secret of system tests",
        });
        return shell.RunAsync(["-ec", command]);
    }

    public async Task FollowAsync(string section)
    {
        Assert.Contains(steps, step => step.Section == section);
        foreach (PageStep step in steps.Where(step => step.Section == section))
        {
            var clock = Stopwatch.StartNew();
            string output = await RunBlockAsync(step);
            while (!Shows(output, step) && Observation().IsMatch(step.Commands) && clock.Elapsed < ObservationTimeout)
            {
                // Other processes offer no event to await.
                await Task.Delay(TimeSpan.FromSeconds(2), TestContext.Current.CancellationToken);
                output = await RunBlockAsync(step);
            }

            TestContext.Current.TestOutputHelper?.WriteLine($"$ {step.Commands}\n{output}");
            Assert.True(Shows(output, step), $"The page shows other output for:\n{step.Commands}");
        }
    }

    private async Task<string> RunBlockAsync(PageStep step)
    {
        ProcessNode[] hosts = [nodes[0]];
        string output = "";
        foreach (string line in step.Commands.Split('\n'))
        {
            if (line.StartsWith('#'))
            {
                hosts = [.. nodes.Where((_, index) => line.Contains($"node{index + 1}", StringComparison.Ordinal))];
                Assert.NotEmpty(hosts);
                continue;
            }

            foreach (ProcessNode host in hosts)
            {
                output += await RunLineAsync(line, host, mustSucceed: step.Output.Count == 0);
            }
        }

        foreach ((int index, ProcessNode node) in nodes.Index())
        {
            output = output.Replace(node.Endpoint.Authority, $"node{index + 1}:9000", StringComparison.Ordinal)
                .Replace(node.HomeFolder, "/mnt", StringComparison.Ordinal);
        }

        return output;
    }

    private async Task<string> RunLineAsync(string line, ProcessNode host, bool mustSucceed)
    {
        switch (line)
        {
            case "systemctl stop cairn":
                await host.StopAsync();
                return "";
            case "systemctl start cairn":
                Assert.False(host.IsRunning);
                host.Launch();
                return "";
            case "journalctl -u cairn -n 30":
                return host.LogTail;
        }

        string command =
            Id().Replace(line, id => _ids[id.Value]).Replace("/mnt", host.HomeFolder, StringComparison.Ordinal)
            .Replace("sudo install -d -o cairn -g cairn ", "install -d ", StringComparison.Ordinal)
            .Replace("sudo -u cairn cairn ", "cairn ", StringComparison.Ordinal);

        // The node's user cannot write to /mnt, so any other command of that user needs a review.
        Assert.DoesNotContain("sudo", command, StringComparison.Ordinal);
        foreach ((int index, ProcessNode node) in nodes.Index())
        {
            command = command.Replace($"node{index + 1}:9000", node.Endpoint.Authority, StringComparison.Ordinal);
        }

        ProgramResult result = await RunAsync(host, command);
        return (mustSucceed ? result.EnsureSuccess() : result).Output + result.Errors;
    }

    /// <summary>Whether the output has the words of the page, in which "..." stands for any text.</summary>
    private bool Shows(string output, PageStep step)
    {
        string shown = string.Join(' ', step.Output);
        string pattern = string.Join(@"[\s\S]*?", shown.Split("...").Select(
            part => string.Join(@"\s+", part.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(Regex.Escape))));
        Match match = Regex.Match(output, Id().Replace(pattern, "([0-9a-f]{16,})"));
        foreach ((int index, Match id) in Id().Matches(shown).Index())
        {
            _ids[id.Value] = match.Groups[index + 1].Value;
        }

        return match.Success;
    }

    [GeneratedRegex("[0-9a-f]{16,}")]
    private static partial Regex Id();

    [GeneratedRegex(@"\A(#.*\n)?(journalctl .*|cairn admin (verdict|lost list|replication status) .*|cairn cluster reform --node \S+)\z")]
    private static partial Regex Observation();
}
