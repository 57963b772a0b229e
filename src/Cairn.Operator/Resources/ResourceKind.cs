namespace Cairn.Operator.Resources;

/// <summary>One of the operator's custom resource definitions. All of them are namespaced.</summary>
internal sealed record ResourceKind(string Name, string Plural)
{
    public const string Group = "cairn.storage";
    public const string Version = "v1alpha1";
    public const string ApiVersion = $"{Group}/{Version}";

    public static ResourceKind Store { get; } = new("Store", "stores");

    public static ResourceKind ExternalStore { get; } = new("ExternalStore", "externalstores");

    public static ResourceKind Bucket { get; } = new("Bucket", "buckets");

    public static ResourceKind AccessKey { get; } = new("AccessKey", "accesskeys");

    public static ResourceKind ServiceAccountRole { get; } = new("ServiceAccountRole", "serviceaccountroles");

    /// <summary>The kinds that refer to a store.</summary>
    public static IReadOnlyList<ResourceKind> Dependents { get; } = [Bucket, AccessKey, ServiceAccountRole];
}
