using Cairn.Drives.Mounting;
using Cairn.Objects.Layout;
using Cairn.Objects.Rebalance;
using Cairn.TestSupport.Drives;
using Xunit;

namespace Cairn.UnitTests.Objects.Rebalance;

public sealed class MoveProgressTests
{
    [Fact]
    public async Task Stored_counts_apply_only_to_their_move()
    {
        CancellationToken cancellation = TestContext.Current.CancellationToken;
        using ScratchDrives scratch = new(1);
        await using LocalDriveSet drives = await scratch.OpenAsync();
        MoveCounts counts = new(128, 5, 1L << 40, TimeSpan.FromHours(3));
        await new MoveNote(drives.Bays).WriteAsync(7, counts, cancellation);

        MoveNote note = new(drives.Bays);
        Assert.Equal(counts, await note.ReadAsync(7, cancellation));
        Assert.Equal(default, await note.ReadAsync(8, cancellation));
        await drives.Bays[0].Drive!.WriteDocumentAsync("move", "7 1 x 1 1"u8.ToArray(), cancellation);
        Assert.Equal(default, await note.ReadAsync(7, cancellation));
    }
}
