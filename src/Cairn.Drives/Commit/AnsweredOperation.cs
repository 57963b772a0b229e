namespace Cairn.Drives.Commit;

/// <summary>An operation whose caller waits for the response.</summary>
/// <remarks>
/// Concurrency: the caller's continuation runs inline, within the call that completes the operation. A batch completes
/// many operations, and a thread switch for each would cost more than the work that most callers have left.
/// </remarks>
internal abstract class AnsweredOperation<TAnswer> : DriveOperation
{
    private readonly TaskCompletionSource<TAnswer> _answer = new();
    private CancellationTokenRegistration _cancellation;

    /// <summary>Queues the operation.</summary>
    /// <returns>The response. A cancellation ends the wait, but the operation itself continues.</returns>
    /// <remarks>
    /// This avoids Task.WaitAsync, which for such a source resumes on the thread pool regardless of the context.
    /// </remarks>
    public ValueTask<TAnswer> SubmitTo(Committer committer, CancellationToken cancellationToken)
    {
        if (cancellationToken.IsCancellationRequested)
        {
            return ValueTask.FromCanceled<TAnswer>(cancellationToken);
        }

        // Register first, because the operation may complete at any time after it is queued.
        _cancellation = cancellationToken.UnsafeRegister(
            static (answer, token) => ((TaskCompletionSource<TAnswer>)answer!).TrySetCanceled(token), _answer);
        committer.Submit(this);
        return new ValueTask<TAnswer>(_answer.Task);
    }

    protected void Answer(TAnswer answer)
    {
        _cancellation.Unregister();
        _answer.TrySetResult(answer);
    }
}
