using Cairn.Drives.Format;
using Cairn.Drives.Mounting;
using Cairn.Drives.Os;
using Cairn.Primitives.Ids;
using Cairn.TestSupport.Drives;
using Xunit;

namespace Cairn.UnitTests.Drives;

public sealed class DriveEraserTests
{
    [Fact]
    public async Task Only_a_listed_drive_that_is_not_in_use_is_erased_and_only_once()
    {
        using ScratchDrives scratch = new(2);
        DriveId[] listed;
        await using (LocalDriveSet drives = await scratch.OpenAsync())
        {
            listed = [drives.Bays[0].Id];
            await Assert.ThrowsAsync<DriveIoException>(() => DriveEraser.TryEraseAsync(scratch.Paths[0], listed, TimeProvider.System));
        }

        Directory.CreateSymbolicLink(Path.Combine(scratch.Paths[0], "index", "link"), scratch.Paths[1]);
        await File.WriteAllTextAsync(Path.Combine(scratch.Paths[0], "format.json.new"), "{", TestContext.Current.CancellationToken);
        Assert.True(await DriveEraser.TryEraseAsync(scratch.Paths[0], listed, TimeProvider.System));
        Assert.False(await DriveEraser.TryEraseAsync(scratch.Paths[1], listed, TimeProvider.System));
        Assert.Equal([DriveFinding.Empty, DriveFinding.Formatted], scratch.Paths.Select(path => DriveProber.Probe(path).Finding));

        await (await scratch.OpenAsync()).DisposeAsync();
        Assert.False(await DriveEraser.TryEraseAsync(scratch.Paths[0], listed, TimeProvider.System));
        Assert.Equal(DriveFinding.Formatted, DriveProber.Probe(scratch.Paths[0]).Finding);
    }

    [Fact]
    public async Task Drive_whose_folder_holds_other_files_is_not_erased()
    {
        using ScratchDrives scratch = new(1);
        await (await scratch.OpenAsync()).DisposeAsync();
        string path = scratch.Paths[0];
        DriveId[] listed = [DriveProber.Probe(path).Format!.Drive];
        Directory.CreateDirectory(Path.Combine(path, "photos"));
        int entries = Directory.GetFileSystemEntries(path).Length;

        DriveIoException refusal =
            await Assert.ThrowsAsync<DriveIoException>(() => DriveEraser.TryEraseAsync(path, listed, TimeProvider.System));

        Assert.Contains("'photos'", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(entries, Directory.GetFileSystemEntries(path).Length);
    }
}
