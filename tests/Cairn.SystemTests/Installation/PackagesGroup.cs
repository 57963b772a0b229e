namespace Cairn.SystemTests.Installation;

/// <summary>Tests of what build.sh builds. They share one clone and run one after another, because a build takes minutes.</summary>
/// <remarks>The group runs alone, because the other tests of packages compile the product too and would slow its build.</remarks>
[CollectionDefinition(Name, DisableParallelization = true)]
public sealed class PackagesGroup : ICollectionFixture<BuiltPackages>
{
    public const string Name = "packages";
}
