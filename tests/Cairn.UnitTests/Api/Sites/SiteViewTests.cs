using Cairn.Admin.Sites;
using Cairn.Objects.Buckets;
using Cairn.Objects.Sites;
using Cairn.Primitives.Ids;
using Cairn.Security;
using Cairn.Telemetry.History;
using Cairn.TestSupport.Simulation;
using Xunit;

namespace Cairn.UnitTests.Api.Sites;

/// <summary>What the admin API shows of conflicts and of the delay of other sites.</summary>
public sealed class SiteViewTests
{
    private const string Tenant = "111122223333";

    [Theory]
    [InlineData(Tenant, Tenant, 1, true)]
    [InlineData(Tenant, Tenant, -1, false)]
    [InlineData("", Tenant, 1, false)]
    [InlineData(Tenant, "", 1, false)]
    [InlineData("", "", -1, true)]
    public void An_account_does_not_inherit_the_conflicts_of_an_earlier_bucket(string caller, string owner, int loggedAfter, bool isVisible)
    {
        BucketDescription bucket = new() { Name = "photos", Id = default, Created = DateTimeOffset.UnixEpoch, Owner = owner };
        ConflictEntry entry = new("photos", "key", null!, default, bucket.Created.AddSeconds(loggedAfter));
        Assert.Equal(isVisible, ConflictOperations.IsVisible(Account.Of(caller), bucket, entry, entry.Logged));
    }

    [Theory]
    [InlineData(null, 1, false)]
    [InlineData(1UL, 400, false)]
    [InlineData(2UL, 1, true)]
    public void A_conflict_dated_in_the_future_belongs_only_to_its_own_bucket(ulong? loggedIn, int daysLater, bool isVisible)
    {
        BucketDescription bucket = new() { Name = "photos", Id = new(2), Created = SimTime.Epoch, Owner = Tenant };
        ConflictEntry entry = new("photos", "key", null!, default, SimTime.Epoch.AddDays(365))
        {
            BucketId = loggedIn is { } id ? new BucketId(id).ToString() : null,
        };
        Assert.Equal(isVisible, ConflictOperations.IsVisible(Account.Of(Tenant), bucket, entry, SimTime.Epoch.AddDays(daysLater)));
    }

    [Fact]
    public void Each_site_has_a_line_with_the_longest_delay_that_any_node_measured()
    {
        var range = HistoryRange.Plan(1_000_000, 1_000_600, 1_000_600);
        long[] times = [.. range.ListTimes()];
        HistoryRow Row(int interval, Dictionary<string, long>? sites) =>
            new() { Time = times[interval], Seconds = 1, Counts = [], FirstBytes = [], SitesBehindMilliseconds = sites };
        HistoryRow[] rows =
        [
            Row(0, new() { ["north"] = 3000 }).Merge(Row(0, new() { ["north"] = 1000, ["south"] = 500 })),
            Row(1, new() { ["south"] = 2000 }),
            Row(1, new() { ["south"] = 4000 }).Merge(Row(1, null)),
            Row(2, null),
        ];

        Dictionary<string, double?[]> lines = HistorySeries.Compute([HistorySeries.SitesBehind], range, rows);
        Assert.Equal(["siteBehindSeconds:north", "siteBehindSeconds:south"], lines.Keys);
        Assert.Equal([3, null, null], lines["siteBehindSeconds:north"][..3]);
        Assert.Equal([0.5, 4, null], lines["siteBehindSeconds:south"][..3]);
    }
}
