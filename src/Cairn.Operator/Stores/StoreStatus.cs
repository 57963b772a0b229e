using Cairn.Operator.Stores.Planning;

namespace Cairn.Operator.Stores;

/// <summary>The status of a Store. Its first four fields are read as a StoreAddress by the other reconcilers.</summary>
internal sealed record StoreStatus
{
    public string? Endpoint { get; init; }

    public string? CredentialsSecret { get; init; }

    public string? CaSecret { get; init; }

    public string? Region { get; init; }

    public int ReadyNodes { get; init; }

    public StoreCheckpoint? Checkpoint { get; init; }

    /// <summary>The settings of the checkpoint's revision.</summary>
    public PodSettings? Current { get; init; }
}
