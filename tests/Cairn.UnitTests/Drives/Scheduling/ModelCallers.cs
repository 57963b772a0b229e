using Cairn.Drives.Os;
using Cairn.Drives.Os.Scheduling;

namespace Cairn.UnitTests.Drives.Scheduling;

/// <summary>Callers that repeat one call on a <see cref="ModelDevice"/>, and what they have achieved.</summary>
internal sealed class ModelCallers(int count, DeviceCall call, int share = 0)
{
    public int Count => count;

    public DeviceCall Call => call;

    public int Share => share;

    public DeviceUser Drive { get; } = new(maxWaiting: 4096);

    public bool IsHung { get; init; }

    public int Done { get; set; }

    public double DiskMs { get; set; }

    /// <summary>The longest time that a call waited for its admission.</summary>
    public double MaxWaitMs { get; set; }
}
