using Cairn.TestRunner;
using Xunit.Sdk;
using Xunit.v3;

[assembly: Xunit.TestCollectionOrderer(typeof(LongClassesFirst))]

namespace Cairn.TestRunner;

/// <summary>Starts the classes that take minutes first, so that a run does not end with one of them alone.</summary>
public sealed class LongClassesFirst : ITestCollectionOrderer
{
    private static readonly Type[] LongClasses =
        Array.FindAll(typeof(LongClassesFirst).Assembly.GetTypes(), type => type.IsDefined(typeof(StartFirstAttribute), false));

    public IReadOnlyCollection<T> OrderTestCollections<T>(IReadOnlyCollection<T> testCollections)
        where T : ITestCollection =>
        [.. testCollections.OrderByDescending(collection => IsLong(collection.TestCollectionDisplayName))];

    private static bool IsLong(string collection) =>
        LongClasses.Any(type => collection.Contains(type.FullName!, StringComparison.Ordinal));
}
