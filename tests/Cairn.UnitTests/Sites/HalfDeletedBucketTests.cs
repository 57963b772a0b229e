using Cairn.Drives;
using Cairn.Drives.Registers;
using Cairn.Objects;
using Cairn.Objects.Versions;
using Cairn.TestSupport.Simulation;
using Cairn.TestSupport.Simulation.Sites;
using Cairn.UnitTests.Objects.Commit;
using Xunit;

namespace Cairn.UnitTests.Sites;

/// <summary>The drives of one site fail in the middle of a bucket's deletion, and no client of that site comes back to it.</summary>
public sealed class HalfDeletedBucketTests
{
    private const string Bucket = "bucket";

    [Fact]
    public void A_bucket_that_the_drives_have_closed_takes_the_writes_of_another_site() => Run(
        drive =>
        {
            // The drives close the bucket, cannot say whether it is empty, and do not open it again.
            drive.RefuseList = request => request.OnlyIfClosed ? DriveFault.Io : DriveFault.None;
            drive.Miss(("SetBucketGate", drive.CallsOf("SetBucketGate") + 2));
        },
        async (all, writer, deleter) =>
        {
            (await all.PutAsync(writer, new PutRequest { Bucket = Bucket, Key = "key" }, all.Contents.Create(8))).Demand();
            await all.AwaitAsync(
                async () => await SimFederation.ReadAsync(deleter, Bucket, "key") is not null, () => "The object never arrives.");
        });

    [Fact]
    public void A_bucket_whose_last_steps_failed_goes_everywhere() => Run(
        drive => drive.RefuseList = request => request.Space == RegisterSpace.Uploads ? DriveFault.Io : DriveFault.None,
        async (all, _, _) =>
        {
            await all.SettleAsync();
            Assert.All(await Task.WhenAll(all.Sites.Select(SimFederation.DescribeAsync)), Assert.Empty);
        });

    private static void Run(Action<FaultyDrive> spoil, Func<SimFederation, SimSite, SimSite, Task> afterwards)
    {
        World world = new(1);
        world.Run(async () =>
        {
            SimFederation all = new(world, [1, 1], null);
            SimSite deleter = all.Sites[1];
            List<FaultyDrive> drives = [];
            deleter.Wrap = (drive, _) =>
            {
                drives.Add(new FaultyDrive(drive));
                return drives[^1];
            };
            await all.StartAsync();
            (await deleter.CallAsync(store => store.CreateBucketAsync(Bucket, default))).Demand();
            await all.SettleAsync();

            drives.ForEach(spoil);
            Assert.NotEqual(ObjectError.None, await deleter.CallAsync(store => store.DeleteBucketAsync(Bucket, default)));
            drives.ForEach(drive => (drive.Refuse, drive.RefuseList) = (null, null));
            await afterwards(all, all.Sites[0], deleter);
        });
    }
}
