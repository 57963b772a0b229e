using Cairn.Drives.Registers;
using Cairn.Objects;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Commit;
using Cairn.Primitives.Ids;
using Xunit;

namespace Cairn.UnitTests.Objects.Commit;

/// <summary>Drives show nothing below their newest live version, and are asked once more where that is removed.</summary>
public sealed class LookBelowTests
{
    // Regression: what the drives showed when they were asked again, and what they had shown before, made a state that never
    // was: the version below the removed one had been removed as well, and the new one above it was not looked at.
    [Fact]
    public void What_comes_to_light_below_is_not_served_when_something_came_above_meanwhile() => QuorumFixture.Run(4, async store =>
    {
        RegisterKey key = QuorumFixture.Key("a");
        await store.WriteAsync(key, "one", isVersion: true);
        VersionId two = (await store.WriteAsync(key, "two", isVersion: true)).Value!.Slot;
        VersionId three = (await store.WriteAsync(key, "three", isVersion: true)).Value!.Slot;
        await store.SettleAsync();
        Array.ForEach(store.Drives, drive => drive.Hang("Commit"));
        await RemoveAsync(store, key, three);

        FaultyDrive[] way = [.. store.Drives.Select(drive => new FaultyDrive(drive.Inner))];
        Array.ForEach(way, drive => drive.Hang("List"));
        await using StoreEngine far = store.Compose(store.Engine.Layout, way);
        Task<ObjectResult<ResolvedRegister>> read = far.Quorum.ReadAsync(key, null, withInline: false, default).AsTask();
        await store.DelayAsync(TimeSpan.FromMilliseconds(100));
        Assert.Contains(way, drive => drive.CallsOf("List") > 0);

        Array.ForEach(store.Drives, drive => drive.Release());
        await store.WriteAsync(key, "four", isVersion: true);
        await RemoveAsync(store, key, two);
        await store.SettleAsync();
        Array.ForEach(way, drive => drive.Release());
        Assert.Equal("four", PlainRecords.TextOf((await read).Value!.Current!.Body));
    });

    private static async Task RemoveAsync(QuorumFixture store, RegisterKey key, VersionId slot)
    {
        RegisterDraft removal = new() { Slot = slot, IsRemoval = true };
        Assert.True((await store.Quorum.MutateAsync(key, slot, _ => MutationDecision.Accept(removal), default)).IsOk);
    }
}
