using Cairn.Objects;
using Cairn.Objects.Changes;
using Cairn.UnitTests.Objects.Store;
using Xunit;

namespace Cairn.UnitTests.Objects.Changes;

public sealed class ChangeCursorTests
{
    private const string Follower = "me";

    [Fact]
    public void A_page_is_read_again_until_the_cursor_advances() => StoreFixture.Run(async store =>
    {
        ChangeCursor cursor = await FollowAsync(store);
        await PutAsync(store, "a");
        ChangePage page = await ReadAsync(cursor);
        Assert.Equal("a", Assert.Single(page.Changes).Key);
        Assert.False(page.HasGap);
        Assert.Equal(page.Position, (await ReadAsync(cursor)).Position);

        cursor.AdvanceTo(page.Position);
        cursor.AdvanceTo(page.Position - 1);
        Assert.Empty((await ReadAsync(cursor)).Changes);
    });

    [Fact]
    public void A_cursor_at_the_end_is_idle_until_the_log_grows() => StoreFixture.RunSeed(
        async store =>
        {
            ChangeCursor cursor = await FollowAsync(store);
            Assert.False(cursor.IsIdle);
            await ReadAsync(cursor);
            Assert.True(cursor.IsIdle);
            await PutAsync(store, "a");
            Assert.False(cursor.IsIdle);
        },
        seed: 1,
        arePeers: true);

    [Fact]
    public void A_cursor_behind_the_confirmed_position_reports_a_gap() => StoreFixture.Run(async store =>
    {
        ChangeCursor fast = await FollowAsync(store);
        ChangeCursor slow = await FollowAsync(store);
        await PutAsync(store, "a");
        fast.AdvanceTo((await ReadAsync(fast)).Position);
        Assert.Equal(ObjectError.None, await fast.ConfirmAsync(default));

        ChangePage end = await ReadAsync(slow);
        Assert.True(end.HasGap);
        Assert.Empty(end.Changes);
        Assert.False(slow.IsIdle);

        await PutAsync(store, "b");
        ChangePage page = await ReadAsync(slow);
        Assert.True(page.HasGap);
        Assert.Equal("b", Assert.Single(page.Changes).Key);
        Assert.False((await ReadAsync(fast)).HasGap);
        Assert.False((await ReadAsync(new ChangeCursor(store.Store.Changes, Follower, null))).HasGap);
    });

    private static async Task<ChangeCursor> FollowAsync(StoreFixture store) =>
        new(store.Store.Changes, Follower, (await store.Store.Changes.FollowAsync(Follower, default)).Demand().Position);

    private static async Task<ChangePage> ReadAsync(ChangeCursor cursor) => (await cursor.ReadAsync(default)).Demand();

    private static async Task PutAsync(StoreFixture store, string key)
    {
        await store.PutAsync(key);
        await store.DelayAsync(TimeSpan.FromSeconds(5));
    }
}
