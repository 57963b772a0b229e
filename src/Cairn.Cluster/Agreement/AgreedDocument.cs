using Cairn.Primitives.Ids;

namespace Cairn.Cluster.Agreement;

/// <summary>The document that the nodes agree on.</summary>
/// <param name="Deployment">
/// The deployment that owns the document. Nodes of different deployments never vote together.
/// </param>
/// <param name="Version">Increases by one with every change. It is 0 until the first document is agreed.</param>
/// <param name="Content">Bytes that only the layers above interpret.</param>
public sealed record AgreedDocument(DeploymentId Deployment, long Version, ReadOnlyMemory<byte> Content)
{
    public static AgreedDocument None { get; } = new(default, 0, default);

    public bool Equals(AgreedDocument? other) =>
        other is not null
        && Deployment == other.Deployment
        && Version == other.Version
        && Content.Span.SequenceEqual(other.Content.Span);

    public override int GetHashCode() => Version.GetHashCode();
}
