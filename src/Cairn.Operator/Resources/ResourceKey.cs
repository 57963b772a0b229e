namespace Cairn.Operator.Resources;

/// <summary>Names a custom resource.</summary>
internal sealed record ResourceKey(ResourceKind Kind, string Namespace, string Name)
{
    public override string ToString() => $"{Kind.Name} {Namespace}/{Name}";
}
