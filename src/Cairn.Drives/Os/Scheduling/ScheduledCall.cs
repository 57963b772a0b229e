namespace Cairn.Drives.Os.Scheduling;

/// <summary>A call that waits for its turn on a device, or runs there.</summary>
/// <param name="user">The drive that makes the call.</param>
/// <param name="call">What the call does.</param>
/// <param name="share">The percentage of disk time that background work asks for. Zero for a client.</param>
/// <param name="tryStart">
/// Passes the call to a thread, under the scheduler's lock. It returns false if it has failed the call instead.
/// </param>
internal sealed class ScheduledCall(DeviceUser user, DeviceCall call, int share, Func<ScheduledCall, bool> tryStart)
{
    /// <summary>The cost of one seek, which is the number of bytes that a hard disk moves in the same time.</summary>
    public const long SeekCost = 3 << 19;

    public DeviceUser User => user;

    public DeviceCallKind Kind => call.Kind;

    public int Share => share;

    /// <summary>The estimated work, in bytes. Concurrent syncs share most of their seeks.</summary>
    public long Cost { get; } = call.Bytes + (call.Kind == DeviceCallKind.Sync ? SeekCost / 4 : SeekCost);

    public DeviceLane Lane { get; } = share != 0 ? DeviceLane.Background
        : !call.MovesData ? DeviceLane.Immediate
        : call.Kind == DeviceCallKind.Read ? DeviceLane.Reads
        : DeviceLane.Writes;

    public double StartMs { get; set; }

    /// <summary>The value of <see cref="DiskTime.MsPerSeek"/> at the start.</summary>
    public double StartMsPerSeek { get; set; }

    /// <summary>Its place among the parked calls, or among the running calls that count toward the load.</summary>
    public LinkedListNode<ScheduledCall> Place { get; } = new(null!);

    public bool TryStart() => tryStart(this);
}
