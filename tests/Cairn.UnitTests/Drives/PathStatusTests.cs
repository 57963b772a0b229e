using Cairn.Drives.Format;
using Cairn.Drives.Mounting;
using Cairn.Drives.Os;
using Cairn.Primitives.Ids;
using Xunit;

namespace Cairn.UnitTests.Drives;

/// <summary>What the system says of paths, and what is made of it for users.</summary>
public sealed class PathStatusTests : IDisposable
{
    private readonly string _root = Directory.CreateTempSubdirectory("cairn-paths-").FullName;

    [Fact]
    public void Only_what_does_not_exist_is_not_there()
    {
        string file = At("file");
        File.WriteAllText(file, "");
        File.CreateSymbolicLink(At("dangling"), At("nothing"));
        File.CreateSymbolicLink(At("loop"), At("loop"));
        Assert.True(PathStatus.IsFile(file));
        Assert.True(PathStatus.IsFolder(_root));
        Assert.Null(PathStatus.Find(At("nothing")));
        Assert.Null(PathStatus.Find(file + "/below"));
        Assert.Null(PathStatus.Find(At("dangling")));
        Assert.True(PathStatus.IsEntry(At("dangling")));
        Assert.Throws<DriveIoException>(() => PathStatus.Find(At("loop")));
        Assert.Throws<DriveIoException>(() => PathStatus.Find(At("loop/below")));
    }

    [Fact]
    public void Link_to_what_is_not_there_is_no_place_for_a_new_drive()
    {
        File.CreateSymbolicLink(At("drive"), At("not-mounted/drive"));
        DriveProbe probe = DriveProber.Probe(At("drive"));
        Assert.Equal(DriveFinding.Unusable, probe.Finding);
        Assert.Contains("a symbolic link", probe.Problem, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(".minio.sys", "MinIO")]
    [InlineData(".rustfs.sys", "RustFS")]
    public void Drive_of_another_store_is_named_as_such(string folder, string product)
    {
        Directory.CreateDirectory(At(folder));
        DriveProbe probe = DriveProber.Probe(_root);
        Assert.Equal(DriveFinding.Unusable, probe.Finding);
        Assert.Contains($"a {product} drive", probe.Problem, StringComparison.Ordinal);
        Assert.Contains("migrate.md", probe.Problem, StringComparison.Ordinal);
    }

    [Fact]
    public void Folders_on_one_device_are_said_to_fail_together()
    {
        string[] folders = [At("1"), At("2")];
        Array.ForEach(folders, folder => Directory.CreateDirectory(folder));
        Assert.Contains("all drives are on one device", SharedDevices.Describe(folders), StringComparison.Ordinal);
        Assert.Contains(
            $"{folders[0]}, {folders[1]} are on one device", SharedDevices.Describe([.. folders, "/proc"]), StringComparison.Ordinal);
        Assert.Null(SharedDevices.Describe([folders[0], "/proc"]));
    }

    // Otherwise a node whose first drive is not mounted would form a new store on it and on the added drives.
    [Fact]
    public void Remembered_drives_are_found_after_an_added_drive_has_changed_the_common_folder()
    {
        string[] paths = [At("srv/data"), At("mnt/drive2"), At("mnt/drive3")];
        RememberedDrive drive = new(new DeploymentId(Guid.NewGuid()), new DriveId(Guid.NewGuid()), paths[0]);
        Assert.Empty(RememberedDriveFile.ReadAbove(paths).ByPath);
        new RememberedDriveFile(RememberedDriveFile.FolderAbove(paths[..1]))
            .Put(drive.Deployment, paths[..1], new Dictionary<string, RememberedDrive> { [paths[0]] = drive });
        Assert.Equal(drive, RememberedDriveFile.ReadAbove(paths).ByPath[paths[0]]);
    }

    [Fact]
    public void Remembered_drives_are_read_back_and_those_of_other_nodes_stay()
    {
        RememberedDriveFile file = new(At("state"));
        Assert.Empty(file.Read().ByPath);
        (DeploymentId one, DeploymentId two) = (new(Guid.NewGuid()), new(Guid.NewGuid()));
        RememberedDrive drive = new(one, new DriveId(Guid.NewGuid()), "/mnt/1");
        RememberedDrive other = new(two, new DriveId(Guid.NewGuid()), null);
        file.Put(one, ["/mnt/1", "/mnt/2"], new Dictionary<string, RememberedDrive> { ["/mnt/1"] = drive, ["/mnt/2"] = drive });
        file.Put(two, ["/srv/1"], new Dictionary<string, RememberedDrive> { ["/srv/1"] = other });

        // The first is away now, and the second was left out.
        file.Put(one, ["/mnt/1"], new Dictionary<string, RememberedDrive>());
        Assert.Equal(
            new Dictionary<string, RememberedDrive> { ["/mnt/1"] = drive, ["/srv/1"] = other },
            new RememberedDriveFile(At("state")).Read().ByPath);

        File.WriteAllText(file.FilePath, "{ \"/mnt/1\": ");
        File.Delete(file.FilePath + ".new");
        Assert.Contains(file.FilePath, file.Read().Problem, StringComparison.Ordinal);
        file.Put(one, ["/mnt/1"], new Dictionary<string, RememberedDrive> { ["/mnt/1"] = drive });
        Assert.Equal(drive, file.Read().ByPath["/mnt/1"]);
    }

    [Theory]
    [InlineData("/data", "/data/d1", "/data/d2")]
    [InlineData("/mnt", "/mnt/disk1/cairn", "/mnt/disk10/cairn")]
    [InlineData("/", "/d1", "/d2")]
    [InlineData("/", "/a/d1", "/b/d1")]
    public void Drives_are_remembered_in_the_folder_that_holds_them_all(string folder, params string[] drives) =>
        Assert.Equal(folder, RememberedDriveFile.FolderAbove(drives));

    public void Dispose() => Directory.Delete(_root, recursive: true);

    private string At(string name) => Path.Combine(_root, name);
}
