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
    [Theory]
    [InlineData("own", LayoutDuty.Active, true)]
    [InlineData("own", LayoutDuty.Leaving, true)]
    [InlineData("own", LayoutDuty.Left, false)]
    [InlineData("other", LayoutDuty.Active, true)]
    [InlineData("other", LayoutDuty.Left, false)]
    public async Task Node_erases_only_a_drive_that_has_left_its_newest_layout(string firstNode, LayoutDuty duty, bool isRefused)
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

        Exception? failure = await Record.ExceptionAsync(
            () => CheckAsync(scratch, listed.Id, Document(version: 2, [other, listed with { Duty = duty }])));

        Assert.Equal(isRefused ? typeof(FormationException) : null, failure?.GetType());
    }

    [Fact]
    public async Task Drive_that_no_layout_lists_is_not_erased()
    {
        using ScratchDrives scratch = new(1);
        DriveId listed = Format(scratch.Paths[0]);
        AgreedDocument foreign = Document(version: 9, [new(new DriveId(Guid.NewGuid()), "other")]);

        await Assert.ThrowsAsync<FormationException>(() => CheckAsync(scratch, listed));
        await Assert.ThrowsAsync<FormationException>(() => CheckAsync(scratch, listed, foreign));
    }

    private static Task<DriveId[]> CheckAsync(ScratchDrives scratch, DriveId listed, params AgreedDocument[] others) =>
        EraseCheck.RunAsync(scratch.Paths, [listed], () => Task.FromResult(others), TimeProvider.System);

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
        LayoutPath(path), AgreementCodec.Encode(AcceptorState.Empty with { Document = Document(version, drives) }));

    private static AgreedDocument Document(long version, LayoutDrive[] drives)
    {
        StoreLayout layout = new(version, drives, width: 1, standardParity: 0, reducedParity: 0, new ushort[StoreLayout.PartitionCount])
        {
            Progress = new() { HasBegun = true },
        };
        return new(default, version, LayoutCodec.Encode(layout));
    }
}
