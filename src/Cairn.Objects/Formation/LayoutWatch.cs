using Cairn.Cluster.Agreement;
using Cairn.Objects.Layout;
using Cairn.Primitives.Scheduling;

namespace Cairn.Objects.Formation;

/// <summary>Tells a running node of layouts that the nodes agree on later.</summary>
/// <remarks>A look costs a small message to every node and no write; a change is read by majority.</remarks>
public sealed class LayoutWatch
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(2);

    // A hanging drive must not keep the node from using a new layout.
    private static readonly TimeSpan StoreTimeout = TimeSpan.FromSeconds(1);

    private readonly DocumentAgreement _agreement;
    private readonly AgreementAcceptor _acceptor;
    private readonly VoterEntry _entry;
    private readonly TimeProvider _time;
    private long _version;
    private Task _storing = Task.CompletedTask;
    // Its continuations run inside: who waits with a token must not be sent to another thread first.
    private volatile TaskCompletionSource _hurry = new();

    internal LayoutWatch(
        DocumentAgreement agreement, AgreementAcceptor acceptor, long version, VoterEntry entry, TimeProvider time)
    {
        _acceptor = acceptor;
        _entry = entry;
        _agreement = agreement;
        _version = version;
        _time = time;
    }

    /// <summary>There is, or may be, something new: look at once.</summary>
    public void Hurry() => _hurry.TrySetResult();

    /// <summary>Lets this node enter the agreement again if it has lost its vote with a drive.</summary>
    internal void EnsureVote() => _entry.Reset();

    /// <summary>Waits until it is time to look, or there is a reason.</summary>
    /// <exception cref="OperationCanceledException">Stopped.</exception>
    public async Task WaitAsync(CancellationToken stop)
    {
        TimeSpan delay = _time.GetAlignedDelay(Period);
        using (_time.CreateTimer(static watch => ((LayoutWatch)watch!).Hurry(), this, delay, Timeout.InfiniteTimeSpan))
        {
            await _hurry.Task.WaitAsync(stop);
        }
    }

    /// <summary>Waits as WaitAsync does, unless that has just returned, and looks once. One call at a time.</summary>
    /// <param name="changed">Told of a newer layout; it may have skipped some. If it throws, it is told again.</param>
    /// <param name="stop">Ends the watch.</param>
    /// <exception cref="OperationCanceledException">Stopped.</exception>
    public async ValueTask LookAsync(Func<StoreLayout, ValueTask> changed, CancellationToken stop)
    {
        ArgumentNullException.ThrowIfNull(changed);
        await WaitAsync(stop);
        _hurry = new TaskCompletionSource();
        if (await _agreement.PeekVersionAsync(stop) > _version
            && await _agreement.ReadAsync(stop) is { } agreed
            && agreed.Version > _version)
        {
            StoreLayout layout = LayoutFormation.Decode(agreed);
            await StoreAsync(stop);
            await changed(layout);
            _version = agreed.Version;
            _entry.Take(layout);
        }

        await _entry.TryEnterAsync(stop);
        await StoreAsync(stop);
    }

    /// <summary>Stores the agreed layout if this node has not voted for it, so that it outlives the voters.</summary>
    internal async ValueTask StoreAsync(CancellationToken stop)
    {
        if (_storing.IsCompleted)
        {
            _storing = TryStoreAsync(stop);
            await _storing.EndsWithinAsync(StoreTimeout, _time);
        }
    }

    private async Task TryStoreAsync(CancellationToken stop)
    {
        try
        {
            await _acceptor.LearnAsync(_agreement.Agreed, stop);
        }
        catch (IOException)
        {
            // The next look tries again, and the failing drives are reported elsewhere.
        }
    }
}
