namespace Cairn.SystemTests.Chaos;

/// <summary>One kind of fault.</summary>
/// <param name="Name">The name in CAIRN_CHAOS_FAULTS and in the history.</param>
/// <param name="Weight">How the fault may be combined with others.</param>
/// <param name="InflictAsync">Begins the fault, lets it last, and ends it.</param>
internal sealed record ChaosFault(string Name, FaultWeight Weight, Func<ChaosStrike, Task> InflictAsync)
{
    public static IReadOnlyList<ChaosFault> All { get; } =
    [
        new("kill", FaultWeight.Light, NodeFaults.KillAsync) { IsReported = true },
        new("freeze", FaultWeight.Light, NodeFaults.FreezeAsync) { IsReported = true },
        new("flood", FaultWeight.Medium, NodeFaults.FloodAsync),
        new("clock-minutes", FaultWeight.Medium, NodeFaults.ShiftClockByMinutesAsync),
        new("clock-days", FaultWeight.Medium, NodeFaults.ShiftClockByDaysAsync) { IsReported = true },
        new("power-node", FaultWeight.Medium, NodeFaults.CutPowerOfNodeAsync) { IsReported = true },
        new("power-all", FaultWeight.Medium, NodeFaults.CutPowerOfAllAsync),
        new("cut-node", FaultWeight.Light, NetworkFaults.CutNodeAsync) { IsReported = true },
        new("cut-one-way", FaultWeight.Light, NetworkFaults.CutOneWayAsync) { IsReported = true },
        new("cut-link", FaultWeight.Light, NetworkFaults.CutLinkAsync),
        new("cut-halves", FaultWeight.Medium, NetworkFaults.CutHalvesAsync) { IsReported = true },
        new("slow", FaultWeight.Light, NetworkFaults.SlowDownAsync),
        new("lossy", FaultWeight.Light, NetworkFaults.DropPacketsAsync),
        new("full", FaultWeight.Light, DriveFaults.UseUpBytesAsync) { IsReported = true },
        new("inodes", FaultWeight.Medium, DriveFaults.UseUpInodesAsync) { IsReported = true },
        new("hang", FaultWeight.Medium, DriveFaults.HangAsync) { IsReported = true },
        new("wipe-drive", FaultWeight.Heavy, DriveFaults.WipeDriveAsync) { IsReported = true },
        new("wipe-node", FaultWeight.Heavy, DriveFaults.WipeNodeAsync) { IsReported = true },
        new("snapshot-drive", FaultWeight.Heavy, DriveFaults.RestoreDriveAsync),
        new("snapshot-node", FaultWeight.Heavy, DriveFaults.RestoreNodeAsync),
        new("layout-weight", FaultWeight.Heavy, LayoutChanges.ChangeWeightAsync),
        new("layout-drain", FaultWeight.Heavy, LayoutChanges.DrainDriveAsync),
        new("layout-add", FaultWeight.Heavy, LayoutChanges.AddDriveAsync),
    ];

    /// <summary>Whether the verdict must report the fault when it lasts.</summary>
    public bool IsReported { get; init; }

    /// <summary>Finds the faults in a comma-separated list. The first word of a name selects its whole group.</summary>
    public static IReadOnlyList<ChaosFault> Select(string names)
    {
        List<ChaosFault> selected = [];
        foreach (string name in names.Split(',', StringSplitOptions.TrimEntries))
        {
            ChaosFault[] group = [.. All.Where(fault => fault.IsNamed(name))];
            string known = string.Join(", ", All.Select(fault => fault.Name));
            Assert.True(group.Length > 0, $"There is no fault '{name}'. Choose from: {known}.");
            selected.AddRange(group);
        }

        return selected;
    }

    public bool IsNamed(string name) => Name == name || Name.StartsWith(name + "-", StringComparison.Ordinal);
}
