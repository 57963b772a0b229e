namespace Cairn.Client.Admin;

/// <summary>Whether the store can do without a node now.</summary>
/// <param name="Instances">The process of each node that has drives and answered. A node that came back has another one.</param>
/// <param name="WaitsFor">A sentence for each thing that stands against a restart; empty: the next node may go.</param>
/// <param name="AsOf">When the nodes were asked.</param>
public sealed record RestartReport(IReadOnlyDictionary<string, string> Instances, IReadOnlyList<string> WaitsFor, DateTimeOffset AsOf)
{
    /// <summary>
    /// Whether the safety model covers every node. If it does not, a node runs an older release, and only
    /// <see cref="ClusterStatus.IsWhole"/> of each node is known.
    /// </summary>
    public bool IsVerified { get; init; }

    /// <summary>A sentence for each effect of a restart that waiting cannot prevent; null from older releases.</summary>
    public IReadOnlyList<string>? Warnings { get; init; }
}
