using System.Diagnostics;
using System.Globalization;
using Cairn.Client.Admin;

namespace Cairn.Cli.Commands.Admin;

/// <summary>Restarts one node and waits until it is back.</summary>
/// <remarks>
/// Steps: (1) what the operator wants done first; (2) the node is asked to leave; (3) another process answers in its
/// place and is ready. Failure: the result is a sentence; nothing is tried twice, but for the operator's way back.
/// </remarks>
internal sealed class NodeRestart(NodeAccess nodes, TimeSpan patience, TextWriter output, TimeProvider time)
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(500);

    // A node itself waits five seconds for the reports of the others.
    private static readonly TimeSpan CallPatience = TimeSpan.FromSeconds(10);

    /// <summary>A shell command to run before; null for none.</summary>
    public string? Before { get; init; }

    /// <summary>A shell command for a node that does not come back; null for none.</summary>
    public string? OnFailure { get; init; }

    /// <summary>The node in whose container this command runs, or null.</summary>
    public HostingNode? Host { get; init; }

    /// <summary>Whether this command ends with the node, so that it cannot wait for its return.</summary>
    public bool EndsWith(string node) => Host is { IsCertain: true } && Host.Name == node;

    /// <returns>Null when the node is back or cannot be waited for; else what went wrong and what to do.</returns>
    public async Task<string?> RunAsync(string node, Uri endpoint, CancellationToken cancellationToken)
    {
        if (Before is not null && await RunCommandAsync(Before, node, endpoint, cancellationToken) is not 0 and var code) // (1)
        {
            return $"The --before command exited with code {code}, so {node} was not restarted.";
        }

        if (node == Host?.Name)
        {
            output.WriteLine($"No other node is left to restart. A command in the container of {node} ends "
                + "with it, so check with 'cairn admin status' that the node comes back.");
        }

        RestartReceipt receipt = await nodes.At(endpoint).RestartAsync(cancellationToken); // (2)
        output.WriteLine($"{node} is restarting");
        if (EndsWith(node) || await TryWaitAsync(IsBackAsync, cancellationToken)) // (3)
        {
            return null;
        }

        string problem = string.Create(
            CultureInfo.InvariantCulture, $"{node} stopped and did not come back within {patience.TotalSeconds:F0} s.");
        if (OnFailure is null)
        {
            return $"{problem} Check its log and its supervisor's log. If this release does not start, roll back to the previous one.";
        }

        await RunCommandAsync(OnFailure, node, endpoint, cancellationToken);
        return await TryWaitAsync(IsBackAsync, cancellationToken)
            ? $"{problem} The --on-failure command brought it back; the other nodes were left unchanged."
            : $"{problem} The --on-failure command did not bring it back. Check the node's log and its supervisor's log.";

        async Task<bool> IsBackAsync(CancellationToken limit) =>
            await nodes.At(endpoint).GetClusterAsync(limit) is { } status
            && status.Instance != receipt.Instance
            && (await nodes.At(endpoint).GetReadinessAsync(limit)).IsReady;
    }

    /// <summary>Asks again and again until something holds, or until patience is over.</summary>
    public async Task<bool> TryWaitAsync(Func<CancellationToken, Task<bool>> holds, CancellationToken cancellationToken)
    {
        long began = time.GetTimestamp();
        while (time.GetElapsedTime(began) < patience)
        {
            using var limit = new CancellationTokenSource(CallPatience, time);
            using var linked = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
            try
            {
                if (await holds(linked.Token))
                {
                    return true;
                }
            }
            catch (Exception failure) when (failure is HttpRequestException or AdminException or OperationCanceledException
                && !cancellationToken.IsCancellationRequested)
            {
                // Not back yet, as far as anybody can tell.
            }

            await Task.Delay(Pause, time, cancellationToken);
        }

        return false;
    }

    private static async Task<int> RunCommandAsync(string command, string node, Uri endpoint, CancellationToken cancellationToken)
    {
        // cmd.exe does not understand the quoting of an argument list. With /s, it removes only the outer quotes.
        ProcessStartInfo start = OperatingSystem.IsWindows()
            ? new(Path.Join(Environment.SystemDirectory, "cmd.exe"), $"/d /s /c \"{command}\"")
            : new("/bin/sh", ["-c", command]);
        start.Environment["CAIRN_NODE"] = node;
        start.Environment["CAIRN_HOST"] = endpoint.Host;
        using Process process = Process.Start(start)!;
        await process.WaitForExitAsync(cancellationToken);
        return process.ExitCode;
    }
}
