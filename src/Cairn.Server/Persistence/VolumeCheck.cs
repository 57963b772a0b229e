using System.Text.RegularExpressions;
using Cairn.Drives.Os;
using Cairn.Primitives.Scheduling;
using Cairn.Server.Options;
using Cairn.Telemetry.Audit;
using Microsoft.Extensions.Logging;

namespace Cairn.Server.Persistence;

/// <summary>Warns about files that would be lost with the container, and about volumes that nothing uses.</summary>
/// <remarks>It never refuses a start, because a container that is meant to be thrown away looks the same.</remarks>
internal sealed partial class VolumeCheck(ContainerMounts mounts, ILogger logger)
{
    /// <summary>A mount that hangs must not keep the node from becoming ready.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    public async Task CheckAsync(ServerModel model, IReadOnlyList<string> drives) =>
        await Task.Run(() => Check(model, drives)).EndsWithinAsync(Timeout, TimeProvider.System);

    /// <summary>Checks a storage node. The drives are those of this node.</summary>
    public void Check(ServerModel model, IReadOnlyList<string> drives)
    {
        foreach (string drive in drives)
        {
            Check(drive, "The drive", "All objects on it are lost too.");
        }

        string? backups = model.Backup.Target is { Server: null } target ? target.Location : null;
        Check(backups, "The backup folder", "All backups are lost too.");
        Check(model.Audit);
        if (drives.Any(mounts.IsPersistent))
        {
            Check(model.WalDirectory, "The folder of the write-ahead logs", "The latest writes are lost too.");

            // A secrets agent puts the file into a temporary volume for each container.
            bool isProvided = model.IsMasterKeyFileGiven && mounts.Find(model.MasterKeyFile) is not null;
            if (model.MasterKey is null && !isProvided && File.Exists(model.MasterKeyFile))
            {
                Check(model.MasterKeyFile, "The master key file", "Encrypted objects are unreadable without it.");
            }
        }

        string?[] used =
        [
            .. drives, backups, model.Backup.RestoreFrom?.Location, model.WalDirectory, model.CredentialsFile,
            model.MasterKeyFile, model.Audit?.File, model.Audit?.Webhook?.QueueFolder, model.RootPasswordFile,
            .. model.Settings.Select(setting => setting.Value),
        ];
        CheckUnused([.. used.OfType<string>().Where(path => path is ['/', _, ..])], drives);
    }

    /// <summary>Checks the audit log, which is all that a table node keeps outside its store.</summary>
    public void Check(AuditOptions? audit)
    {
        if (audit?.File is { } file && !ContainerMounts.IsWithin(file, "/dev") && !ContainerMounts.IsWithin(file, "/proc"))
        {
            Check(file, "The audit log", "Its records are lost too.");
        }

        Check(audit?.Webhook?.QueueFolder, "The audit queue", "Records that were not sent yet are lost too.");
    }

    private void Check(string? path, string subject, string consequence)
    {
        string? place = path is null ? null : mounts.GetKind(path) switch
        {
            StorageKind.Layer => "the container's own file system, which is lost when the container is replaced",
            StorageKind.AnonymousVolume => "an anonymous volume, which a new container does not get after this one is removed",
            StorageKind.EmptyDir => "an emptyDir volume, which is lost when the pod is deleted",
            StorageKind.Memory => "memory (tmpfs), which is lost when the container or the machine stops",
            _ => null,
        };
        if (place is not null)
        {
            PersistenceLog.Volume(logger, $"{subject} {path} is in {place}. {consequence} To keep it, copy it to a named volume, "
                + "a host folder or a persistent volume claim, and mount that there.");
        }
    }

    private void CheckUnused(string[] used, IReadOnlyList<string> drives)
    {
        HashSet<string?> holders = [.. used.Select(path => mounts.Find(path)?.Point)];
        string? lost = drives.FirstOrDefault(drive => !mounts.IsPersistent(drive));
        foreach (Mount mount in mounts.All.Where(mount => !mount.IsReadOnly && !holders.Contains(mount.Point)))
        {
            // While a drive lacks a volume, any other volume may have been meant for it.
            string point = mount.Point;
            bool isSuspect = !SystemFolder().IsMatch(point) && (lost is not null || DataFolder().IsMatch(point));
            if (isSuspect && mounts.IsPersistent(point) && Directory.Exists(point))
            {
                string remedy = lost is null ? "add it to the drives" : $"mount it at {lost}, or make it the drive";
                PersistenceLog.Volume(logger, $"The volume at {point} is not used: this node stores its objects in "
                    + $"{string.Join(", ", drives)}. If the volume is meant for objects, {remedy} in the command.");
            }
        }
    }

    [GeneratedRegex(@"^/(proc|sys|dev|etc|run|var/run|var/log)(/|$)|^/(tmp)?$|/(\.minio|\.mc|certs)(/|$)")]
    private static partial Regex SystemFolder();

    [GeneratedRegex(@"^/bitnami|[/_-](data|export|disk|drive|storage|minio|rustfs)[-_]?\d*$")]
    private static partial Regex DataFolder();
}
