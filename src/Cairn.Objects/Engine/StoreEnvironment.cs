using Cairn.Primitives;
using Cairn.Primitives.Memory;
using Cairn.Primitives.Resources;
using Cairn.Primitives.Scheduling;

namespace Cairn.Objects.Engine;

/// <summary>
/// The dependencies that the store receives instead of using the system directly, so that a simulator can replace them.
/// </summary>
public sealed record StoreEnvironment(TimeProvider Time, IEntropy Entropy, IWorkScheduler Work)
{
    /// <summary>The memory budget of the node.</summary>
    public MemoryBudget Memory { get; init; } = MemoryBudget.CreateAmple(Time);

    /// <summary>What background work may take from clients.</summary>
    public ShareSetting BackgroundShare { get; init; } = new(ShareSetting.Default);

    public ClientProgress Clients { get; } = new();

    /// <summary>The numbers of workers and connections that suit the machine.</summary>
    public NodeSizing Sizing { get; init; } = NodeSizing.Small;

    /// <summary>The limit that all ports of the node share.</summary>
    public ConnectionLimit Connections { get; init; } = new(static _ => int.MaxValue / 2, Time);

    /// <summary>The node's bounded resources, which report their shortages here.</summary>
    public NodeResources Resources { get; init; } = new();
}
