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
    [InlineData("other", LayoutDuty.Active, false)]
    public async Task Sole_voter_erases_only_a_drive_that_has_left_its_newest_layout(string firstNode, LayoutDuty duty, bool isRefused)
    {
        using ScratchDrives scratch = new(3);
        LayoutDrive first = new(Format(scratch.Paths[0]), firstNode);
        LayoutDrive listed = new(Format(scratch.Paths[1]), "own");
        WriteLayout(scratch.Paths[0], version: 2, [first, listed with { Duty = duty }]);
        WriteLayout(scratch.Paths[1], version: 1, [first, listed]);

        Exception? failure = await Record.ExceptionAsync(() => EraseCheck.RunAsync(scratch.Paths, [listed.Id], TimeProvider.System));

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
            await Assert.ThrowsAsync<FormationException>(() => EraseCheck.RunAsync(scratch.Paths, [listed.Id], TimeProvider.System));
        Assert.Contains($"{scratch.Paths[1]} cannot be read", refusal.Message, StringComparison.Ordinal);

        // The option may still list a drive that an earlier start has erased, or one that is not responding.
        Assert.Empty(await EraseCheck.RunAsync(scratch.Paths, [new DriveId(Guid.NewGuid())], TimeProvider.System));

        WriteLayout(scratch.Paths[0], version: 1, [first, listed]);
        Assert.Equal(listed.Id, Assert.Single(await EraseCheck.RunAsync(scratch.Paths, [listed.Id], TimeProvider.System)));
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

    private static void WriteLayout(string path, long version, LayoutDrive[] drives)
    {
        StoreLayout layout = new(version, drives, width: 1, standardParity: 0, reducedParity: 0, new ushort[StoreLayout.PartitionCount])
        {
            Progress = new() { HasBegun = true },
        };
        AcceptorState state = AcceptorState.Empty with { Document = new(default, version, LayoutCodec.Encode(layout)) };
        File.WriteAllBytes(LayoutPath(path), AgreementCodec.Encode(state));
    }
}
