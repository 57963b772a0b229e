using Cairn.Drives.Format;
using Cairn.Drives.Mounting;
using Cairn.TestSupport.Drives;
using Xunit;

namespace Cairn.UnitTests.Drives;

public sealed class BucketFoldersTests
{
    [Theory]
    [InlineData("photos/ logs/2024/may/", "logs photos")]
    [InlineData(".gitignore photos/.gitkeep lost+found/", "photos")]
    [InlineData("documents/scans/ index/ photos/", "documents index photos")]
    [InlineData(".bucket.documents/ documents/ photos/", "documents photos")]
    public async Task Empty_folders_are_recorded_however_often_the_start_is_repeated(string entries, string buckets)
    {
        using ScratchDrives scratch = new(1);
        string drive = Fill(scratch.Paths[0], entries);
        Assert.Equal(DriveFinding.Unusable, DriveProber.Probe(drive).Finding);
        Assert.Null(FolderOwnership.FindOwner(drive));

        Assert.Equal(buckets.Split(' '), BucketFolders.Record(drive).Order());
        Assert.Equal(buckets.Split(' '), BucketFolders.Record(Fill(drive, entries)).Order());
        await (await scratch.OpenAsync()).DisposeAsync();
        Assert.Equal(buckets.Split(' '), BucketFolders.Record(drive).Order());
        Assert.Equal(buckets.Split(' '), BucketFolders.Record(Fill(drive, entries)).Order());

        DriveFormat format = DriveProber.Probe(drive).Format!;
        Assert.True(await DriveEraser.TryEraseAsync(drive, [format.Drive], TimeProvider.System));
        Assert.Equal(DriveFinding.Empty, DriveProber.Probe(drive).Finding);
    }

    [Theory]
    [InlineData("empty/ photos/2024/cat.jpg")]
    [InlineData("empty/ .hidden")]
    [InlineData("empty/ .minio.sys/")]
    [InlineData("empty/ .gitkeep/file")]
    [InlineData("empty/ .bucket.photos/file")]
    [InlineData("empty/ link@")]
    [InlineData("photos/link@")]
    [InlineData("index/ shards/ documents/")]
    [InlineData(".bucket.documents/ documents/layout")]
    public void A_folder_with_other_content_is_neither_changed_nor_usable(string entries)
    {
        using ScratchDrives scratch = new(1);
        string drive = Fill(scratch.Paths[0], entries);
        string[] before = Directory.GetFileSystemEntries(drive);

        Assert.Empty(BucketFolders.Record(drive));
        Assert.Empty(BucketFolders.ListAdded(drive));

        Assert.Equal(before, Directory.GetFileSystemEntries(drive));
        Assert.NotNull(FolderOwnership.FindOwner(drive));
        Assert.Equal(DriveFinding.Unusable, DriveProber.Probe(drive).Finding);
    }

    [Fact]
    public async Task A_formatted_drive_reports_added_folders_but_not_its_own()
    {
        using ScratchDrives scratch = new(1);
        await (await scratch.OpenAsync()).DisposeAsync();
        string drive = Fill(scratch.Paths[0], "later/ documents/ retained/ copied/file");

        Assert.Equal(["later"], BucketFolders.ListAdded(drive));
        Assert.Equal(["later"], BucketFolders.Record(drive));
        Assert.Empty(BucketFolders.ListAdded(drive));
        Directory.Delete(Path.Join(drive, "later"));
        Assert.Empty(BucketFolders.Record(drive));
    }

    [Fact]
    public void A_placeholder_prevents_formatting_until_it_is_recorded()
    {
        using ScratchDrives scratch = new(1);
        string drive = Fill(scratch.Paths[0], ".keep");

        Assert.Equal(DriveFinding.Unusable, DriveProber.Probe(drive).Finding);
        Assert.Empty(BucketFolders.Record(drive));
        Assert.Equal(DriveFinding.Empty, DriveProber.Probe(drive).Finding);
    }

    // As in the output of ls -F, a folder ends in a slash and a link in an at sign.
    private static string Fill(string drive, string entries)
    {
        foreach (string path in entries.Split(' ').Select(entry => Path.Join(drive, entry)))
        {
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            if (path.EndsWith('@'))
            {
                Directory.CreateSymbolicLink(path[..^1], Directory.CreateDirectory(drive + "-target").FullName);
            }
            else if (!path.EndsWith('/'))
            {
                File.WriteAllText(path, "");
            }
        }

        return drive;
    }
}
