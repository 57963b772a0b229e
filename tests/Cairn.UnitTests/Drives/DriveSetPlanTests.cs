using Cairn.Drives.Format;
using Cairn.Drives.Os;
using Cairn.Primitives.Ids;
using Cairn.TestSupport.Simulation;
using Xunit;

namespace Cairn.UnitTests.Drives;

// What a node decides about the folders it is started with where some are file systems of their own.
public sealed class DriveSetPlanTests
{
    private static readonly string[] Paths = ["/mnt/d1", "/mnt/d2", "/mnt/d3"];

    [Fact]
    public void Empty_folder_without_its_mount_is_left_out_and_not_taken_for_a_new_drive()
    {
        DriveSetPlan first = Decide([.. Paths.Select(path => new DriveProbe(path, DriveFinding.Empty) { IsMountPoint = true })]);
        DriveProbe[] probes = Formatted(first, areMountPoints: true);
        probes[1] = new DriveProbe(Paths[1], DriveFinding.Empty);
        DriveSetPlan plan = Decide(probes);
        Assert.Equal([DriveStep.Open, DriveStep.LeaveOut, DriveStep.Open], plan.Steps);
        Assert.Equal(first.Formats[1].Drive, plan.Formats[1].Drive);
        Assert.All(plan.Replaced, Assert.Null);

        probes[1] = probes[1] with { IsMountPoint = true };
        Assert.Equal([DriveStep.Open, DriveStep.FormatRecovering, DriveStep.Open], Decide(probes).Steps);
    }

    [Fact]
    public void Plain_folders_beside_each_other_need_no_mount()
    {
        DriveProbe[] probes = Formatted(
            Decide([.. Paths.Select(path => new DriveProbe(path, DriveFinding.Empty))]), areMountPoints: false);
        probes[1] = new DriveProbe(Paths[1], DriveFinding.Empty);
        Assert.Equal(DriveStep.FormatRecovering, Decide(probes).Steps[1]);
    }

