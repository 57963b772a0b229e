using Cairn.Operator.Buckets;
using Cairn.Operator.Resources;

namespace Cairn.Operator.Keys;

/// <summary>The spec of an AccessKey. Its definition in the chart describes the fields.</summary>
internal sealed record AccessKeySpec(StoreReference Store, AccessKeySpec.Permission[] Buckets)
{
    public string? SecretName { get; init; }

    public RotationOptions Rotation { get; init; } = new();

    internal sealed record Permission(string Name, AccessLevel Access, string? Namespace = null, string Prefix = "");
}
