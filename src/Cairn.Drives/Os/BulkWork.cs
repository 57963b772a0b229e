namespace Cairn.Drives.Os;

/// <summary>Runs the hashing and encoding of large bodies, at a low priority only while many small requests arrive.</summary>
/// <remarks>
/// Purpose: a few large uploads can occupy all processors. A low priority protects small requests from them, but also
/// makes uploads yield to every other process. Each large upload causes at least two pieces of work, so requests
/// outnumber the pieces only if most of them are not such uploads. Linux does not let a thread regain its priority, so
/// each priority has its own threads.
/// Concurrency: any caller. A race loses a count, which does not matter.
/// </remarks>
public sealed class BulkWork
{
    /// <summary>The priority follows a change of the load within half this many requests or pieces.</summary>
    internal const int MaxSurplus = 128;

    private readonly BulkThreads _normal = new(isLowPriority: false);
    private readonly BulkThreads _low = new(isLowPriority: true);
    private volatile int _surplusOfRequests;

    public void NoteRequest()
    {
        // A node that serves only small requests stays at the maximum, and so does not write here.
        if (_surplusOfRequests < MaxSurplus)
        {
            _surplusOfRequests++;
        }
    }

    /// <inheritdoc cref="BulkThreads.RunAsync(Func{Task})"/>
    public Task RunAsync(Func<Task> work)
    {
        int surplus = _surplusOfRequests;
        _surplusOfRequests = Math.Max(0, surplus - 1);
        return (surplus > MaxSurplus / 2 ? _low : _normal).RunAsync(work);
    }
}
