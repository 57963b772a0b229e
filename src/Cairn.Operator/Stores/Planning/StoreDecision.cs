namespace Cairn.Operator.Stores.Planning;

/// <summary>The next action, with the reason and message for the Store's conditions and events.</summary>
internal sealed record StoreDecision(StoreAction Action, string Reason, string Message)
{
    /// <summary>The nodes to act on. Only a layout change has more than one.</summary>
    public IReadOnlyList<int> Nodes { get; init; } = [];

    public NodeTemplate? Template { get; init; }

    /// <summary>The erasure code to request with a layout change. Null leaves the choice to the store.</summary>
    public string? Code { get; init; }

    public StoreCheckpoint? Checkpoint { get; init; }

    public bool IsWarning { get; init; }
}
