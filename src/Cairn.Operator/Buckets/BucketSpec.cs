using System.Text.Json.Nodes;
using Cairn.Operator.Resources;

namespace Cairn.Operator.Buckets;

/// <summary>The spec of a Bucket. Its definition in the chart describes the fields.</summary>
internal sealed record BucketSpec(StoreReference Store)
{
    public string? BucketName { get; init; }

    public bool Adopt { get; init; }

    public string? DeletionPolicy { get; init; }

    public JsonObject Settings { get; init; } = [];

    public string? VariablesSecret { get; init; }

    public Grant[] Grants { get; init; } = [];

    internal sealed record Grant(string Namespace, AccessLevel Access, string Prefix = "")
    {
        public bool Covers(string space, AccessLevel access, string prefix) =>
            space == Namespace
            && (Access == access || Access == AccessLevel.ReadWrite)
            && prefix.StartsWith(Prefix, StringComparison.Ordinal);
    }
}
