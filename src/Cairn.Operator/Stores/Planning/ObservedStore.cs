namespace Cairn.Operator.Stores.Planning;

/// <summary>The whole input of <see cref="StorePlanner"/>.</summary>
internal sealed record ObservedStore
{
    public required int DesiredNodes { get; init; }

    public required string DesiredRevision { get; init; }

    /// <summary>The value of <c>spec.erasureCode</c>.</summary>
    public string? DesiredCode { get; init; }

    /// <summary>The number of drives that each pod of the checkpoint's revision has.</summary>
    public required int DrivesPerNode { get; init; }

    public required TimeSpan StartTimeout { get; init; }

    public required DateTimeOffset Now { get; init; }

    public required StoreCheckpoint Checkpoint { get; init; }

    /// <summary>All nodes that are desired, exist or are in the layout, by index and without gaps.</summary>
    public required IReadOnlyList<ObservedNode> Nodes { get; init; }

    /// <summary>Null if no node has reported the layout. The roles of the nodes are then unknown.</summary>
    public required ObservedLayout? Layout { get; init; }

    /// <summary>A sentence that explains why the layout is unknown.</summary>
    public string LayoutProblem { get; init; } = "";
}
