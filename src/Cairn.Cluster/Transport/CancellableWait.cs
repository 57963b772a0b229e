namespace Cairn.Cluster.Transport;

/// <summary>Waits for a task in a way that a token can cancel.</summary>
/// <remarks>
/// If the source runs its continuations asynchronously, Task.WaitAsync resumes on another thread, outside the
/// simulator's scheduler. This class cancels the source itself instead, so the source must have only one waiter.
/// </remarks>
internal static class CancellableWait
{
    /// <exception cref="OperationCanceledException">
    /// The token was canceled first. The source cannot be used again.
    /// </exception>
    public static async ValueTask WaitAsync(this TaskCompletionSource source, CancellationToken cancellationToken)
    {
        using CancellationTokenRegistration registration = cancellationToken.UnsafeRegister(
            static (state, token) => ((TaskCompletionSource)state!).TrySetCanceled(token), source);
        await source.Task;
    }
}
