namespace Cairn.Drives;

/// <summary>Counts the calls in progress, so that a drive never closes its index while a call uses it.</summary>
/// <remarks>Concurrency: any thread.</remarks>
internal sealed class DriveUse
{
    private readonly TaskCompletionSource _idle = new(TaskCreationOptions.RunContinuationsAsynchronously);

    // The drive itself counts as one user until EndAsync is called.
    private int _users = 1;

    /// <summary>Registers a call. Returns false once the drive and all earlier calls have exited.</summary>
    public bool TryEnter()
    {
        int users = Volatile.Read(ref _users);
        while (users > 0)
        {
            int seen = Interlocked.CompareExchange(ref _users, users + 1, users);
            if (seen == users)
            {
                return true;
            }

            users = seen;
        }

        return false;
    }

    public void Exit()
    {
        if (Interlocked.Decrement(ref _users) == 0)
        {
            _idle.TrySetResult();
        }
    }

    /// <summary>Releases the drive's own use, and completes when the last call has exited. Call it only once.</summary>
    public Task EndAsync()
    {
        Exit();
        return _idle.Task;
    }
}
