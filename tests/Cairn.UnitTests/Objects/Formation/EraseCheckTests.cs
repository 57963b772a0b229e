using Cairn.Cluster.Agreement;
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
        LayoutDrive first = new(new DriveId(Guid.NewGuid()), firstNode);
        LayoutDrive listed = new(new DriveId(Guid.NewGuid()), "own");
        WriteLayout(scratch.Paths[0], version: 2, [first, listed with { Duty = duty }]);
        WriteLayout(scratch.Paths[1], version: 1, [first, listed]);

        Exception? failure = await Record.ExceptionAsync(() => EraseCheck.RunAsync(scratch.Paths, [listed.Id], TimeProvider.System));

        Assert.Equal(isRefused ? typeof(FormationException) : null, failure?.GetType());
    }

    private static void WriteLayout(string path, long version, LayoutDrive[] drives)
    {
        StoreLayout layout = new(version, drives, width: 1, standardParity: 0, reducedParity: 0, new ushort[StoreLayout.PartitionCount])
        {
            Progress = new() { HasBegun = true },
        };
        AcceptorState state = AcceptorState.Empty with { Document = new(default, version, LayoutCodec.Encode(layout)) };
        string folder = Directory.CreateDirectory(Path.Combine(path, "documents")).FullName;
        File.WriteAllBytes(Path.Combine(folder, DriveAcceptorStore.Document), AgreementCodec.Encode(state));
    }
}
