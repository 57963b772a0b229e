namespace Cairn.TestSupport.Simulation.Stores;

/// <summary>How late the nodes of one run learn layouts, and how long they sleep.</summary>
/// <param name="Slowest">The longest time that an awake node needs to learn a layout.</param>
/// <param name="LongestNap">The longest time for which a node sleeps.</param>
/// <param name="DriveDeadline">A long deadline lets calls succeed although their coordinator slept in between.</param>
internal sealed record LayoutTiming(TimeSpan Slowest, TimeSpan LongestNap, TimeSpan DriveDeadline)
{
    /// <summary>The numbers of positions or partitions from which a mover draws the size of its batches.</summary>
    public IReadOnlyList<int> Batches { get; init; } = [64, 300, 1024];

    /// <summary>The pause of a mover that has nothing to do.</summary>
    public TimeSpan Rest { get; init; } = 2 * Slowest;

    /// <summary>Nodes that only have a drive sleep too.</summary>
    public bool DoAllSleep { get; init; } = true;

    /// <summary>
    /// The last coordinator keeps using an old layout after its node has confirmed a newer one, as an operation does
    /// that outlasts the wait for it. Only the fences stop this coordinator, and it has no mover.
    /// </summary>
    public bool HasStraggler { get; init; }
}
