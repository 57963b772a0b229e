using System.Collections.Concurrent;
using System.Reflection;
using Cairn.SystemTests.Harness;
using Xunit.v3;

[assembly: NodeAdmission]

namespace Cairn.SystemTests.Harness;

/// <summary>Delays a test until the machine has capacity for its nodes.</summary>
/// <remarks>
/// Purpose: a node reacts to delays. It quarantines drives and waives shards, so an overloaded test runs other code
/// than it was written for.
/// Scope: the suite "system", and those tests of the long suites that state their nodes.
/// Failure: a test fails if it launches more nodes than its <see cref="NodesAttribute"/> states.
/// Not checked: the nodes that a script or <c>cairn dev</c> starts, and processes that serve only tables.
/// </remarks>
[AttributeUsage(AttributeTargets.Assembly)]
internal sealed class NodeAdmissionAttribute : BeforeAfterTestAttribute
{
    // A test costs one unit for each node and one for its clients. Two processors thus carry a cluster of four beside
    // two single nodes, but never two such clusters.
    private static readonly LoadBudget Budget = new(capacity: 9 * Environment.ProcessorCount / 2);

    private static readonly ConcurrentDictionary<string, Admission> Admitted = [];

    /// <summary>Fails the current test if this node exceeds the number that the test has stated.</summary>
    public static void CheckLaunch(ProcessNode node)
    {
        if (TestContext.Current.Test is not { } test || !Admitted.TryGetValue(test.UniqueID, out Admission? admission))
        {
            return;
        }

        lock (admission)
        {
            admission.Running.RemoveWhere(other => !other.IsRunning);
            admission.Running.Add(node);
            int count = admission.Running.Count;
            Assert.True(count <= admission.Nodes, $"This test runs {count} nodes at once. Give it [Nodes({count})].");
        }
    }

    public override void Before(MethodInfo methodUnderTest, IXunitTest test)
    {
        NodesAttribute? stated = methodUnderTest.GetCustomAttribute<NodesAttribute>()
            ?? methodUnderTest.ReflectedType!.GetCustomAttribute<NodesAttribute>();
        bool isSystemTest = test.Traits.TryGetValue("suite", out var suites) && suites.Contains("system");
        if ((stated is null && !isSystemTest) || test.TestCase.TestCollection.DisableParallelization)
        {
            return;
        }

        Admission admission = new(stated?.Count ?? 1);

        // The runner has no asynchronous hook.
        Budget.EnterAsync(admission.Cost).Wait();
        Admitted[test.UniqueID] = admission;
    }

    public override void After(MethodInfo methodUnderTest, IXunitTest test)
    {
        if (Admitted.TryRemove(test.UniqueID, out Admission? admission))
        {
            Budget.Leave(admission.Cost);
        }
    }

    private sealed record Admission(int Nodes)
    {
        public int Cost => Nodes + 1;

        public HashSet<ProcessNode> Running { get; } = [];
    }
}
