using System.Collections.Concurrent;
using Cairn.Drives.Os;
using Cairn.Primitives.Ids;
using Cairn.Primitives.Scheduling;

namespace Cairn.Drives.Format;

/// <summary>All documents of one drive, by their paths within it.</summary>
/// <remarks>
/// Concurrency: any caller. Calls for one document take turns, so that a scrub cannot undo a write.
/// Failure: the methods throw DriveIoException if the device fails.
/// </remarks>
internal sealed class DocumentStore(IDriveFiles files, DriveId owner)
{
    private readonly ConcurrentDictionary<string, AsyncLock> _locks = new(StringComparer.Ordinal);
    private readonly ConcurrentQueue<string> _repaired = new();

    public async ValueTask<DocumentCopies> ReadAsync(string path, CancellationToken cancellationToken)
    {
        using AsyncLock.Holder held = await LockAsync(path, cancellationToken);
        return await CheckedDocuments.ReadAsync(files, path, owner, cancellationToken);
    }

    public async ValueTask WriteAsync(string path, byte[] content, CancellationToken cancellationToken)
    {
        using AsyncLock.Holder held = await LockAsync(path, cancellationToken);
        await CheckedDocuments.WriteAsync(files, path, owner, content, cancellationToken);
    }

    /// <inheritdoc cref="CheckedDocuments.RepairAsync"/>
    public async ValueTask<bool> RepairAsync(string path, byte[] content, CancellationToken cancellationToken)
    {
        using AsyncLock.Holder held = await LockAsync(path, cancellationToken);
        return await RepairLockedAsync(path, content, cancellationToken);
    }

    /// <summary>Restores each damaged file from the other file of its document. It leaves out the vote.</summary>
    /// <returns>The documents that were repaired since the last scrub, including those of this one.</returns>
    public async ValueTask<IReadOnlyList<string>> ScrubAsync(CancellationToken cancellationToken)
    {
        foreach (string path in (await ListAsync(cancellationToken)).Except([DriveFolders.DocumentPath(DriveDocuments.VoteName)]))
        {
            using AsyncLock.Holder held = await LockAsync(path, cancellationToken);
            DocumentCopies copies = await CheckedDocuments.ReadAsync(files, path, owner, cancellationToken);
            if (copies is { Content: null, IsCopyDamaged: true })
            {
                await files.DeleteAsync(path + CheckedCopy.Suffix, cancellationToken);
            }
            else if (copies.IsPlainDamaged || copies.IsCopyDamaged)
            {
                await RepairLockedAsync(path, copies.Content!, cancellationToken);
            }
        }

        List<string> repaired = [];
        while (_repaired.TryDequeue(out string? path))
        {
            repaired.Add(path);
        }

        return repaired;
    }

    /// <summary>Lists the paths of the documents. It leaves out the secrets, whose names begin with a dot.</summary>
    public async ValueTask<string[]> ListAsync(CancellationToken cancellationToken)
    {
        IEnumerable<string> stored = (await files.ListAsync(DriveFolders.Documents, cancellationToken))
            .Select(name => name.EndsWith(CheckedCopy.Suffix, StringComparison.Ordinal) ? name[..^CheckedCopy.Suffix.Length] : name)
            .Where(DriveFolders.IsDocumentName)
            .Distinct()
            .Select(DriveFolders.DocumentPath);
        return [DriveFormat.FileName, WalPlace.FileName, .. stored];
    }

    private ValueTask<AsyncLock.Holder> LockAsync(string path, CancellationToken cancellationToken) =>
        _locks.GetOrAdd(path, static _ => new AsyncLock()).AcquireAsync(cancellationToken);

    private async ValueTask<bool> RepairLockedAsync(string path, byte[] content, CancellationToken cancellationToken)
    {
        bool wasDamaged = await CheckedDocuments.RepairAsync(files, path, owner, content, cancellationToken);
        if (wasDamaged)
        {
            _repaired.Enqueue(path);
        }

        return wasDamaged;
    }
}
