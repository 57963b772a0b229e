namespace Cairn.Drives.Os.Scheduling;

/// <summary>What a scheduler knows about one drive on its device. The scheduler's lock guards it.</summary>
/// <param name="maxWaiting">The maximum number of the drive's calls that wait in each lane.</param>
internal sealed class DeviceUser(int maxWaiting)
{
    private readonly int[] _waiting = new int[(int)DeviceLane.Background + 1];
    private readonly double[] _nextProbeMs = new double[(int)DeviceLane.Background + 1];

    public double LastEndMs { get; set; } = double.NegativeInfinity;

    /// <summary>Whether a call is overdue, and the drive has completed nothing since that call started.</summary>
    public bool IsHung { get; set; }

    public bool IsClosed { get; set; }

    /// <summary>Allows one call of a lane in each interval to find out whether the drive still hangs.</summary>
    public bool TryProbe(DeviceLane lane, double nowMs, double intervalMs)
    {
        if (nowMs < _nextProbeMs[(int)lane])
        {
            return false;
        }

        _nextProbeMs[(int)lane] = nowMs + intervalMs;
        return true;
    }

    public bool TryBeginWait(DeviceLane lane)
    {
        if (_waiting[(int)lane] >= maxWaiting)
        {
            return false;
        }

        _waiting[(int)lane]++;
        return true;
    }

    public void EndWait(DeviceLane lane) => _waiting[(int)lane]--;
}
