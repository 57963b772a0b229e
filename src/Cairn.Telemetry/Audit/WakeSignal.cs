using System.Threading.Channels;

namespace Cairn.Telemetry.Audit;

/// <summary>Wakes the one worker that waits for it. Signals between two waits count once.</summary>
internal sealed class WakeSignal
{
    private readonly Channel<bool> _signals = Channel.CreateBounded<bool>(
        new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite, SingleReader = true });

    public void Set() => _signals.Writer.TryWrite(true);

    /// <summary>Nothing more comes: a worker that waits is woken for the last time.</summary>
    public void End() => _signals.Writer.TryComplete();

    /// <returns>False when nothing more comes.</returns>
    public async ValueTask<bool> WaitAsync() =>
        await _signals.Reader.WaitToReadAsync() && _signals.Reader.TryRead(out _);
}
