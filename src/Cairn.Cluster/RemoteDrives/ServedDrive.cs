using Cairn.Drives;

namespace Cairn.Cluster.RemoteDrives;

/// <summary>A drive of this node, with limits on the calls that other nodes have in progress on it.</summary>
/// <remarks>
/// Purpose: a drive that hangs must not use up the node's memory, or the capacity for calls to the node's other drives.
/// Concurrency: thread-safe.
/// </remarks>
internal sealed class ServedDrive(IDrive drive, long maxBytes)
{
    // This limit applies to all nodes together. A drive handles a few thousand operations per second, so a longer queue
    // would only add waiting time.
    private const int MaxCalls = 2048;
    public const long MaxBytes = 128L << 20;

    private int _calls;
    private long _bytes;

    public IDrive Drive => drive;

    /// <summary>Watches the calls of clients. Those of background work wait by design.</summary>
    public StallDetector Stalls { get; } = new();

    /// <summary>
    /// Admits a call, or returns false if a limit is reached. After a successful call, the caller must call Exit.
    /// </summary>
    public bool TryEnter(int bytes)
    {
        if (Interlocked.Increment(ref _calls) <= MaxCalls & Interlocked.Add(ref _bytes, bytes) <= maxBytes)
        {
            return true;
        }

        Exit(bytes);
        return false;
    }

    public void Exit(int bytes)
    {
        Interlocked.Decrement(ref _calls);
        Interlocked.Add(ref _bytes, -bytes);
    }
}
