using Cairn.SystemTests.Harness;
using Xunit.Sdk;
using Xunit.v3;

[assembly: TestCollectionOrderer(typeof(LongClassesFirst))]

namespace Cairn.SystemTests.Harness;

/// <summary>Starts the longest classes first, so that a run does not end with one of them alone.</summary>
public sealed class LongClassesFirst : ITestCollectionOrderer
{
    private static readonly Type[] LongClasses =
    [
        typeof(Clusters.ShortElasticTests), typeof(Clusters.FourNodesTests), typeof(Events.ReplicationTests),
        typeof(Faults.ShortFaultTests), typeof(Faults.BadMomentTests), typeof(Sites.TwoSitesTests),
        typeof(BadInput.CutOffBodyTests),
    ];

    public IReadOnlyCollection<T> OrderTestCollections<T>(IReadOnlyCollection<T> testCollections)
        where T : ITestCollection =>
        [.. testCollections.OrderByDescending(collection => IsLong(collection.TestCollectionDisplayName))];

    private static bool IsLong(string collection) =>
        LongClasses.Any(type => collection.Contains(type.FullName!, StringComparison.Ordinal));
}
