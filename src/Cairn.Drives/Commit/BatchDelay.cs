using Cairn.Drives.Registers;

namespace Cairn.Drives.Commit;

/// <summary>Computes how long a batch may wait for further operations to share its sync.</summary>
/// <remarks>See: docs/design/disks.md.</remarks>
internal sealed class BatchDelay
{
    // In this time, a client can write the shard files of its next object to a hard disk.
    private static readonly TimeSpan MaxDelay = TimeSpan.FromMilliseconds(50);

    // Operations that were sent together arrive within this time, and no slow sync takes less.
    private static readonly TimeSpan ShortDelay = TimeSpan.FromMilliseconds(4);

    private TimeSpan _shortDue = MaxDelay;
    private bool _isUrgent;
    private bool _expectsClient;

    /// <summary>The time from the start of the batch at which it must be written.</summary>
    public TimeSpan Due => _isUrgent ? TimeSpan.Zero : _expectsClient ? MaxDelay : _shortDue;

    /// <param name="operation">An operation that has joined the batch.</param>
    /// <param name="arrival">The time since the start of the batch.</param>
    public void Add(DriveOperation operation, TimeSpan arrival)
    {
        _isUrgent |= operation is { Urgency: Urgency.Now } or { Urgency: Urgency.Later, IsOfBackgroundWork: true };

        // A client that has just written an object is likely to write another, which an earlier sync would delay.
        _expectsClient |= operation is CommitOperation { Register.Space: RegisterSpace.Objects };
        if (operation.Urgency == Urgency.Soon && arrival + ShortDelay < _shortDue)
        {
            _shortDue = arrival + ShortDelay;
        }
    }
}
