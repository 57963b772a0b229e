using Cairn.Objects.Layout;

namespace Cairn.Objects.Rebalance;

/// <summary>What an administrator wants of the layout, in names that people know.</summary>
/// <remarks>Empty: to take in whoever waits for it.</remarks>
public sealed record LayoutWish
{
    /// <summary>Nodes that wait to be part of the store.</summary>
    public IReadOnlyList<string> Added { get; init; } = [];

    /// <summary>Nodes, or ids of drives, to be emptied and let go.</summary>
    public IReadOnlyList<string> Drained { get; init; } = [];

    /// <summary>Nodes, or ids of drives, that were to be drained and are to stay.</summary>
    public IReadOnlyList<string> Kept { get; init; } = [];

    /// <summary>By node or id of a drive: its share relative to others, 1 or more.</summary>
    public IReadOnlyDictionary<string, int> Weights { get; init; } = new Dictionary<string, int>();

    /// <summary>By node: what fails together with it.</summary>
    public IReadOnlyDictionary<string, string> Zones { get; init; } = new Dictionary<string, string>();

    /// <summary>
    /// An erasure code such as "4+4", a parity such as "EC:4", or "auto". Null leaves the choice to the store.
    /// </summary>
    public string? Code { get; init; }

    /// <summary>The present erasure code is to stay, now and when the store grows later.</summary>
    public bool KeepsCode { get; init; }

    /// <summary>The sizes that the plan is checked against. Null skips the check.</summary>
    public StoreSpace? Space { get; init; }

    /// <summary>A drive of the store is offline, so new drives may be meant to replace it.</summary>
    public bool HasFailedDrive { get; init; }

    /// <summary>True if no node or drive is named. The erasure code does not count.</summary>
    public bool IsEmpty =>
        Added.Count == 0 && Drained.Count == 0 && Kept.Count == 0 && Weights.Count == 0 && Zones.Count == 0;
}
