using Cairn.Cluster.Agreement;
using Cairn.Drives.Bays;
using Cairn.Drives.Marks;
using Cairn.Drives.Mounting;
using Cairn.Drives.Os;
using Cairn.Drives.Records;
using Cairn.Drives.Registers;
using Cairn.Objects.Formation;
using Cairn.Objects.Layout;
using Cairn.Primitives.Ids;
using Cairn.Server.Inspection;
using Cairn.TestSupport.Drives;
using Xunit;

namespace Cairn.UnitTests.Objects.Formation;

/// <summary>The check of a stopped node clears a drive only if neither a mark nor a missing comparison speaks against it.</summary>
public sealed class DriveReviewTests : IDisposable
{
    private readonly ScratchDrives _scratch = new(3);

    public void Dispose() => _scratch.Dispose();

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public async Task Recorded_finding_keeps_a_drive_from_being_cleared_until_it_is_accepted(bool isRefused, bool losesWrites)
    {
        await FormAsync(otherNodes: 0, drives =>
        {
            Assert.True(drives[0].Drive!.Marks.TrySuspect(DriveId.New(_scratch.Options.Entropy), LaterMarkOf(drives[0]), isRefused));
            return Task.CompletedTask;
        });
        if (losesWrites)
        {
            LoseWrites();
            await (await _scratch.OpenAsync()).DisposeAsync();
        }

        (ReviewedDrive drive, string text) = await ReviewAsync();
        Assert.Equal(isRefused ? DriveTrust.Refused : DriveTrust.Outdated, drive.Finding);
        Assert.True(drive is { IsDoubted: true, IsWhole: false, HasKnownLosses: false });
        Assert.Contains(isRefused ? "refused; it belongs to another copy" : "outdated; it went back", text, StringComparison.Ordinal);
        Assert.DoesNotContain("--yes", text, StringComparison.Ordinal);
        Assert.Equal(!isRefused, text.Contains("--accept-losses", StringComparison.Ordinal));

        await DriveAcceptance.RunAsync(_scratch.Paths[0], _scratch.Options);
        (drive, text) = await ReviewAsync();
        Assert.True(drive is { IsDoubted: false, Finding: null, IsMerging: true });
        Assert.Contains("accepted; it may lack writes", text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Snapshot_is_recognized_before_the_node_starts_and_its_deleted_values_are_not_missed_elsewhere()
    {
        await FormAsync(otherNodes: 0, async drives =>
        {
            RegisterKey key = DriveFixture.Key("deleted since");
            RegisterEntry entry = DriveFixture.NullEntry(new Ballot(1, 1), "value");
            await Expect.Ok(drives[0].AcceptAsync(new AcceptRequest(key, entry), default));
            await Expect.Ok(drives[0].CommitAsync(new CommitRequest(key, entry.Slot, entry.Ballot, []), default));
            await Expect.Ok(drives[1].Drive!.Marks.RememberAsync([LaterMarkOf(drives[0])]));
        });

        DriveReview review = await DriveReview.RunAsync(_scratch.Paths, TestContext.Current.CancellationToken);

        Assert.Equal([DriveTrust.Outdated, null, null], review.Drives.Select(drive => drive.Finding));
        Assert.Equal([false, true, true], review.Drives.Select(drive => drive.IsWhole));
    }

    [Theory]
    [InlineData(0, "in doubt; nothing is lost", "--yes")]
    [InlineData(1, "in doubt; what it lacks is unknown", "--accept-losses")]
    public async Task Drive_in_doubt_is_cleared_only_if_all_drives_were_compared(int otherNodes, string finding, string flag)
    {
        await FormAsync(otherNodes, _ => Task.CompletedTask);
        LoseWrites();

        (ReviewedDrive drive, string text) = await ReviewAsync();

        Assert.Equal(otherNodes == 0, drive.IsWhole);
        Assert.Contains(finding, text, StringComparison.Ordinal);
        Assert.Contains($"cairn drive accept {flag}", text, StringComparison.Ordinal);
    }

    [Fact]
    public void Inspection_says_that_an_intact_drive_went_back_in_time()
    {
        using StringWriter text = new();
        DriveStatus status = new(DriveStage.Outdated, IsComplete: false, DriveCleanup.None);
        InspectionText.Write(new DriveInspection("/drive") { Report = new(), Status = status }, text);
        Assert.Contains("NOT USED, because it went back in time", text.ToString(), StringComparison.Ordinal);
    }

    private static DriveMark LaterMarkOf(DriveBay drive) => new(drive.Id, Run: 2, Opened: 0, Count: 5);

    private void LoseWrites() => LossMark.Put(Path.Combine(_scratch.Paths[0], "index"));

    private async Task FormAsync(int otherNodes, Func<IReadOnlyList<DriveBay>, Task> changeAsync)
    {
        await using LocalDriveSet drives = await _scratch.OpenAsync();
        LayoutDrive[] members =
        [
            .. drives.Bays.Select(bay => new LayoutDrive(bay.Id, "own", "")),
            .. Enumerable.Range(0, otherNodes).Select(_ => new LayoutDrive(DriveId.New(_scratch.Options.Entropy), "other", "")),
        ];
        StoreLayout layout = LayoutPlanner.PlanFirst(members, new CodeChoice(members.Length, StandardParity: 1, ReducedParity: 1));
        AgreedDocument first = new(DeploymentId.New(_scratch.Options.Entropy), 1, LayoutCodec.Encode(layout));
        await new DriveAcceptorStore(drives.Bays).SaveAsync(new AcceptorState(new Ballot(1, 1), new Ballot(1, 1), first), default);
        await changeAsync(drives.Bays);
    }

    private async Task<(ReviewedDrive First, string Text)> ReviewAsync()
    {
        DriveReview review = await DriveReview.RunAsync(_scratch.Paths, TestContext.Current.CancellationToken);
        using StringWriter text = new();
        ReviewText.Write(review.Drives, review, text);
        return (review.Drives[0], text.ToString());
    }
}
