using System.Diagnostics;
using Cairn.FunctionalTests.Damage;
using Cairn.SystemTests.Harness;

namespace Cairn.FunctionalTests.Features.Model;

/// <summary>A node of the previous release, in a process of its own. Disposing of it kills the process.</summary>
internal sealed class ReleasedNode : IAsyncDisposable
{
    private readonly Process _process;

    private ReleasedNode(Process process) => _process = process;

    public static ReleasedNode Start(string[] drives, Dictionary<string, string> variables)
    {
        string commit = File.ReadLines(Path.Combine(RepositoryFolder.Root, "RELEASES.txt")).Last()
            .Split(' ', StringSplitOptions.RemoveEmptyEntries)[1];
        ProcessStartInfo start = new(RepositoryFolder.FindRelease(commit), ["server", "--tables", "off", .. drives])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        foreach (string name in start.Environment.Keys.Where(name => name.StartsWith("CAIRN_", StringComparison.Ordinal)).ToArray())
        {
            start.Environment.Remove(name);
        }

        foreach ((string name, string value) in variables)
        {
            start.Environment[name] = value;
        }

        Process process = Process.Start(start)!;
        process.BeginOutputReadLine();
        process.BeginErrorReadLine();
        return new ReleasedNode(process);
    }

    public async ValueTask DisposeAsync()
    {
        _process.Kill(entireProcessTree: true);
        await _process.WaitForExitAsync().WaitAsync(Waiting.Limit);
        _process.Dispose();
    }
}
