using System.Collections.Concurrent;
using System.Diagnostics;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Kubernetes;

/// <summary>A running program whose output is kept. Disposing it kills it, and may be repeated.</summary>
internal sealed class LoggedProcess : IAsyncDisposable
{
    private readonly ConcurrentQueue<string> _lines = new();

    public LoggedProcess(ForeignProgram program, params string[] arguments)
    {
        Process = program.Start(arguments);
        Process.OutputDataReceived += (_, line) => _lines.Enqueue(line.Data ?? "");
        Process.ErrorDataReceived += (_, line) => _lines.Enqueue(line.Data ?? "");
        Process.BeginOutputReadLine();
        Process.BeginErrorReadLine();
    }

    public Process Process { get; }

    public string Log => string.Join('\n', _lines);

    public Task WaitForLogAsync(string text) => Eventually.HoldsAsync(
        () =>
        {
            Assert.False(Process.HasExited, Log);
            return Log.Contains(text, StringComparison.Ordinal);
        },
        text);

    public async ValueTask DisposeAsync()
    {
        Process.Kill(entireProcessTree: true);
        await Process.WaitForExitAsync(CancellationToken.None);
    }
}
