namespace Cairn.Operator.Stores;

/// <summary>The fields of a Store's spec that never restart a pod. The CRD supplies their defaults and checks their ranges.</summary>
internal sealed record StoreSpec
{
    public required int Nodes { get; init; }

    public required int DrivesPerNode { get; init; }

    public required string DriveSize { get; init; }

    public string? StorageClass { get; init; }

    public string? TlsSecret { get; init; }

    public string? Region { get; init; }

    public required int StartTimeoutSeconds { get; init; }

    public required int MinReadySeconds { get; init; }
}
