using Cairn.Drives.Registers;
using Cairn.Objects;
using Cairn.Objects.Buckets;
using Cairn.Objects.Engine.Commit.Listing;
using Cairn.Primitives.Ids;
using Cairn.TestSupport.Drives;
using Cairn.UnitTests.Objects.Commit;
using Xunit;

namespace Cairn.UnitTests.Objects.Buckets;

/// <summary>A bucket counts as empty only if a read quorum of closed drives shows no live entry.</summary>
public sealed class VacancyCheckTests
{
    private static readonly BucketId Bucket = new(7);

    [Theory]
    [InlineData("cccc", ObjectError.None)]
    [InlineData("ccc-", ObjectError.None)]
    [InlineData("c---", ObjectError.ReadQuorumLost)]
    [InlineData("cooo", ObjectError.ReadQuorumLost)]
    [InlineData("cxxx", ObjectError.ReadQuorumLost)]
    public void Only_drives_that_this_deletion_has_closed_and_that_still_are_testify(string drives, ObjectError expected) => Run(
        async store =>
        {
            // c: closed by this deletion; x: closed by another; o: opened again; -: offline.
            for (int i = 0; i < drives.Length; i++)
            {
                await (drives[i] is 'c' or 'x' ? CloseAsync(store.Drives[i]) : Task.CompletedTask);
                store.Drives[i].IsOffline = drives[i] == '-';
            }

            bool[] closed = [.. drives.Select(drive => drive != 'x')];
            Assert.Equal(expected, await new VacancyCheck(store.Engine).RunAsync(Bucket, closed, default));
        });

    [Fact]
    public void An_object_is_found_behind_pages_of_tombstones_that_end_at_different_names() => Run(async store =>
    {
        (await store.WriteAsync(QuorumFixture.Key("b"), "live")).Demand();
        await store.SettleAsync();
        foreach ((int index, FaultyDrive drive) in store.Drives.Index())
        {
            // The first page of one drive reaches beyond the object, which only the others hold.
            await (index == 0 ? Expect.Ok(drive.Inner.EvictAsync(QuorumFixture.Key("b"), default)) : Task.CompletedTask);
            await Task.WhenAll(Enumerable.Range(0, ListLimits.WalkEntries + 1).Select(number =>
            {
                RegisterEntry live = DriveFixture.NullEntry(store.Engine.Clock.Next(), "");
                AcceptRequest removal = new(
                    QuorumFixture.Key($"{(index == 0 ? 'c' : 'a')}{number}"), DriveFixture.Tombstone(live, live.Ballot), null, false);
                return Expect.Ok(drive.Inner.AcceptAsync(removal, default));
            }));
            await CloseAsync(drive);
        }

        Assert.Equal(ObjectError.BucketNotEmpty, await new VacancyCheck(store.Engine).RunAsync(Bucket, [true, true, true, true], default));
    });

    [Fact]
    public void A_version_counts_beside_the_tombstone_of_another() => Run(async store =>
    {
        RegisterKey key = QuorumFixture.Key("a");
        (await store.WriteAsync(key, "live", isVersion: true)).Demand();
        await store.SettleAsync();
        RegisterEntry removed = DriveFixture.NullEntry(store.Engine.Clock.Next(), "");
        foreach (FaultyDrive drive in store.Drives)
        {
            AcceptRequest removal = new(key, DriveFixture.Tombstone(removed, removed.Ballot), null, false);
            await Expect.Ok(drive.AcceptAsync(removal, default));
            await CloseAsync(drive);
        }

        Assert.Equal(ObjectError.BucketNotEmpty, await new VacancyCheck(store.Engine).RunAsync(Bucket, [true, true, true, true], default));
    });

    private static Task CloseAsync(FaultyDrive drive) =>
        Expect.Ok(drive.SetBucketGateAsync(new BucketGate(Bucket, 1, IsClosed: true), default));

    private static void Run(Func<QuorumFixture, Task> test) => QuorumFixture.Run(4, test, seeds: 1);
}
