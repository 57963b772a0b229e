using Cairn.Drives;
using Cairn.Drives.Bays;
using Cairn.Drives.Format;
using Cairn.Drives.Index.RocksDb;
using Cairn.Drives.Mounting;
using Cairn.Drives.Os;
using Cairn.Primitives.Ids;
using Cairn.TestSupport.Drives;
using Xunit;

namespace Cairn.UnitTests.Drives;

public sealed class DrivePathTests
{
    private static readonly DriveId Id = new(new Guid("11111111-2222-3333-4444-555555555555"));
    private static readonly DriveFormat Format = new() { Deployment = new(Id.Value), Drive = Id, Drives = [Id], Epoch = 1 };

    [Theory]
    [InlineData("does not exist")]
    [InlineData("neither empty")]
    [InlineData("nothing is mounted")]
    [InlineData("other drives are mount points")]
    public async Task Folder_that_is_no_empty_replacement_stays_unchanged(string reason)
    {
        using ScratchDrives scratch = new(1);
        string folder = scratch.Paths[0];
        if (reason != "does not exist")
        {
            Directory.CreateDirectory(reason == "neither empty" ? Path.Combine(folder, "photos") : folder);
        }

        Dictionary<string, RememberedDrive> mounted = new() { [folder] = new(Format.Deployment, Id, MountPoint: folder) };
        RememberedDrives remembered = reason == "nothing is mounted" ? new(mounted) : RememberedDrives.None;
        DriveProbe other = new("other", DriveFinding.Formatted) { IsMountPoint = reason == "other drives are mount points" };
        using RocksDbEnvironment environment = new(scratch.Options.Index);
        DrivePath path = new(folder, Format, [other], environment, scratch.Options with { Remembered = remembered });
        string[] before = Directory.GetFileSystemEntries(scratch.Root, "*", SearchOption.AllDirectories);

        DriveIoException refusal = await Assert.ThrowsAsync<DriveIoException>(() => path.FormatEmptyAsync().AsTask());

        Assert.Contains(reason, refusal.Message, StringComparison.Ordinal);
        Assert.Equal(before, Directory.GetFileSystemEntries(scratch.Root, "*", SearchOption.AllDirectories));
    }

    [Fact]
    public async Task Empty_folder_becomes_a_recovering_drive_once_and_the_old_log_is_kept()
    {
        using ScratchDrives scratch = new(1);
        scratch.WalDirectory = Path.Combine(scratch.Root, "wal");
        Directory.CreateDirectory(Path.Combine(scratch.WalDirectory, Id.ToString()));
        string folder = Directory.CreateDirectory(scratch.Paths[0]).FullName;
        using RocksDbEnvironment environment = new(scratch.Options.Index);
        DrivePath path = new(folder, Format, [], environment, scratch.Options);
        Assert.True((await Assert.ThrowsAsync<DriveIoException>(() => path.MountAsync(_ => { }).AsTask())).IsEmptyFolder);

        await path.FormatEmptyAsync();

        await Assert.ThrowsAsync<DriveIoException>(() => path.FormatEmptyAsync().AsTask());
        await Assert.ThrowsAsync<DriveIoException>(
            () => OsDriveMount.FormatAsync(folder, Format, isRecovering: false, environment, scratch.Options).AsTask());
        MountedDrive drive = await path.MountAsync(_ => { });
        Assert.Equal(DriveState.Recovering, drive.Drive.State);
        await drive.ReleaseAsync();
        Assert.Single(Directory.GetDirectories(scratch.WalDirectory, "*.replaced-*"));
    }
}
