using System.Globalization;
using Cairn.Drives.Format;
using Cairn.Drives.Mounting;
using Cairn.Drives.Os;
using Cairn.Http.Hosting;
using Cairn.Server.Composition;
using Cairn.Server.Options;

namespace Cairn.Server.Lifecycle;

/// <summary>Turns a node that was started as root into a process of an ordinary user.</summary>
/// <remarks>
/// Invariants: root never opens the drives of an ordinary user. It would follow that user's links, and leave files
/// that the user cannot change. So only a new store, or one that belongs to root, can stay root.
/// See: docs/design/minio-image.md.
/// </remarks>
internal sealed class PrivilegeDrop(ServerModel model, string[] drives, Action<string> warn)
{
    private const string FirstOpenPortFile = "/proc/sys/net/ipv4/ip_unprivileged_port_start";
    private const int UsualFirstOpenPort = 1024;

    /// <summary>Changes the user or warns, and returns the model with which the node continues.</summary>
    /// <exception cref="NodeStartException">The node cannot run as the owner of its drives.</exception>
    public ServerModel Run(UnixUser wanted)
    {
        UnixUser[] owners = [.. drives.Select(FolderOwnership.FindOwner).OfType<UnixUser>()];
        UnixUser user = owners.OrderBy(owner => owner.IsRoot).FirstOrDefault(wanted);
        if (user.IsRoot)
        {
            if (!wanted.IsRoot)
            {
                warn($"The node runs as root, because the files in its drives belong to root. {AdviseOwner(wanted)}");
            }

            return model;
        }

        bool mayStayRoot = owners.Length == 0 && !drives.Any(HasLink);
        string? obstacle = FindProcessObstacle(user);
        if (obstacle is not null && !mayStayRoot)
        {
            throw new NodeStartException($"These drives need the user {user}, but {obstacle}.");
        }

        obstacle ??= mayStayRoot ? FindInputObstacle(user) : null;
        if (obstacle is null)
        {
            GiveFolders(user, isNewStore: owners.Length == 0);
            obstacle = mayStayRoot ? FindOutputObstacle(user) : null;
            if (obstacle is not null)
            {
                GiveFolders(new UnixUser(0, 0), isNewStore: true);
            }
        }

        if (obstacle is not null)
        {
            warn($"The node runs as root instead of the user {user}, because {obstacle}. {AdviseOwner(user)}");
            return model;
        }

        ServerModel result = CopySecrets(user);
        ProcessUser.Become(user);
        return result;
    }

    private static IEnumerable<string> ListUpward(string path)
    {
        for (string? next = Path.GetFullPath(path); next is not null; next = Path.GetDirectoryName(next))
        {
            yield return next;
        }
    }

    private static bool HasLink(string path) =>
        ListUpward(path).Any(part => Path.Exists(part) && new FileInfo(part).LinkTarget is not null);

    private static bool IsOnlyForRoot(string path, Func<string, bool> isAllowed, UnixUser user) =>
        isAllowed(path) && !ProcessUser.EvaluateAs(user, () => isAllowed(path));

    // The files of another store keep their owner, so that it can still use them.
    private string AdviseOwner(UnixUser user) =>
        drives.Any(drive => DriveProber.Probe(drive).Finding == DriveFinding.Unusable)
            ? "Their owner is unchanged."
            : $"To change the user, you must stop the node and run 'chown -R {user}' on the volumes of "
                + $"{string.Join(", ", drives.Concat(ListOutputFolders()))}.";

    private string? FindProcessObstacle(UnixUser user)
    {
        if (!ProcessUser.CanBecome(user))
        {
            return $"the container may not change its user. Add the line 'user: \"{user}\"' to the service, or "
                + "'cap_add: [CHOWN, SETUID, SETGID]'";
        }

        int firstOpen = File.Exists(FirstOpenPortFile)
            ? int.Parse(File.ReadAllText(FirstOpenPortFile), CultureInfo.InvariantCulture)
            : UsualFirstOpenPort;
        ListenAddress?[] addresses =
        [
            model.Address, model.ConsoleAddress, model.WebsiteAddress, model.MetricsAddress, model.ClusterAddress,
            model.Site?.Listen,
        ];
        int? closed = addresses.Select(address => address?.Port).FirstOrDefault(port => port > 0 && port < firstOpen);
        return closed is null
            ? null
            : $"only root may listen on port {closed}. Use a port from {firstOpen} upward, or lower the sysctl "
                + "net.ipv4.ip_unprivileged_port_start";
    }

    private IEnumerable<string> ListOutputFolders()
    {
        string?[] folders =
        [
            model.StateDirectory, model.WalDirectory, Path.GetDirectoryName(model.Audit?.File),
            model.Audit?.Webhook?.QueueFolder, model.Backup.Target is { Server: null } target ? target.Location : null,
        ];
        return folders.OfType<string>();
    }

    private void GiveFolders(UnixUser user, bool isNewStore)
    {
        // In a store with data, a missing WAL folder means that its device is not mounted.
        foreach (string drive in isNewStore && model.WalDirectory is { } wal ? drives.Append(wal) : drives)
        {
            FolderOwnership.GiveNewDrive(drive, user);
        }

        foreach (string folder in ListOutputFolders())
        {
            FolderOwnership.GiveStateFolder(folder, user);
        }
    }

    private string? FindOutputObstacle(UnixUser user)
    {
        IEnumerable<string> outputs =
            drives.Concat(ListOutputFolders()).Select(folder => ListUpward(folder).First(Path.Exists));
        return outputs.FirstOrDefault(path => IsOnlyForRoot(path, ProcessUser.MayWrite, user)) is { } output
            ? $"only root may write to {output}, and the node could not change that"
            : null;
    }

    private string? FindInputObstacle(UnixUser user)
    {
        IEnumerable<string> inputs = model.Image.Inputs.Append(model.AuthoritiesDirectory).OfType<string>()
            .Where(ProcessUser.MayRead)
            .SelectMany(path => Directory.Exists(path) ? Directory.EnumerateFiles(path).Prepend(path) : [path]);
        return inputs.FirstOrDefault(path => IsOnlyForRoot(path, ProcessUser.MayRead, user)) is { } input
            ? $"only root may read {input}. Let that user read it"
            : null;
    }

    // The options already hold all other secrets. These files are read later, and again whenever they change.
    private ServerModel CopySecrets(UnixUser user)
    {
        CertificateFiles? certificate = model.Certificate;
        if (certificate is not null && (IsReadOnce(certificate.KeyPath) || IsReadOnce(certificate.ChainPath)))
        {
            certificate = new(MemoryFile.Copy(certificate.ChainPath), MemoryFile.Copy(certificate.KeyPath));
        }

        string keys = model.MasterKeyFile;
        return model with
        {
            Certificate = certificate,
            MasterKeyFile = model.IsMasterKeyFileGiven && IsReadOnce(keys) ? MemoryFile.Copy(keys) : keys,
            RootPasswordFile = model.RootPasswordFile is { } file && !IsReadOnce(file) ? file : null,
        };

        bool IsReadOnce(string path)
        {
            bool isReadOnce = IsOnlyForRoot(path, ProcessUser.MayRead, user);
            if (isReadOnce)
            {
                warn($"The user {user} may not read {path}, so the node reads it only at startup. Restart the node "
                    + "after you change the file, or let that user read it.");
            }

            return isReadOnce;
        }
    }
}
