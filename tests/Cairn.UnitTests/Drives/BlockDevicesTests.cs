using Cairn.Cluster.RemoteDrives.Messages;
using Cairn.Cluster.Transport;
using Cairn.Drives;
using Cairn.Drives.Os;
using Cairn.Objects.Layout;
using Cairn.Primitives.Codecs;
using Xunit;

namespace Cairn.UnitTests.Drives;

/// <remarks>Method: a directory imitates sysfs. The logical volume dm-0 spans two disks, and dm-1 is on it.</remarks>
public sealed class BlockDevicesTests : IDisposable
{
    private readonly string _sys = Directory.CreateTempSubdirectory("cairn-sys").FullName;

    public BlockDevicesTests()
    {
        Link("dev/block/8:1", "sda/sda1");
        Link("dev/block/8:16", "sdb");
        Link("dev/block/8:32", "sdc");
        Link("dev/block/253:1", "dm-1");
        Link("devices/dm-1/slaves/dm-0", "dm-0");
        Link("devices/dm-0/slaves/sda2", "sda/sda2");
        Link("devices/dm-0/slaves/sdb", "sdb");
        Link("fs/btrfs/one/devices/sdy", "sdy");
        Link("fs/btrfs/one/devices/sdz", "sdz");
        File.WriteAllText($"{_sys}/devices/sda/sda1/partition", "1");
        File.WriteAllText($"{_sys}/devices/sda/sda2/partition", "2");
    }

    public void Dispose() => Directory.Delete(_sys, recursive: true);

    [Theory]
    [InlineData("8:1", "ext4", "", "m/sda")]
    [InlineData("8:16", "xfs", "", "m/sdb")]
    [InlineData("253:1", "xfs", "", "m/sda m/sdb")]
    [InlineData("0:40", "btrfs", "/dev/sdz", "m/sdy m/sdz")]
    [InlineData("0:41", "zfs", "tank/cairn/one", "m/zfs:tank")]
    [InlineData("0:42", "nfs", "server:/export", "m/0:42")]
    public void Disks_below_a_file_system_are_found(string device, string type, string source, string disks) =>
        Assert.Equal(disks.Split(' '), Locate(device, type, source).Disks);

    [Fact]
    public void Volume_on_two_disks_joins_their_drives()
    {
        int[] groups =
            DriveLocation.NumberByDisk([Locate("8:1"), Locate("8:16"), Locate("8:32"), Locate("253:1"), null, null]);
        Assert.Equal([0, 0, 2, 0, 4, 5], groups.Select(group => Array.IndexOf(groups, group)));
    }

    [Fact]
    public void Shared_space_counts_once()
    {
        Assert.Equal(new DriveSpace(10, 7), Sum(Locate("8:1"), Locate("8:1")));
        Assert.Equal(new DriveSpace(20, 14), Sum(Locate("8:1"), Locate("253:1")));
        Assert.Equal(new DriveSpace(20, 14), Sum(Locate("8:1"), Locate("8:1", machine: "other")));
        Assert.Equal(new DriveSpace(13, 7), Sum(Locate("0:1", "zfs", "tank/a"), Locate("0:2", "zfs", "tank/b")));
        Assert.Equal(new DriveSpace(20, 14), Sum(null, null));

        static DriveSpace Sum(params DriveLocation?[] drives) =>
            DriveSpace.Sum(drives.Select(location => new DriveSpace(10, 7) { Location = location }));
    }

    [Fact]
    public void Location_reaches_another_node()
    {
        using Frame frame = Frame.Rent(FrameKind.Response);
        DriveReplyCodec.WriteLocatedUsage(frame, new DriveUsage(10, 7) { Location = Locate("253:1") });
        ByteReader reader = MessageFormat.Reader(frame.Payload);
        Assert.Equivalent(Locate("253:1"), DriveReplyCodec.ReadUsage(ref reader).Location, strict: true);
    }

    private DriveLocation Locate(string device, string type = "xfs", string source = "", string machine = "m") =>
        new BlockDevices(_sys, machine).Locate("/data", new Mount("/data", device, type, []) { Source = source });

    private void Link(string path, string device)
    {
        string target = Directory.CreateDirectory($"{_sys}/devices/{device}").FullName;
        Directory.CreateDirectory(Path.GetDirectoryName($"{_sys}/{path}")!);
        Directory.CreateSymbolicLink($"{_sys}/{path}", target);
    }
}
