using Cairn.TestSupport.Simulation;
using Cairn.TestSupport.Simulation.Sites;
using Xunit;

namespace Cairn.SimulationTests;

/// <summary>Sites that all take writes, under cuts, kills, wrong clocks and restores.</summary>
[Trait("suite", "sim")]
public sealed class SiteSeedTests
{
    [Fact]
    public void Sites_end_up_equal_and_nothing_is_lost_or_comes_back() =>
        Sweep.Pass(24, seed => SitesRun.Run(new World(seed), SiteMutation.None));

    [Theory]
    [InlineData(false, 12UL)]
    [InlineData(true, 3UL)]
    public void No_merge_shortens_a_compliance_retention_or_gives_back_a_permission(bool hasCluster, ulong seeds) =>
        Sweep.Pass(seeds, seed => ProtectionRun.Run(new World(seed), hasCluster));

    [Theory]
    [InlineData(false, 24UL)]
    [InlineData(true, 3UL)]
    public void Lifecycle_and_purges_destroy_nothing_on_a_partial_view(bool hasCluster, ulong seeds) =>
        Sweep.Pass(seeds, seed => ExpiryRun.Run(new World(seed), SiteMutation.None, hasCluster));

    [Theory]
    [InlineData(nameof(SiteMutation.NoLifecycleWait), "is hidden|is back|removed rule")]
    [InlineData(nameof(SiteMutation.NoLockRanks), "is locked")]
    public void A_site_that_destroys_on_a_partial_view_is_caught(string mutation, string finding) =>
        Sweep.Catch(seed => ExpiryRun.Run(new World(seed), Enum.Parse<SiteMutation>(mutation)), finding);

    // The drives of one site refuse a bucket that its catalog still shows, and only other sites write to it afterwards.
    [Fact]
    public void A_bucket_that_is_half_deleted_does_not_hold_up_a_site() => SitesRun.Run(new World(1066), SiteMutation.None);

    // A site stands still in the last steps of a deletion, which the others have heard of by then.
    [Fact]
    public void A_bucket_whose_deletion_was_broken_off_goes_everywhere() => SitesRun.Run(new World(2090), SiteMutation.None);

    // In seed 3 two nodes note a new bucket at the same time, while its client waits for the other sites.
    [Fact]
    public void A_bucket_that_two_nodes_note_at_once_reaches_all_sites() =>
        SitesRun.Run(new World(3), SiteMutation.None, hasCluster: true);

    [Fact]
    public void So_they_do_where_one_of_them_is_a_cluster() =>
        Sweep.Pass(6, seed => SitesRun.Run(new World(seed), SiteMutation.None, hasCluster: true));

    [Theory]
    [InlineData(nameof(SiteMutation.GracePeriod), "came back|shows again|differ")]
    [InlineData(nameof(SiteMutation.NoVotes), "outlives a later write|is lost|came back|have won")]
    [InlineData(nameof(SiteMutation.DroppedLoser), "is lost|has lost|other bytes|differ")]
    [InlineData(nameof(SiteMutation.TrustedBackup), "came back|shows again|differ")]
    [InlineData(nameof(SiteMutation.NoComparison), "differ|is lost")]
    [InlineData(nameof(SiteMutation.EarlyAnswer), "outlives a later write|is lost|have won")]
    [InlineData(nameof(SiteMutation.CommitFirst), "was seen, and is lost|have won")]
    [InlineData(nameof(SiteMutation.BlindVotes), "have won")]
    [InlineData(nameof(SiteMutation.TimeoutIsFailure), "was refused")]
    [InlineData(nameof(SiteMutation.EarlyCheckpoint), "differ|is lost")]
    [InlineData(nameof(SiteMutation.LateNotes), "differ|is lost")]
    [InlineData(nameof(SiteMutation.OneDrive), "differ|is lost", true)]
    public void A_site_that_breaks_a_rule_is_caught(string mutation, string finding, bool hasCluster = false) =>
        Sweep.Catch(seed => SitesRun.Run(new World(seed), Enum.Parse<SiteMutation>(mutation), hasCluster), finding);

    [Fact]
    public void Sites_replay_a_seed_exactly()
    {
        World first = new(3), second = new(3);
        SitesRun.Run(first, SiteMutation.None);
        SitesRun.Run(second, SiteMutation.None);
        Assert.Equal(first.Trace.Hash, second.Trace.Hash);
    }
}