    [Fact]
    public void New_drives_are_not_made_while_one_of_their_mounts_is_missing()
    {
        DriveProbe[] probes =
            [.. Paths.Select((path, i) => new DriveProbe(path, DriveFinding.Empty) { IsMountPoint = i != 2 })];
        DriveIoException refused = Assert.Throws<DriveIoException>(() => Decide(probes));
        Assert.Contains("/mnt/d3 cannot be used: no file system is mounted there", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Empty_folder_after_the_known_ones_is_a_drive_to_be_added_and_replaces_none()
    {
        DriveSetPlan first = Decide([.. Paths.Select(path => new DriveProbe(path, DriveFinding.Empty))]);
        DriveSetPlan plan = Decide([.. Formatted(first, areMountPoints: false), new DriveProbe("/mnt/d4", DriveFinding.Missing)]);
        Assert.Equal([DriveStep.Open, DriveStep.Open, DriveStep.Open, DriveStep.FormatRecovering], plan.Steps);
        Assert.Equal(first.Formats.Select(format => format.Drive), plan.Formats.Take(3).Select(format => format.Drive));
        Assert.All(plan.Replaced, Assert.Null);
        Assert.All(plan.Formats, format => Assert.Equal((4, 2), (format.Drives.Count, format.Epoch)));
        Assert.False(plan.IsNew);
    }

    [Fact]
    public void Start_that_ended_while_drives_were_added_is_completed()
    {
        DriveProbe[] probes = Formatted(
            Decide([.. Paths.Select(path => new DriveProbe(path, DriveFinding.Empty))]), areMountPoints: false);
        DriveProbe fifth = new("/mnt/d5", DriveFinding.Empty);
        DriveSetPlan grown = Decide([.. probes, new DriveProbe("/mnt/d4", DriveFinding.Empty), fifth]);

        // The first of the new ones is made; nobody else has heard of it.
        DriveSetPlan next = Decide(
            [.. probes, new DriveProbe("/mnt/d4", DriveFinding.Formatted, grown.Formats[3]), fifth]);
        Assert.Equal(grown.Formats[3].Drive, next.Formats[3].Drive);
        Assert.Equal([DriveStep.Open, DriveStep.Open, DriveStep.Open, DriveStep.Open, DriveStep.FormatRecovering], next.Steps);
        Assert.All(next.Formats, format => Assert.Equal((5, 3), (format.Drives.Count, format.Epoch)));
    }

    [Theory]
    [InlineData(DriveFinding.Empty, false, "no file system is mounted there")]
    [InlineData(DriveFinding.Missing, false, "it does not exist")]
    [InlineData(DriveFinding.Formatted, true, "belongs to another")]
    public void What_cannot_be_added_is_refused(DriveFinding finding, bool isMountPoint, string why)
    {
        DriveSetPlan first = Decide([.. Paths.Select(path => new DriveProbe(path, DriveFinding.Empty) { IsMountPoint = true })]);
        DriveFormat? stranger = finding == DriveFinding.Formatted ? Decide([new DriveProbe("/x", DriveFinding.Empty)]).Formats[0] : null;
        DriveProbe added = new("/mnt/d4", finding, stranger) { IsMountPoint = isMountPoint };
        DriveIoException refused = Assert.Throws<DriveIoException>(() => Decide([.. Formatted(first, areMountPoints: true), added]));
        Assert.Contains("/mnt/d4 cannot be added: ", refused.Message, StringComparison.Ordinal);
        Assert.Contains(why, refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Any_number_of_drives_can_be_added_at_once()
    {
        DriveSetPlan first = Decide([.. Paths.Select(path => new DriveProbe(path, DriveFinding.Empty))]);
        DriveProbe[] added = [.. Enumerable.Range(4, 13).Select(i => new DriveProbe($"/mnt/d{i}", DriveFinding.Empty))];
        DriveSetPlan grown = Decide([.. Formatted(first, areMountPoints: false), .. added]);
        Assert.Equal(first.Formats.Select(format => format.Drive), grown.Formats.Take(3).Select(format => format.Drive));
        Assert.Equal(Enumerable.Repeat(DriveStep.FormatRecovering, 13), grown.Steps.Skip(3));
    }

    [Fact]
    public void Mount_points_are_told_from_folders()
    {
        Assert.True(MountPoints.Contains("/proc"));
        Assert.True(MountPoints.Contains("/proc/"));
        Assert.False(MountPoints.Contains(AppContext.BaseDirectory));
    }

    // The table of mounts has the real path, and a user may have another one.
    [Fact]
    public void Mount_points_are_found_through_links_above_them()
    {
        string link = Directory.CreateTempSubdirectory("cairn-link-").FullName;
        Directory.Delete(link);
        Directory.CreateSymbolicLink(link, "/");
        try
        {
            Assert.True(MountPoints.Contains(link + "/proc"));
            Assert.Equal("/proc", MountPoints.Over(link + "/proc/1/not-there"));
        }
        finally
        {
            File.Delete(link);
        }
    }

    [Fact]
    public void Node_that_had_a_store_does_not_begin_another_one_on_folders_that_look_empty()
    {
        DriveSetPlan first = Decide([.. Paths.Select(path => new DriveProbe(path, DriveFinding.Empty))]);
        RememberedDrives remembered = Remember(first, path => path);
        DriveProbe[] empty = [.. Paths.Select(path => new DriveProbe(path, DriveFinding.Missing))];
        DriveIoException refused = Assert.Throws<DriveIoException>(() => Decide(empty, remembered));
        Assert.Contains("/mnt/d1: nothing is mounted at /mnt/d1", refused.Message, StringComparison.Ordinal);
        Assert.EndsWith($"--forget-store {first.Formats[0].Deployment}", refused.Message, StringComparison.Ordinal);

        Assert.True(Decide(empty, remembered with { Forgotten = first.Formats[0].Deployment }).IsNew);
        Assert.Throws<DriveIoException>(() => Decide(empty, remembered with { Forgotten = new DeploymentId(Guid.Empty) }));
        Assert.Throws<DriveIoException>(() => Decide(empty, RememberedDrives.None with { Problem = "it is damaged" }));

        // Other disks, all of them empty.
        DriveProbe[] others =
            [.. Paths.Select(path => new DriveProbe(path, DriveFinding.Empty) { IsMountPoint = true, MountPoint = path })];
        Assert.Throws<DriveIoException>(() => Decide(others, remembered));

        // Other nodes have what was on them; a file system that is missing is waited for all the same.
        Assert.True(Decide(others, remembered with { HasOtherNodes = true }).IsNew);
        others[1] = others[1] with { MountPoint = null };
        Assert.Throws<DriveIoException>(() => Decide(others, remembered with { HasOtherNodes = true }));
    }

    [Fact]
    public void Empty_disk_beside_others_takes_a_place_and_a_folder_without_its_mount_does_not()
    {
        DriveSetPlan first = Decide([.. Paths.Select(path => new DriveProbe(path, DriveFinding.Empty))]);
        RememberedDrives remembered = Remember(first, path => "/disk" + path);
        DriveProbe[] probes = Formatted(first, areMountPoints: false);
        probes[1] = new DriveProbe(Paths[1], DriveFinding.Empty);
        Assert.Equal(DriveStep.LeaveOut, Decide(probes, remembered).Steps[1]);
        probes[1] = probes[1] with { MountPoint = "/disk" + Paths[1] };
        Assert.Equal(DriveStep.FormatRecovering, Decide(probes, remembered).Steps[1]);
    }

    private static RememberedDrives Remember(DriveSetPlan plan, Func<string, string> mountPointOf) => new(
        Paths.Zip(plan.Formats).ToDictionary(
            drive => drive.First,
            drive => new RememberedDrive(drive.Second.Deployment, drive.Second.Drive, mountPointOf(drive.First))));

    private static DriveProbe[] Formatted(DriveSetPlan plan, bool areMountPoints) =>
    [
        .. Paths.Select((path, i) =>
            new DriveProbe(path, DriveFinding.Formatted, plan.Formats[i]) { IsMountPoint = areMountPoints }),
    ];

    private static DriveSetPlan Decide(DriveProbe[] probes, RememberedDrives? remembered = null) =>
        DriveSetPlan.Decide(probes, remembered ?? RememberedDrives.None, new World(1).Root.Entropy);
}
