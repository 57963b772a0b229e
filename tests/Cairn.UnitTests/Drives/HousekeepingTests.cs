using Cairn.Drives.Format;
using Cairn.Drives.Mounting;
using Cairn.Server.Conversion;
using Cairn.TestSupport.Drives;
using Xunit;

namespace Cairn.UnitTests.Drives;

public sealed class HousekeepingTests
{
    private static readonly string[] Files =
    [
        ".snapshot/hourly.0/format.json", ".zfs/snapshot/daily/notes", "#recycle/report.txt", "@eaDir/SYNO@.fileindexdb/segments",
        "System Volume Information/WPSettings.dat", "$RECYCLE.BIN/S-1-5/file", "lost+found/#12", ".Trash-1000/files/old",
        ".DS_Store", "._format.json", "Thumbs.db", "desktop.ini", ".nfs000000000001a2b300000001",
    ];

    [Fact]
    public async Task A_drive_is_formatted_erased_and_formatted_again_and_all_housekeeping_stays()
    {
        using ScratchDrives scratch = new(1);
        string drive = Directory.CreateDirectory(scratch.Paths[0]).FullName;
        Scatter(drive);
        Assert.Null(FolderOwnership.FindOwner(drive));
        await (await scratch.OpenAsync()).DisposeAsync();
        Directory.CreateDirectory(Path.Join(drive, "shards/07"));
        string[] left = Scatter(drive);

        Assert.True(await DriveEraser.TryEraseAsync(drive, [DriveProber.Probe(drive).Format!.Drive], TimeProvider.System));

        Assert.Equal(left.Append(Path.Join(drive, "lock")).Order(), Directory.GetFiles(drive, "*", SearchOption.AllDirectories).Order());
        Assert.Equal(DriveFinding.Empty, DriveProber.Probe(drive).Finding);
        await (await scratch.OpenAsync()).DisposeAsync();
        Assert.All(left, path => Assert.True(File.Exists(path), path));
    }

    [Fact]
    public void Housekeeping_is_no_bucket_and_does_not_keep_a_folder_from_becoming_one()
    {
        using ScratchDrives scratch = new(1);
        string drive = scratch.Paths[0];
        Directory.CreateDirectory(Path.Join(drive, "photos"));
        Scatter(drive);
        Directory.CreateDirectory(Path.Join(drive, "@Recycle"));

        Assert.Equal(["photos"], BucketFolders.Record(drive));
        Scatter(drive);

        Assert.Equal(DriveFinding.Empty, DriveProber.Probe(drive).Finding);
    }

    [Fact]
    public void A_refusal_names_the_entry_that_caused_it()
    {
        using ScratchDrives scratch = new(1);
        string drive = Directory.CreateDirectory(scratch.Paths[0]).FullName;
        Scatter(drive);
        File.WriteAllText(Path.Join(drive, ".thesis"), "");

        Assert.Contains("it holds '.thesis', which", DriveProber.Probe(drive).Problem, StringComparison.Ordinal);
    }

    [Fact]
    public void Housekeeping_is_no_change_of_a_converted_bucket_but_an_object_with_such_a_name_is()
    {
        using ScratchDrives scratch = new(1);
        string bucket = Directory.CreateDirectory(Path.Join(scratch.Root, "photos")).FullName;
        string fingerprint = MinioFiles.ReadFingerprints(scratch.Root, ["photos"], CancellationToken.None)["photos"];

        Scatter(bucket);
        Assert.True(MinioFiles.HasFingerprint(bucket, fingerprint, CancellationToken.None));

        File.WriteAllText(Path.Join(bucket, "#recycle/xl.meta"), "");
        Assert.False(MinioFiles.HasFingerprint(bucket, fingerprint, CancellationToken.None));
    }

    /// <summary>Puts housekeeping into a folder and all folders below it, and returns the paths of the files.</summary>
    internal static string[] Scatter(string folder)
    {
        string[] below = [.. Directory.GetDirectories(folder)
            .Where(child => !Files.Any(file => file.StartsWith(Path.GetFileName(child) + "/", StringComparison.Ordinal)))
            .SelectMany(Scatter)];
        string[] paths = [.. Files.Select(file => Path.Join(folder, file))];
        foreach (string path in paths)
        {
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            File.WriteAllText(path, "other software");
        }

        return [.. below, .. paths];
    }
}
