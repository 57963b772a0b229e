using Cairn.TestRunner;
using Cairn.TestSupport.Simulation;
using Cairn.TestSupport.Simulation.Clusters;
using Cairn.TestSupport.Simulation.Drives;
using Cairn.TestSupport.Simulation.Members;
using Cairn.TestSupport.Simulation.Recoding;
using Cairn.TestSupport.Simulation.Recovery;
using Cairn.TestSupport.Simulation.Safety;
using Cairn.TestSupport.Simulation.Sites;
using Cairn.TestSupport.Simulation.Stores;
using Cairn.TestSupport.Simulation.Stores.Mutations;
using Cairn.TestSupport.Simulation.Tables;
using Xunit;

namespace Cairn.SimulationTests;

/// <summary>A few seeds of every workload, for the gate. The suite "sim" runs many more, and the mutations.</summary>
[StartFirst]
[Trait("suite", "gate")]
public sealed class WorkloadTests
{
    [Fact]
    public void One_drive_passes() => Sweep.Pass(20, seed => DriveRun.Run(new World(seed)));

    [Fact]
    public void Membership_passes() => Sweep.Pass(6, seed => MembersRun.Run(new World(seed)));

    [Fact]
    public void A_store_passes() => Sweep.Pass(16, seed => StoreRun.Run(new World(seed), StoreMutation.None));

    [Fact]
    public void A_store_over_links_passes() => Sweep.Pass(4, seed => StoreRun.Run(new World(seed), StoreMutation.None, isLinked: true));

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_store_whose_allocations_fail_passes(bool isLinked) =>
        Sweep.Pass(4, seed => StoreRun.Run(new World(seed), StoreMutation.None, isLinked, hasMemoryFaults: true));

    [Fact]
    public void A_store_that_takes_versions_of_another_passes() =>
        Sweep.Pass(4, seed => StoreRun.Run(new World(seed), StoreMutation.None, hasOrigins: true));

    [Fact]
    public void A_store_whose_layout_changes_passes() =>
        Sweep.Pass(2, seed => StoreRun.Run(new World(seed), StoreMutation.None, isElastic: true));

    [Fact]
    public void A_store_whose_code_changes_passes() =>
        Sweep.Pass(8, seed => RecodeRun.Run(new World(seed), StoreMutation.None));

    [Fact]
    public void A_cluster_passes() => Sweep.Pass(4, seed => ClusterRun.Run(new World(seed), StoreMutation.None));

    [Fact]
    public void A_cluster_whose_layout_changes_passes() =>
        Sweep.Pass(2, seed => ClusterRun.Run(new World(seed), StoreMutation.None, isElastic: true));

    [Fact]
    public void A_cluster_with_documents_passes() =>
        Sweep.Pass(2, seed => ClusterRun.Run(new World(seed), StoreMutation.None, hasDocuments: true));

    [Fact]
    public void The_claims_of_the_safety_model_hold() => Sweep.Pass(6, seed => SafetyRun.Run(new World(seed), StoreMutation.None));

    [Fact]
    public void An_operator_recovers_from_disasters() =>
        Sweep.Pass(8, seed => RecoveryRun.Run(new World(seed), StoreMutation.None));

    [Fact]
    public void Sites_pass() => Sweep.Pass(2, seed => SitesRun.Run(new World(seed), SiteMutation.None));

    [Fact]
    public void Sites_with_a_cluster_pass() => Sweep.Pass(2, seed => SitesRun.Run(new World(seed), SiteMutation.None, hasCluster: true));

    [Fact]
    public void Tables_pass() => Sweep.Pass(2, seed => TablesRun.Run(new World(seed), TableMutation.None));
}
