using Cairn.Backup.Format;
using Cairn.StoreBackup.Format;

namespace Cairn.StoreBackup.Restoring;

/// <summary>The restore that a node was started with.</summary>
/// <param name="Archive">The backup.</param>
/// <param name="Location">The backup's directory or URL.</param>
/// <param name="Nodes">The names of all nodes of the new store.</param>
/// <param name="InstallKeys">Durably gives this node the master keys of the backup, or throws.</param>
public sealed record RestoreRequest(BucketArchive Archive, string Location, string[] Nodes, Action<StoreManifest> InstallKeys)
{
    /// <summary>The time to restore to, or null for the latest restore point.</summary>
    public DateTimeOffset? Time { get; init; }

    /// <summary>Whether the store may start even if some items cannot be restored.</summary>
    public bool IsPartialAllowed { get; init; }
}
