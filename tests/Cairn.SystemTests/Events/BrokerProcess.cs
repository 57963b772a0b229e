using System.Collections.Concurrent;
using System.Diagnostics;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Events;

/// <summary>A server of others that a test starts, kills and starts again.</summary>
/// <param name="program">The server.</param>
/// <param name="ready">What it prints when it serves.</param>
/// <param name="arguments">The same at each start.</param>
internal sealed class BrokerProcess(ForeignProgram program, string ready, params string[] arguments) : IAsyncDisposable
{
    private Process? _process;

    public async Task StartAsync()
    {
        ConcurrentQueue<string> lines = new();
        Process process = _process = program.Start(arguments);
        process.OutputDataReceived += (_, line) => lines.Enqueue(line.Data ?? "");
        process.ErrorDataReceived += (_, line) => lines.Enqueue(line.Data ?? "");
        process.BeginOutputReadLine();
        process.BeginErrorReadLine();
        await Eventually.HoldsAsync(() => process.HasExited || lines.Any(line => line.Contains(ready, StringComparison.Ordinal)));
        Assert.False(process.HasExited, string.Join('\n', lines));
    }

    /// <summary>Asks it to end, and waits for that.</summary>
    public async Task StopAsync(int signal)
    {
        ProcessSignals.Send(_process!, signal);
        await _process!.WaitForExitAsync(TestContext.Current.CancellationToken);
        await DisposeAsync();
    }

    public async ValueTask DisposeAsync()
    {
        using Process? process = _process;
        _process = null;
        process?.Kill(entireProcessTree: true);
        await (process?.WaitForExitAsync(CancellationToken.None) ?? Task.CompletedTask);
    }
}
