using Cairn.Cluster.Agreement;
using Cairn.Drives.Format;
using Cairn.Objects.Formation;
using Cairn.Objects.Layout;
using Cairn.Primitives.Ids;
using Cairn.TestSupport.Drives;
using Xunit;

namespace Cairn.UnitTests.Objects.Formation;

public sealed class EraseCheckTests
{
    private static readonly LayoutDrive Third = new(new DriveId(Guid.NewGuid()), "third");

    [Theory]
    [InlineData("own", LayoutDuty.Active, true)]
    [InlineData("own", LayoutDuty.Leaving, true)]
    [InlineData("own", LayoutDuty.Left, false)]
    [InlineData("other", LayoutDuty.Active, true)]
    [InlineData("other", LayoutDuty.Left, true)]
    public async Task Node_erases_only_a_drive_that_has_left_an_agreed_layout(string firstNode, LayoutDuty duty, bool isRefused)
    {
        using ScratchDrives scratch = new(3);
        LayoutDrive first = new(Format(scratch.Paths[0]), firstNode);
        LayoutDrive listed = new(Format(scratch.Paths[1]), "own");
        WriteLayout(scratch.Paths[0], version: 2, [first, listed with { Duty = duty }]);
        WriteLayout(scratch.Paths[1], version: 1, [first, listed]);

        Exception? failure = await Record.ExceptionAsync(() => CheckAsync(scratch, listed.Id));

        Assert.Equal(isRefused ? typeof(FormationException) : null, failure?.GetType());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Unreadable_layout_prevents_the_erase_until_another_copy_shows_that_the_drive_has_left(bool isDamaged)
    {
        using ScratchDrives scratch = new(2);
        LayoutDrive first = new(Format(scratch.Paths[0]), "own");
        LayoutDrive listed = new(Format(scratch.Paths[1]), "own") { Duty = LayoutDuty.Left };
        string copy = LayoutPath(scratch.Paths[1]);
        if (isDamaged)
        {
            await File.WriteAllTextAsync(copy, "damaged", TestContext.Current.CancellationToken);
        }
        else
        {
            File.CreateSymbolicLink(copy, copy);
        }

        FormationException refusal =
            await Assert.ThrowsAsync<FormationException>(() => CheckAsync(scratch, listed.Id));
        Assert.Contains($"{scratch.Paths[1]} cannot be read", refusal.Message, StringComparison.Ordinal);

        // The option may still list a drive that an earlier start has erased, or one that is not responding.
        Assert.Empty(await CheckAsync(scratch, new DriveId(Guid.NewGuid())));

        WriteLayout(scratch.Paths[0], version: 1, [first, listed]);
        Assert.Equal(listed.Id, Assert.Single(await CheckAsync(scratch, listed.Id)));
    }

    [Theory]
    [InlineData(LayoutDuty.Active, true)]
    [InlineData(LayoutDuty.Leaving, true)]
    [InlineData(LayoutDuty.Left, false)]
    public async Task Node_with_an_outdated_layout_goes_by_the_copies_of_the_others(LayoutDuty duty, bool isRefused)
    {
        using ScratchDrives scratch = new(1);
        LayoutDrive other = new(new DriveId(Guid.NewGuid()), "other");
        LayoutDrive listed = new(Format(scratch.Paths[0]), "own");
        WriteLayout(scratch.Paths[0], version: 1, [other, listed]);
        AcceptorState vote = Vote(version: 2, [other, Third, listed with { Duty = duty }]);

        Exception? failure = await Record.ExceptionAsync(() => CheckAsync(scratch, listed.Id, vote, vote));

        Assert.Equal(isRefused ? typeof(FormationException) : null, failure?.GetType());
    }

    [Fact]
    public async Task Departure_that_no_majority_accepted_under_one_ballot_erases_nothing()
    {
        using ScratchDrives scratch = new(1);
        LayoutDrive other = new(new DriveId(Guid.NewGuid()), "other");
        LayoutDrive listed = new(Format(scratch.Paths[0]), "own");
        LayoutDrive[] departed = [other, Third, listed with { Duty = LayoutDuty.Left }];
        WriteLayout(scratch.Paths[0], version: 2, departed);
        AcceptorState agreed = Vote(version: 1, [other, Third, listed]);
        AcceptorState proposed = Vote(version: 2, departed);
        AcceptorState retried = proposed with { Accepted = new Ballot(3, 1) };

        await Assert.ThrowsAsync<FormationException>(() => CheckAsync(scratch, listed.Id));
        await Assert.ThrowsAsync<FormationException>(() => CheckAsync(scratch, listed.Id, agreed, agreed));
        await Assert.ThrowsAsync<FormationException>(() => CheckAsync(scratch, listed.Id, retried, agreed));
        Assert.Single(await CheckAsync(scratch, listed.Id, proposed, agreed));
    }

    [Fact]
    public async Task Departure_on_a_minority_of_the_drives_of_a_single_node_erases_nothing()
    {
        using ScratchDrives scratch = new(4);
        LayoutDrive[] drives = [.. scratch.Paths.Select(path => new LayoutDrive(Format(path), "own"))];
        Array.ForEach(scratch.Paths, path => WriteLayout(path, version: 1, drives));
        WriteLayout(scratch.Paths[0], version: 2, [.. drives[..3], drives[3] with { Duty = LayoutDuty.Left }]);

        await Assert.ThrowsAsync<FormationException>(() => CheckAsync(scratch, drives[3].Id));
    }

    [Fact]
    public async Task Drive_that_no_layout_lists_is_not_erased()
    {
        using ScratchDrives scratch = new(1);
        DriveId listed = Format(scratch.Paths[0]);
        AcceptorState foreign = Vote(version: 9, [new(new DriveId(Guid.NewGuid()), "other")]);

        await Assert.ThrowsAsync<FormationException>(() => CheckAsync(scratch, listed));
        await Assert.ThrowsAsync<FormationException>(() => CheckAsync(scratch, listed, foreign));
    }

    private static Task<DriveId[]> CheckAsync(ScratchDrives scratch, DriveId listed, params AcceptorState[] votes)
    {
        string[] others = ["other", Third.Node];
        return EraseCheck.RunAsync(
            scratch.Paths, [listed], () => Task.FromResult(others.Zip(votes).ToDictionary()), TimeProvider.System);
    }

    private static DriveId Format(string path)
    {
        DriveId id = new(Guid.NewGuid());
        DriveFormat format = new() { Deployment = new(Guid.NewGuid()), Drive = id, Drives = [id], Epoch = 1 };
        Directory.CreateDirectory(Path.Combine(path, "documents"));
        File.WriteAllBytes(Path.Combine(path, DriveFormat.FileName), DriveFormatCodec.Encode(format));
        return id;
    }

    private static string LayoutPath(string path) => Path.Combine(path, "documents", DriveAcceptorStore.Document);

    private static void WriteLayout(string path, long version, LayoutDrive[] drives) => File.WriteAllBytes(
        LayoutPath(path), AgreementCodec.Encode(Vote(version, drives)));

    private static AcceptorState Vote(long version, LayoutDrive[] drives)
    {
        StoreLayout layout = new(version, drives, width: 1, standardParity: 0, reducedParity: 0, new ushort[StoreLayout.PartitionCount])
        {
            Progress = new() { HasBegun = true },
        };
        Ballot ballot = new((ulong)version, 1);
        return new(ballot, ballot, new(default, version, LayoutCodec.Encode(layout)));
    }
}
