using Cairn.Drives;
using Cairn.Drives.Registers;
using Cairn.Objects;
using Cairn.Objects.Checks;
using Cairn.Objects.Healing;
using Cairn.Objects.Listing;
using Cairn.Primitives.Ids;
using Cairn.Primitives.Jobs;
using Cairn.TestSupport.Simulation.Disks;
using Cairn.TestSupport.Simulation.Stores;
using Cairn.TestSupport.Simulation.Stores.Mutations;
using Xunit;

namespace Cairn.SimulationTests.Stores;

/// <summary>Background work goes on where something in it fails that nobody has thought of.</summary>
[Trait("suite", "gate")]
public sealed class JobScenarioTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(30);

    // Regression: one record that could not be decoded ended the rebuild of the drive, and of every later one.
    [Fact]
    public void A_record_of_a_newer_release_does_not_keep_a_replaced_drive_from_getting_all_others() => StoreScenario.Run(
        4,
        async s =>
        {
            s.World.ExpectsFailure = static failure => failure is RecordFormatException;
            Content content = s.Contents.Create(20_000);
            foreach (string key in (string[])["a", "strange", "z"])
            {
                Assert.Equal(ObjectError.None, await s.PutAsync(key, content));
            }

            s.Store.Kill(losesPower: false);
            s.Store.Replace(0);
            await s.Store.StartAsync();
            await s.World.DelayAsync(TimeSpan.FromMinutes(3));

            Assert.True(s.Store.IsWhole, s.Store.Condition());
            LostVersion lost =
                Assert.Single((await s.Store.CallAsync(store => store.Lost.ListAsync(null, 10, default))).Versions);
            Assert.Equal(("bucket/strange", LossKind.Unparsable, null), (lost.Name, lost.Kind, lost.Remedy));
            ObjectQuery query = new() { Bucket = StoreScenario.Bucket, WithMetadata = true };
            ObjectPage page = (await s.Store.CallAsync(store => store.ListAsync(query, default))).Demand();
            Assert.Equal(["a", "strange", "z"], page.Objects.Select(listed => listed.Key));
            Assert.Equal(2, ShardsOf(s.Store.Disks[0]).Count());

            Assert.Equal(ObjectError.None, await s.DeleteAsync("strange"));
            Assert.True(await s.Store.TryAwaitWholeAsync(Patience), s.Store.Condition());
            s.Store.Disks[2].Remove();
            s.Store.Disks[3].Remove();
            Assert.Equal((ObjectError.None, content), await s.GetAsync("a"));
            Assert.Equal((ObjectError.None, content), await s.GetAsync("z"));
        },
        wrap: static drive => new NewerDrive(drive));

    [Fact]
    public void A_bucket_of_a_newer_release_does_not_keep_a_replaced_drive_from_getting_the_others() => StoreScenario.Run(
        4,
        async s =>
        {
            s.World.ExpectsFailure = static failure => failure is RecordFormatException;
            Assert.Equal(ObjectError.None, await s.PutAsync("a", s.Contents.Create(20_000)));
            Assert.True((await s.Store.CallAsync(store => store.CreateBucketAsync("strange", default).AsTask())).IsOk);
            s.Store.Kill(losesPower: false);
            s.Store.Replace(0);
            await s.Store.StartAsync();
            await s.World.DelayAsync(TimeSpan.FromMinutes(3));

            Assert.True(s.Store.IsWhole, s.Store.Condition());
            Assert.Single(ShardsOf(s.Store.Disks[0]));
            Assert.Equal(["bucket strange"], await s.Store.CallAsync(store => store.Lost.ReadNamesAsync(10, default)));
            IReadOnlyList<JobStatus> jobs = await s.Store.CallAsync(store => Task.FromResult(store.Jobs.GetStatus()));
            Assert.Equal(1, jobs.Single(job => job.Name == "sweep").SetAside);
        },
        wrap: static drive => new NewerDrive(drive));

    // Regression: healing of the drive never ran again.
    [Fact]
    public void Healing_goes_on_after_a_step_has_thrown()
    {
        int left = 0;
        StoreScenario.Run(
            4,
            async s =>
            {
                s.World.ExpectsFailure = static failure => failure is InvalidOperationException;
                Content content = s.Contents.Create(20_000);
                s.Store.Disks[0].Remove();
                Assert.Equal(ObjectError.None, await s.PutAsync("a", content));
                await s.World.DelayAsync(TimeSpan.FromSeconds(5));
                left = 3;
                s.Store.Disks[0].Return();
                Assert.True(await s.Store.TryAwaitWholeAsync(Patience), s.Store.Condition());
                Assert.Equal(0, left);
                IReadOnlyList<JobStatus> jobs = await s.Store.CallAsync(store => Task.FromResult(store.Jobs.GetStatus()));
                Assert.Contains(jobs, job => job is { Name: "heal", Error: "InvalidOperationException: broken", State: JobState.Idle });
                s.Store.Disks[1].Remove();
                s.Store.Disks[2].Remove();
                Assert.Equal((ObjectError.None, content), await s.GetAsync("a"));
            },
            wrap: drive => new ThrowingDrive(drive, () => left > 0 && left-- > 0));
    }

    // Without verification, a check reads only the first chunk of each shard.
    [Theory]
    [InlineData(null, false, 1)]
    [InlineData(20_000, false, 1)]
    [InlineData(80_000, false, 0)]
    [InlineData(80_000, true, 1)]
    public void A_check_repairs_what_it_looks_for(int? rotAt, bool verifies, int repaired) => StoreScenario.Run(4, async s =>
    {
        Content content = s.Contents.Create(200_000);
        Assert.Equal(ObjectError.None, await s.PutAsync("kept/a", content));
        Assert.Equal(ObjectError.None, await s.PutAsync("other/b", content));
        await s.World.DelayAsync(TimeSpan.FromSeconds(5));
        SimDisk disk = s.Store.Disks[1];
        (string path, SimInode inode) = ShardsOf(disk).First();
        if (rotAt is { } offset)
        {
            inode.Flip(offset, 1);
        }
        else
        {
            disk.Names.Change(new(path, null, null));
        }

        CheckReport report = await CheckAsync(s, new CheckRequest { Id = "one", Verifies = verifies });
        Assert.True(report.IsWhole);
        // The bucket and two objects on each of four drives.
        Assert.Equal((repaired, 0, 12), (report.Repaired, report.Unrepaired, report.Looks));
        Assert.Equal(verifies, report.Bytes > 300_000);

        report = await CheckAsync(s, new CheckRequest { Id = "two", Bucket = StoreScenario.Bucket, Prefix = "kept/", Verifies = true });
        Assert.Equal((4, true), (report.Looks, report.IsWhole));
    });

    [Fact]
    public void A_check_tells_what_it_cannot_see_and_what_it_cannot_repair() => StoreScenario.Run(4, async s =>
    {
        Content content = s.Contents.Create(200_000);
        Assert.Equal(ObjectError.None, await s.PutAsync("a", content));
        await s.World.DelayAsync(TimeSpan.FromSeconds(5));
        s.Store.Disks[3].Remove();
        CheckReport report = await CheckAsync(s, new CheckRequest { Id = "one" });
        Assert.Equal((false, 0), (report.IsWhole, report.Unrepaired));
        Assert.Single(report.AbsentDrives);
        s.Store.Disks[3].Return();
        Assert.True(await s.Store.TryAwaitWholeAsync(Patience), s.Store.Condition());

        foreach (SimDisk disk in s.Store.Disks.Take(3))
        {
            disk.Names.Change(new(ShardsOf(disk).First().Path, null, null));
        }

        report = await CheckAsync(s, new CheckRequest { Id = "two" });
        Assert.Equal((false, 1), (report.IsWhole, report.Unrepaired));
        Assert.Equal("bucket/a", Assert.Single(report.UnrepairedNames));
    });

    private static IEnumerable<(string Path, SimInode Inode)> ShardsOf(SimDisk disk) =>
        disk.Names.Files().Where(file => file.Path.StartsWith("shards/", StringComparison.Ordinal));

    private static async Task<CheckReport> CheckAsync(StoreScenario s, CheckRequest request)
    {
        CheckReport report = await s.Store.CallAsync(store => Task.FromResult(store.Healing.StartCheck(request)));
        Assert.True(report.IsRunning);
        while (report.IsRunning)
        {
            await s.World.DelayAsync(TimeSpan.FromSeconds(1));
            report = await s.Store.CallAsync(store => Task.FromResult(store.Healing.GetCheck()!));
        }

        Assert.Equal(request.Id, report.Request.Id);
        return report;
    }

    /// <summary>A newer release has written the object or the bucket "strange".</summary>
    private sealed class NewerDrive(IDrive inner) : PassingDrive(inner)
    {
        public override ValueTask<DriveResult<AcceptReply>> AcceptAsync(AcceptRequest request, CancellationToken cancellationToken)
        {
            if (!request.Key.Name.Span.SequenceEqual("strange"u8) || request.Entry.IsRemoved)
            {
                return Inner.AcceptAsync(request, cancellationToken);
            }

            byte[] body = request.Entry.Body.ToArray();
            body[0] = 99;
            return Inner.AcceptAsync(request with { Entry = request.Entry with { Body = body } }, cancellationToken);
        }
    }

    private sealed class ThrowingDrive(IDrive inner, Func<bool> throws) : PassingDrive(inner)
    {
        public override ValueTask<DriveResult<IReadOnlyList<MissedWrite>>> ListMissedAsync(
            DriveId missing, RegisterKey? after, int limit, CancellationToken cancellationToken) => throws()
            ? throw new InvalidOperationException("broken")
            : Inner.ListMissedAsync(missing, after, limit, cancellationToken);
    }
}
