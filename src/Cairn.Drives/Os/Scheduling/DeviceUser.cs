namespace Cairn.Drives.Os.Scheduling;

/// <summary>What a scheduler knows about one drive on its device. The scheduler's lock guards it.</summary>
/// <param name="maxWaiting">The maximum number of the drive's calls that wait in each lane.</param>
internal sealed class DeviceUser(int maxWaiting)
{
    private readonly int[] _waiting = new int[(int)DeviceLane.Background + 1];

    public double LastEndMs { get; set; } = double.NegativeInfinity;

    /// <summary>Whether a call is overdue, and the drive has completed nothing since that call started.</summary>
    public bool IsHung { get; set; }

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
