using System.Text.Json.Serialization;
using Cairn.Operator.Resources;

namespace Cairn.Operator.Stores;

/// <summary>The fields of a Store's spec that are not pod settings. The CRD has their defaults and ranges.</summary>
internal sealed record StoreSpec
{
    public required int Nodes { get; init; }

    public required int DrivesPerNode { get; init; }

    [JsonConverter(typeof(QuantityConverter))]
    public required string DriveSize { get; init; }

    public string? ErasureCode { get; init; }

    public string? StorageClass { get; init; }

    [JsonConverter(typeof(QuantityConverter))]
    public string? StateSize { get; init; }

    public string? StateStorageClass { get; init; }

    public string? TlsSecret { get; init; }

    public string? Region { get; init; }

    public required int StartTimeoutSeconds { get; init; }

    public required int MinReadySeconds { get; init; }
}
