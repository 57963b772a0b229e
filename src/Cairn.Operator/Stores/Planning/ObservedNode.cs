namespace Cairn.Operator.Stores.Planning;

/// <summary>A node as Kubernetes, the layout and the node itself report it.</summary>
internal sealed record ObservedNode(int Index)
{
    /// <summary>The template in the node's StatefulSet, or null if there is no StatefulSet.</summary>
    public NodeTemplate? Template { get; init; }

    /// <summary>Whether the StatefulSet controller has seen the template. Until then, it would recreate the pod from the old one.</summary>
    public bool IsTemplateObserved { get; init; }

    /// <summary>The template that the pod was created from, or null if there is no pod.</summary>
    public NodeTemplate? Pod { get; init; }

    public PodHealth Health { get; init; }

    /// <summary>The reason why the pod is not ready, for messages.</summary>
    public string Problem { get; init; } = "";

    public NodeRole Role { get; init; }

    public bool IsVoter { get; init; }

    /// <summary>The node's zone in the layout, or null if it has none.</summary>
    public string? Zone { get; init; }

    /// <summary>The number of the node's drives that are in the layout and have not left it.</summary>
    public int Drives { get; init; }

    /// <summary>The number of the node's drives that wait to be added to the layout.</summary>
    public int WaitingDrives { get; init; }

    /// <summary>The IDs of the node's drives that have left the layout, separated by commas.</summary>
    public string DrainedDrives { get; init; } = "";

    /// <summary>Whether the node sees all drives of the store healed, and the safety model allows a restart.</summary>
    public bool IsHealed { get; init; }

    /// <summary>Whether the store keeps its write quorum without this node.</summary>
    public bool CanStop { get; init; }

    public long UsedBytes { get; init; }

    /// <summary>The size of the node's drives, or 0 if it is unknown.</summary>
    public long SizeBytes { get; init; }

    public bool IsMember => Role is NodeRole.Active or NodeRole.Leaving or NodeRole.PartlyLeft;

    public bool IsReady => Health >= PodHealth.Ready;

    public bool IsPodOutdated => Pod is not null && Pod != Template;

    public bool IsSettled => Health == PodHealth.Available && !IsPodOutdated;
}
