using Cairn.Operator.Stores;
using Cairn.Operator.Stores.Planning;
using Xunit;

namespace Cairn.UnitTests.Kubernetes;

public sealed class StoreGrowthTests
{
    [Fact]
    public void One_drive_grows_into_a_cluster_with_another_code_despite_faults()
    {
        for (int seed = 0; seed < 100; seed++)
        {
            SimulatedStore store = Form(new(seed, width: 1));
            Random random = new(~seed);
            store.LossRate = 0.2;
            store.DesiredRevision = "first+++";
            store.DesiredCode = "2+2";
            Disturb(store, random);
            store.DesiredNodes = 4;
            Disturb(store, random);
            store.DesiredRevision = "second++++";
            store.DesiredCode = "4+4";
            Disturb(store, random);

            Assert.Equal("UpToDate", store.Converge().Reason);
            Assert.Equal([5, 5, 5, 5], store.Members.Select(node => node.Drives));
            Assert.Equal("4+4", store.Code.Name);
        }
    }

    [Fact]
    public void Drives_nodes_and_code_of_one_edit_enter_the_layout_in_one_change()
    {
        SimulatedStore store = Form(new(seed: 0));
        store.DesiredRevision = "first+";
        store.DesiredNodes = 6;
        store.DesiredCode = "4+4";
        store.Converge();

        StoreDecision change = Assert.Single(store.Actions, action => action.Code is not null);
        Assert.Equal([0, 1, 2, 3, 4, 5], change.Nodes);
    }

    [Fact]
    public void Drives_that_one_node_cannot_mount_are_rolled_back_and_never_added()
    {
        SimulatedStore store = Form(new(seed: 0));
        store.IsBlocked = node => node.Index == 1 && node.Pod!.Revision == "first+";
        store.DesiredRevision = "first+";

        Assert.Equal("RolledBack", store.Converge().Reason);
        Assert.All(store.Members, node => Assert.Equal((1, "first"), (node.Drives, node.Pod!.Revision)));
    }

    [Fact]
    public void Stronger_code_unblocks_the_upgrade_of_a_cluster_without_parity()
    {
        SimulatedStore store = Form(new(seed: 0, width: 1) { DesiredNodes = 4, DesiredCode = "keep" });
        store.DesiredRevision = "second";
        store.RunUntil(decision => decision.Reason == "QuorumAtRisk");
        store.DesiredCode = "2+2";

        Assert.Equal("UpToDate", store.Converge().Reason);
    }

    [Theory]
    [InlineData("4+4", "LayoutRefused")]
    [InlineData("EC:1", "LayoutRefused")]
    [InlineData("EC:2", "UpToDate")]
    [InlineData("keep", "UpToDate")]
    [InlineData("auto", "UpToDate")]
    public void Older_image_is_never_asked_to_change_its_code(string code, string reason)
    {
        SimulatedStore store = Form(new(seed: 0) { CanChangeCode = false });
        store.DesiredCode = code;

        Assert.Equal(reason, store.Converge().Reason);
        Assert.Empty(store.Actions);
    }

    [Theory]
    [InlineData("4+4", "UpToDate")]
    [InlineData("6+2", "UpToDate")]
    [InlineData("7+1", "ShrinkRefused")]
    public void Store_shrinks_below_its_width_only_if_a_node_can_still_restart(string code, string reason)
    {
        SimulatedStore store = Form(new(seed: 0) { DesiredNodes = 8, DesiredRevision = "first+", DesiredCode = code });
        store.DesiredNodes = 4;

        Assert.Equal(reason, store.Converge().Reason);
    }

    [Fact]
    public void Only_the_nodes_that_form_the_store_wait_for_their_zones()
    {
        SimulatedStore store = Form(new(seed: 0) { DesiredNodes = 5 });

        Assert.Equal([true, true, true, true, false], store.Members.Select(node => node.Pod!.NeedsZone));
    }

    [Fact]
    public void Store_of_the_previous_release_keeps_its_revision_until_it_gains_drives()
    {
        StoreSpec spec = CreateSpec(drives: 2);
        StoreStatus status = new() { InitialDrivesPerNode = 2 };
        PodSettings settings = new() { Image = "cairn:1" };
        StoreNames names = new("storage", "main");

        Assert.Equal("e69650f47ebb", new StoreRevisions(names, spec, settings, status).DesiredRevision);
        spec = CreateSpec(drives: 3);
        Assert.NotEqual("e69650f47ebb", new StoreRevisions(names, spec, settings, status).DesiredRevision);
    }

    [Fact]
    public void Rollback_keeps_the_drives_that_an_administrator_has_added_to_the_layout()
    {
        StoreSpec spec = CreateSpec(drives: 4);
        PodSettings settings = new() { Image = "cairn:1" };
        StoreStatus status = new() { InitialDrivesPerNode = 1, DrivesPerNode = 1, Current = settings };
        StoreRevisions revisions = new(new("storage", "main"), spec, settings, status);
        string previous = settings.ComputeRevision();

        Assert.Equal(1, revisions.CountUsedDrives(previous, [new(0) { Drives = 1, WaitingDrives = 3 }]));
        int used = revisions.CountUsedDrives(previous, [new(0) { Drives = 1 }, new(1) { Drives = 4 }]);
        NodeManifest manifest = revisions.CreateManifest(previous, used);
        Assert.Contains(manifest.BuildClaims(), claim => claim.Metadata.Name == "data4");
    }

    private static StoreSpec CreateSpec(int drives) =>
        new() { Nodes = 4, DrivesPerNode = drives, DriveSize = "1Gi", StartTimeoutSeconds = 10, MinReadySeconds = 0 };

    private static SimulatedStore Form(SimulatedStore store)
    {
        store.Converge();
        store.Actions.Clear();
        return store;
    }

    private static void Disturb(SimulatedStore store, Random random)
    {
        for (int steps = random.Next(120); steps > 0; steps--)
        {
            store.Step();
            if (random.Next(30) == 0)
            {
                store.DeletePod(random.Next(4));
            }
        }
    }
}
