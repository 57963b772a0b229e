using Cairn.Backup;
using Cairn.Objects;
using Cairn.Objects.Documents;
using Cairn.StoreBackup.Format;

namespace Cairn.StoreBackup.Restoring;

/// <summary>Keeps a node that was started without a restore from serving a half-restored store.</summary>
public static class RestoreGuard
{
    /// <summary>Checks for an unfinished restore. One that has not written anything yet is withdrawn, so that it cannot start.</summary>
    /// <returns>False if too few drives respond to decide. The caller must then check again.</returns>
    /// <exception cref="BackupException">The store is half restored.</exception>
    public static async Task<bool> TryCheckAsync(DocumentCatalog documents, CancellationToken cancellationToken)
    {
        DocumentResult read = await documents.ReadAsync(RestoreCheckpoint.DocumentName, cancellationToken);
        return RestoreCheckpoint.Of(read.Document) switch
        {
            null => read.Error == ObjectError.NoSuchDocument,
            { IsDone: true } => true,
            { IsStarted: false } => (await documents.DeleteAsync(read.Document!, cancellationToken)).IsOk,
            var state => throw new BackupException($"The restore of this store to {state.Point.Name} has not finished. "
                + "Start the node with the same --restore-from as before to continue it."),
        };
    }
}
