using Cairn.Operator.Stores.Planning;
using Xunit;

namespace Cairn.UnitTests.Kubernetes;

public sealed class StorePlannerTests
{
    [Fact]
    public void Store_stays_safe_and_converges_despite_faults_and_spec_changes()
    {
        HashSet<string> reasons = [];
        for (int seed = 0; seed < 200; seed++)
        {
            SimulatedStore store = Form(seed, width: seed % 4 == 0 ? 6 : 4);
            store.LossRate = 0.2;
            Random random = new(~seed);
            for (int step = 0; step < 800; step++)
            {
                Disturb(store, random, step);
                reasons.Add(store.Step().Reason);
            }

            store.Converge();
            (store.DesiredNodes, store.DesiredRevision) = (random.Next(6, 9), "last");
            Assert.Equal("UpToDate", store.Converge().Reason);
            AssertRuns(store, store.DesiredNodes, "last");
        }

        Assert.Empty(((string[])["Upgraded", "RolledBack", "DrainCanceled", "Removing", "ShrinkRefused", "Healing"]).Except(reasons));
    }

    [Fact]
    public void Broken_image_is_tried_on_one_node_and_again_only_after_a_spec_change()
    {
        SimulatedStore store = Form();
        for (int attempt = 1; attempt <= 2; attempt++)
        {
            store.DesiredRevision = "broken";
            Assert.Equal("RolledBack", store.Converge().Reason);
            AssertRuns(store, 4, "first");
            Assert.Equal(attempt, store.Actions.Count(action => action.Template?.Revision == "broken"));
            store.DesiredRevision = "first";
            Assert.Equal("UpToDate", store.Converge().Reason);
        }
    }

    [Theory]
    [InlineData(0)]
    [InlineData(2)]
    public void Rollback_includes_the_nodes_that_were_already_upgraded(int failing)
    {
        SimulatedStore store = Form();
        store.IsBlocked = node => node.Index == failing && node.Pod!.Revision == "second";
        store.DesiredRevision = "second";
        Assert.Equal("RolledBack", store.Converge().Reason);
        AssertRuns(store, 4, "first");
    }

    [Fact]
    public void Rollback_is_abandoned_if_the_store_already_needs_the_new_image()
    {
        SimulatedStore store = Form();
        store.IsBlocked = node => node.Index == 0 && node.Pod!.Revision == "second";
        store.DesiredRevision = "second";
        store.RunUntil(decision => decision.Reason == "UpgradeFailed");
        store.IsBlocked = node => node.Index == 0;
        store.RunUntil(decision => decision.Reason == "RollbackFailed");
        store.IsBlocked = node => node.Pod!.Revision == "first";
        Assert.Equal("UpToDate", store.Converge().Reason);
        AssertRuns(store, 4, "second");
    }

    [Fact]
    public void Upgrade_touches_no_healthy_node_while_another_is_down()
    {
        SimulatedStore store = Form();
        store.IsBlocked = node => node.Index == 1;
        store.DeletePod(1);
        store.DesiredRevision = "second";
        store.RunUntil(decision => decision.Reason == "RollingBack");
        Assert.Equal([1], store.Actions.SelectMany(action => action.Nodes).Distinct());
    }

    [Fact]
    public void Corrected_spec_reaches_a_store_whose_nodes_are_all_down()
    {
        SimulatedStore store = Form();
        store.IsBlocked = _ => store.Members.Count(node => node.Pod?.Revision == "second") < 3;
        Array.ForEach([0, 1, 2, 3], store.DeletePod);
        store.DesiredRevision = "second";
        store.Converge();
        AssertRuns(store, 4, "second");
    }

    [Fact]
    public void Spec_can_be_corrected_before_the_store_has_formed()
    {
        SimulatedStore store = new(seed: 0) { DesiredRevision = "broken" };
        store.RunUntil(_ => store.Nodes.Count(node => node.Pod is not null) == 4);
        (store.DesiredNodes, store.DesiredRevision) = (5, "second");
        store.Converge();
        AssertRuns(store, 5, "second");
    }

    [Theory]
    [InlineData(6, 10, "at least 6 nodes")]
    [InlineData(4, 70, "more than 80% full")]
    public void Unsafe_shrink_is_refused_and_does_not_block_an_upgrade(int width, int fillPercent, string expected)
    {
        SimulatedStore store = Form(width: width);
        store.DesiredNodes = 6;
        store.Converge();
        (store.DesiredNodes, store.DesiredRevision, store.FillPercent) = (5, "second", fillPercent);
        Assert.Contains(expected, store.Converge().Message, StringComparison.Ordinal);
        AssertRuns(store, 6, "second");
    }

    [Fact]
    public void Growing_restarts_no_node_and_a_dead_last_node_can_be_drained()
    {
        SimulatedStore store = Form();
        store.DesiredNodes = 5;
        store.Converge();
        Assert.DoesNotContain(store.Actions, action => action.Action == StoreAction.ReplacePod);
        store.IsBlocked = node => node.Index == 4;
        store.DeletePod(4);
        store.DesiredNodes = 4;
        store.Converge();
        AssertRuns(store, 4, "first");
        Assert.All(store.Members, node => Assert.Equal(1, node.Pod!.DrainedDrives));
    }

    private static SimulatedStore Form(int seed = 0, int width = 4)
    {
        SimulatedStore store = new(seed, width);
        store.Converge();
        store.Actions.Clear();
        return store;
    }

    private static void Disturb(SimulatedStore store, Random random, int step)
    {
        switch (random.Next(400))
        {
            case < 6:
                store.DesiredNodes = random.Next(4, SimulatedStore.MaxNodes + 1);
                break;
            case < 10:
                store.DesiredRevision = random.GetItems(["first", $"good{step}", $"broken{step}"], 1)[0];
                break;
            case < 16:
                store.DeletePod(random.Next(SimulatedStore.MaxNodes));
                break;
            case 16:
                store.DeleteStatefulSet(random.Next(SimulatedStore.MaxNodes));
                break;
        }
    }

    private static void AssertRuns(SimulatedStore store, int count, string revision)
    {
        Assert.All(
            store.Nodes[..count], node => Assert.Equal((NodeRole.Active, true, revision), (node.Role, node.IsSettled, node.Pod?.Revision)));
        Assert.All(store.Nodes[count..], node => Assert.True(node is { Template: null, IsMember: false }));
    }
}
