using System.Text.Json.Serialization;
using Cairn.Operator.Resources;

namespace Cairn.Operator.Connections;

/// <summary>An entry of spec.access, in which a store's owner says what some namespaces may do. All lists hold patterns.</summary>
internal sealed record AccessRule
{
    public string[] Namespaces { get; init; } = [];

    public string[] Create { get; init; } = [];

    public string[] Adopt { get; init; } = [];

    public string[] NotificationTargets { get; init; } = [];

    public string[] ReplicationTargets { get; init; } = [];

    public bool AllowPublic { get; init; }

    public bool AllowObjectLock { get; init; }

    [JsonConverter(typeof(QuantityConverter))]
    public string? MaxQuota { get; init; }
}
