using System.Threading.Tasks.Sources;

namespace Cairn.Cluster.Transport;

/// <summary>A call that is waiting for its response.</summary>
/// <remarks>
/// After a small response, the caller continues on the thread that received it. Switching threads for each of the
/// responses that arrive together would cost more than the remaining work of most callers. A caller must therefore do
/// little work before it awaits again.
/// Concurrency: any thread may complete or cancel the call, and the first one wins. There is one waiter.
/// </remarks>
internal sealed class PendingCall : IValueTaskSource<CallReply>
{
    // A larger response takes time to decode, and the connection would receive nothing in the meantime.
    private const int LargestContinuedHere = 16 << 10;

    private ManualResetValueTaskSourceCore<CallReply> _answer = new() { RunContinuationsAsynchronously = true };
    private int _isOver;

    /// <summary>Completes with the response. Await it only once.</summary>
    public ValueTask<CallReply> Answered => new(this, _answer.Version);

    /// <summary>
    /// Completes the call with a response. Takes ownership of the frame, and disposes it if the call has already ended.
    /// </summary>
    public void Answer(Frame response)
    {
        if (!TryEnd())
        {
            response.Dispose();
            return;
        }

        CallReply reply = CallReply.Of(response.Status);
        if (response.Status == CallStatus.Ok)
        {
            reply = CallReply.Of(response);
        }
        else
        {
            response.Dispose();
        }

        _answer.RunContinuationsAsynchronously = reply.Payload.Length > LargestContinuedHere;
        _answer.SetResult(reply);
    }

    /// <summary>Completes the call with the status Lost, because the connection has ended.</summary>
    public void Lose()
    {
        if (TryEnd())
        {
            _answer.SetResult(CallReply.Of(CallStatus.Lost));
        }
    }

    /// <summary>Cancels the call, unless it has already ended.</summary>
    public void Cancel(CancellationToken cancellationToken)
    {
        if (TryEnd())
        {
            _answer.SetException(new OperationCanceledException(cancellationToken));
        }
    }

    CallReply IValueTaskSource<CallReply>.GetResult(short token) => _answer.GetResult(token);

    ValueTaskSourceStatus IValueTaskSource<CallReply>.GetStatus(short token) => _answer.GetStatus(token);

    void IValueTaskSource<CallReply>.OnCompleted(
        Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
        _answer.OnCompleted(continuation, state, token, flags);

    private bool TryEnd() => Interlocked.Exchange(ref _isOver, 1) == 0;
}
