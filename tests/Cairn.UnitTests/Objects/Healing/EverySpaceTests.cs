using Cairn.Drives;
using Cairn.Drives.Registers;
using Cairn.Objects.Checks;
using Cairn.Objects.Healing;
using Cairn.Objects.Records;
using Cairn.Objects.Versions;
using Cairn.Primitives.Ids;
using Cairn.UnitTests.Objects.Commit;
using Xunit;

namespace Cairn.UnitTests.Objects.Healing;

/// <summary>A register of every space there is must come back where a drive has lost it: none may be missing in the table.</summary>
public sealed class EverySpaceTests
{
    private static readonly RegisterSpace[] Spaces = Enum.GetValues<RegisterSpace>();

    [Fact]
    public void Replaced_drive_gets_registers_of_every_space() => Run(async (store, keys) =>
    {
        await store.ReplaceAsync(0);
        new Healer(store.Engine, new HealOptions()).OnDriveChanged();
        await store.DelayAsync(TimeSpan.FromMinutes(3));
        Assert.Equal(DriveState.Online, store.Drives[0].State);
        Assert.Equal(Spaces, await FindAsync(store.Drives[0], keys));
    });

    [Fact]
    public void Check_finds_lost_registers_of_every_space() => Run(async (store, keys) =>
    {
        foreach (RegisterKey key in keys)
        {
            Assert.Equal(DriveFault.None, await store.Drives[0].Inner.EvictAsync(key, default));
        }

        Assert.Empty(await FindAsync(store.Drives[0], keys));
        ObjectKeys noKeys = new(masterKeys: null, store.Engine.Environment.Entropy, new(store.Engine, null));
        StoreCheck check = new(store.Engine, new ContentCheck(store.Engine, noKeys));
        check.Start(new CheckRequest { Id = "check" });
        await store.DelayAsync(TimeSpan.FromMinutes(1));
        Assert.True(check.GetReport()!.IsWhole);
        Assert.Equal(Spaces, await FindAsync(store.Drives[0], keys));
    });

    [Fact]
    public void Every_space_has_a_name_for_people() => Run(async (store, keys) =>
    {
        string[] names = await QuorumFixture.AllAsync(
            [.. keys.Select(key => store.Engine.Jobs.DescribeAsync(key).AsTask())]);
        Assert.Equal(names.Length, names.Distinct().Count());
        Assert.DoesNotContain(names, name => name.Contains("newer release", StringComparison.Ordinal));
    });

    private static void Run(Func<QuorumFixture, RegisterKey[], Task> scenario) => QuorumFixture.Run(
        4,
        async store =>
        {
            await store.MakeBucketAsync();
            RegisterKey[] keys = [.. Spaces.Select(KeyIn)];
            foreach (RegisterKey key in keys.Where(key => key.Space != RegisterSpace.Buckets))
            {
                Assert.True((await store.WriteAsync(key, "value")).IsOk);
            }

            await store.SettleAsync();
            await scenario(store, keys);
        },
        seeds: 1);

    // The bucket is the one that the fixture makes. The name is that of a part, which all spaces can have.
    private static RegisterKey KeyIn(RegisterSpace space) => space == RegisterSpace.Buckets
        ? RegisterKey.Of(space, default, "bucket"u8)
        : RegisterKey.Of(space, new BucketId(RegisterSpaces.Find(space) is { IsOfBucket: true } ? 7ul : 0), "key\0upload\0\u0001"u8);

    private static async Task<RegisterSpace[]> FindAsync(FaultyDrive drive, RegisterKey[] keys)
    {
        List<RegisterSpace> found = [];
        foreach (RegisterKey key in keys)
        {
            DriveResult<RegisterView> view = await drive.Inner.ReadAsync(key, VersionId.Null, withInline: false, default);
            if (view.IsOk && view.Value.Entries.Any(entry => entry.IsCommitted))
            {
                found.Add(key.Space);
            }
        }

        return [.. found];
    }
}
