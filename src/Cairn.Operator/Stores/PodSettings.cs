using System.Security.Cryptography;
using System.Text.Json;
using Cairn.Operator.Connections;
using Cairn.Operator.Resources;

namespace Cairn.Operator.Stores;

/// <summary>The fields of a Store's spec that are rolled out node by node, and rolled back together.</summary>
/// <remarks>
/// Invariants: a new version of the operator must compute the same revision, or it would restart every store. New fields are therefore
/// null by default, and Kubernetes types are kept as the JSON that the API server returns, in which keys are sorted.
/// </remarks>
internal sealed record PodSettings
{
    public required string Image { get; init; }

    public string[]? ImagePullSecrets { get; init; }

    public Dictionary<string, string>? Environment { get; init; }

    public string? EnvironmentSecret { get; init; }

    public Dictionary<string, Dictionary<string, JsonElement>>? Resources { get; init; }

    public bool? ShareMachines { get; init; }

    public Dictionary<string, string>? NodeSelector { get; init; }

    public JsonElement? NodeAffinity { get; init; }

    public JsonElement? Tolerations { get; init; }

    public string? Restart { get; init; }

    public string? ImagePullPolicy { get; init; }

    public Dictionary<string, string>? PodLabels { get; init; }

    public Dictionary<string, string>? PodAnnotations { get; init; }

    public string? PriorityClassName { get; init; }

    public JsonElement? PodSecurityContext { get; init; }

    public JsonElement? TopologySpreadConstraints { get; init; }

    public ServiceAccountOptions? ServiceAccounts { get; init; }

    /// <summary>The number of drives that each node has gained since the Store was created, or null for none.</summary>
    public int? AddedDrives { get; init; }

    /// <summary>Whether zones come from the labels of the machines. Setting the variable turns that off.</summary>
    public bool UsesZoneLabels() => Environment?.ContainsKey(StoreZones.Variable) != true;

    public string ComputeRevision() =>
        Convert.ToHexStringLower(SHA256.HashData(JsonSerializer.SerializeToUtf8Bytes(this, Resource.JsonOptions)), 0, 6);
}
