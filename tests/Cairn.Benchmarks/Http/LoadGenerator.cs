using System.Diagnostics;
using System.Globalization;
using System.Text;

namespace Cairn.Benchmarks.Http;

/// <summary>Runs <c>cairn bench</c>, the load generator users have, as a process.</summary>
internal static class LoadGenerator
{
    /// <summary>The generator's default bucket.</summary>
    public const string Bucket = "cairn-bench";

    /// <summary>Runs it against a server and reads its report.</summary>
    /// <param name="server">What to load.</param>
    /// <param name="arguments">Besides endpoint and credentials, separated by spaces.</param>
    /// <param name="expectsSlowDown">The client exceeds a rate limit on purpose.</param>
    /// <param name="launcher">A command that runs the generator, such as a profiler.</param>
    /// <param name="onConnected">Called when the clients have connected, shortly before the clock starts.</param>
    /// <exception cref="InvalidOperationException">It failed, or a request did: such figures are worth nothing.</exception>
    public static async Task<LoadReport> RunAsync(
        ServerProcess server, string arguments, bool expectsSlowDown = false, string[]? launcher = null, Action? onConnected = null)
    {
        string[] program = [.. launcher ?? [], ServerProcess.Cairn];
        var start = new ProcessStartInfo(program[0], program[1..])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        string[] quiet = onConnected is null ? ["--quiet"] : [];
        string[] all = ["bench", "--endpoint", server.Endpoint, "--json", .. quiet, .. arguments.Split(' ')];
        Array.ForEach(all, start.ArgumentList.Add);
        start.Environment["CAIRN_ROOT_USER"] = ServerProcess.AccessKey;
        start.Environment["CAIRN_ROOT_PASSWORD"] = ServerProcess.SecretKey;
        if (server.CertificatePath is { } trusted)
        {
            start.Environment["SSL_CERT_FILE"] = trusted;
        }

        Process process = ChildProcesses.Start(start);
        Task<string> errors = ReadProgressAsync(process.StandardError, onConnected);
        string output = await process.StandardOutput.ReadToEndAsync();
        await process.WaitForExitAsync();
        int exitCode = process.ExitCode;
        ChildProcesses.Release(process);
        if (exitCode != 0 && !(expectsSlowDown && output.Contains("SlowDown", StringComparison.Ordinal)))
        {
            throw new InvalidOperationException($"cairn {string.Join(' ', all)} failed: {await errors}{output}");
        }

        return LoadReport.Parse(output);
    }

    public static string Seconds(int seconds) => string.Create(CultureInfo.InvariantCulture, $"{seconds}s");

    private static async Task<string> ReadProgressAsync(StreamReader progress, Action? onConnected)
    {
        StringBuilder text = new();
        while (await progress.ReadLineAsync() is { } line)
        {
            text.AppendLine(line);
            if (line.StartsWith("connected ", StringComparison.Ordinal))
            {
                onConnected?.Invoke();
            }
        }

        return text.ToString();
    }
}
