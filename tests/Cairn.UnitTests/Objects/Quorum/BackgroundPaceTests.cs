using Cairn.Objects.Engine.Quorum;
using Cairn.UnitTests.Objects.Commit;
using Xunit;

namespace Cairn.UnitTests.Objects.Quorum;

public sealed class BackgroundPaceTests
{
    private const double Share = 0.01;

    // Regression: a drive that paused for five seconds stopped a rebuild for minutes.
    [Fact]
    public void Rest_is_no_longer_for_a_call_that_hung() => QuorumFixture.Run(4, async store =>
    {
        using ClientTime.Use client = store.Engine.Clients.Enter();
        Assert.InRange(await RestAfterAsync(store, TimeSpan.FromMilliseconds(50)), TimeSpan.FromSeconds(4.9), TimeSpan.FromSeconds(5.1));
        Assert.InRange(await RestAfterAsync(store, TimeSpan.FromSeconds(5)), TimeSpan.FromSeconds(5), TimeSpan.FromSeconds(15));
    });

    [Fact]
    public void Rest_ends_when_nobody_is_served_any_more() => QuorumFixture.Run(4, async store =>
    {
        ClientTime.Use client = store.Engine.Clients.Enter();
        Task<TimeSpan> rest = RestAfterAsync(store, TimeSpan.FromSeconds(1));
        await store.DelayAsync(TimeSpan.FromSeconds(2));
        Assert.False(rest.IsCompleted);
        client.Dispose();
        Assert.InRange(await rest, TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(1.3));
    });

    /// <returns>How long it rested after so much work.</returns>
    private static async Task<TimeSpan> RestAfterAsync(QuorumFixture store, TimeSpan work)
    {
        BackgroundPace pace = new(store.Engine, () => Share);
        pace.Begin();
        await store.DelayAsync(work);
        long began = store.Engine.Environment.Time.GetTimestamp();
        await pace.RestAsync(default);
        return store.Engine.Environment.Time.GetElapsedTime(began);
    }
}
