using Cairn.FunctionalTests.Features.Model;
using Xunit;

namespace Cairn.FunctionalTests.Features;

/// <summary>Some seeds of the model of all features, none with an older release. <see cref="FreshSeedTests"/> is the long run.</summary>
[Trait("suite", "slow")]
public sealed class FixedSeedTests
{
    [Fact]
    public Task Features_that_meet_lose_nothing() => new FeatureSweep().RunAsync([4, 5, 12, 15, 23, 55]);

    /// <summary>A version is lost at one site, and the other site migrates and encrypts it again.</summary>
    [Fact]
    public Task A_site_heals_from_a_copy_with_other_ciphertext() => new FeatureSweep("Sites").RunAsync([9100455]);

    /// <summary>The target's client has deleted a replica, and the source then learns of a write that has lost against it.</summary>
    [Fact]
    public Task A_conflict_between_sites_does_not_replicate_its_winner_again() => new FeatureSweep("Sites").RunAsync([11001050]);

    /// <summary>A site loses the data of an entry in its conflict log, and the other site is restored from a backup.</summary>
    [Fact]
    public Task A_lost_loser_of_a_conflict_does_not_hold_up_the_winner() => new FeatureSweep().RunAsync([11001150]);

    /// <summary>A filter excludes the loser of a conflict, and the site of the winner is restored to a time before both.</summary>
    [Fact]
    public Task An_excluded_loser_of_a_conflict_does_not_hold_up_the_winner() => new FeatureSweep("Sites").RunAsync([11002039]);

    /// <summary>A site is restored without its conflict log, and a client deletes a winner there before the sites meet.</summary>
    [Fact]
    public Task A_delete_at_a_restored_site_does_not_reveal_the_loser_of_a_conflict() => new FeatureSweep().RunAsync([12002532]);

    /// <summary>A filter excludes the loser of a conflict, its site loses the data, and the other site deletes the winner.</summary>
    [Fact]
    public Task A_lost_loser_of_a_conflict_does_not_hold_up_the_delete_of_the_winner() => new FeatureSweep().RunAsync([18000248]);

    /// <summary>A migration repairs a lost version, and imports again what replication has sent and lifecycle has removed.</summary>
    [Fact]
    public Task A_repeated_migration_meets_replication() => new FeatureSweep().RunAsync([8934430, 8934437]);
}
