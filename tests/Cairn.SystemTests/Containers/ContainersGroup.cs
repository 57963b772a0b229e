namespace Cairn.SystemTests.Containers;

/// <summary>Tests under a Docker engine. They share the images and one engine, and so run one after another.</summary>
[CollectionDefinition(Name)]
public sealed class ContainersGroup : ICollectionFixture<ContainerImages>
{
    public const string Name = "containers";
}
