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

    /// <summary>The number of drives that every new pod must mount, because they may hold data.</summary>
    public int DrivesPerNode { get; init; }

    /// <summary>The number of drives to which <see cref="PodSettings.AddedDrives"/> is added.</summary>
    public int? InitialDrivesPerNode { get; init; }

    /// <summary>The last known erasure code. While the code changes, this is the old one.</summary>
    public string? ErasureCode { get; init; }

    public CodeProgress? CodeChange { get; init; }

    public StoreCheckpoint? Checkpoint { get; init; }

    /// <summary>The settings of the checkpoint's revision.</summary>
    public PodSettings? Current { get; init; }
}
