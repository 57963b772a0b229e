using Cairn.Client.Admin;

namespace Cairn.Admin.Doctor;

/// <summary>Says what is wrong with the file systems that hold a node's drives.</summary>
internal static class MountRules
{
    private const string Move = "Give each drive its own local device with XFS or ext4.";

    public static IEnumerable<Advice> FindInMounts(MachineReport machine) =>
        from device in machine.Mounts.GroupBy(mount => mount.Device)
        from finding in Judge([.. device])
        select new Advice(finding.Code, NameOf(machine, device), finding.Message, finding.Urgency);

    /// <summary>Reports a shared disk, unless the finding about a shared file system covers all its drives.</summary>
    public static IEnumerable<Advice> FindSharedDisk(VerdictReport verdict, IEnumerable<MachineReport> machines)
    {
        if (verdict.DrivesOnOneDevice is { } count
            && machines.SelectMany(machine => machine.Mounts.CountBy(one => one.Device)).All(one => one.Value < count))
        {
            yield return new Advice(
                "diskShared",
                "Drives",
                $"{count} drives share one disk, so they fail together. Compare their paths with lsblk. {Move}",
                Diagnosis.Warn);
        }
    }

    public static IEnumerable<Advice> FindInFileSystems(MachineReport machine) =>
    [
        .. from kind in machine.Mounts.GroupBy(mount => mount.FileSystem)
           let finding = Judge(kind.Key)
           where finding is not null
           select new Advice("fileSystem", NameOf(machine, kind), $"{finding.Value.Message} {Move}", finding.Value.Urgency),
        .. machine.UnknownMounts.Select(path => new Advice(
            "mountUnknown",
            $"{machine.Node} {path}",
            "The directory is missing or its device is not responding. Check it with findmnt and dmesg.",
            Diagnosis.Warn)),
    ];

    private static IEnumerable<(string Code, string Message, string Urgency)> Judge(DriveMount[] sameDevice)
    {
        string[] flags = [.. sameDevice.SelectMany(mount => mount.Flags)];
        if (sameDevice.Length > 1)
        {
            yield return (
                "mountShared",
                $"These {sameDevice.Length} drives share one file system, "
                    + $"so they fail together and share its free space. {Move}",
                Diagnosis.Warn);
        }
        else if (sameDevice[0].MountPoint == "/")
        {
            yield return (
                "mountRoot", "The drive is on the root file system and can fill it. Mount a separate device for it.", Diagnosis.Warn);
        }

        if (flags.Contains("ro"))
        {
            yield return (
                "mountReadOnly", "The file system is read-only. Look for errors with dmesg, repair it, and mount it again.", Diagnosis.Bad);
        }

        if (flags.FirstOrDefault(flag => flag is "nobarrier" or "volatile") is { } unsafeFlag)
        {
            yield return (
                "mountUnsafe",
                $"With the mount option {unsafeFlag}, a power failure loses acknowledged writes. Remove the option.",
                Diagnosis.Bad);
        }
    }

    private static (string Message, string Urgency)? Judge(string fileSystem) => fileSystem switch
    {
        "xfs" or "ext4" => null,
        "tmpfs" or "ramfs" => ($"{fileSystem} is in memory: the data is lost when the machine restarts.", Diagnosis.Bad),
        "overlay" => ("The drive is on a container's overlay file system: the data is deleted with the container.", Diagnosis.Bad),
        "nfs" or "nfs4" or "cifs" or "smb3" or "9p" or "ceph" =>
            ($"{fileSystem} is a network file system: drives on the same file server fail together, and syncs are slow.", Diagnosis.Warn),
        _ => ($"Cairn is not tested on {fileSystem}.", Diagnosis.Warn),
    };

    private static string NameOf(MachineReport machine, IEnumerable<DriveMount> mounts) =>
        $"{machine.Node} {string.Join(", ", mounts.Select(mount => mount.Path))}";
}
