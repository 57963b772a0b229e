namespace Cairn.SystemTests.Installation;

/// <summary>Tests of what build.sh builds. They share one clone and run one after another, because a build takes minutes.</summary>
[CollectionDefinition(Name)]
public sealed class PackagesGroup : ICollectionFixture<BuiltPackages>
{
    public const string Name = "packages";
}
