using Cairn.Drives.Index;
using Cairn.Drives.Os;
using Cairn.Drives.Records;
using Cairn.Primitives.Ids;

namespace Cairn.Drives.Shards;

/// <summary>Removes shard files from earlier runs that no row of the index names.</summary>
/// <remarks>
/// Purpose: a crash leaves a file behind if it happens between a shard's seal and the accept that refers to it, or
/// between the batch that drops a row and the removal of its file. Only an unclean shutdown can do that, so the sweep
/// runs once after each. A large drive reads its rows in one ordered pass (<see cref="ShardDigest"/>), and looks up
/// only the files that may have none.
/// Concurrency: the sweep runs alongside other work. A file from this run counts as needed until its row is durable,
/// and after that while a reader holds it. So a file that has no row, and is not needed after that was checked, is from
/// an earlier run.
/// </remarks>
internal static class OrphanSweep
{
    // A few thousand lookups in all cost less than a pass over what may be millions of inline shards.
    private const int MaxFilesWithoutDigest = 16;

    /// <returns>How many files were removed.</returns>
    public static async Task<int> RunAsync(
        IDriveIndex index,
        IDriveFiles files,
        ShardFiles shards,
        IReadOnlySet<DataId>? kept,
        CancellationToken cancellationToken)
    {
        int removed = 0;
        ShardDigest? digest = null;
        foreach (string directory in await files.ListAsync(ShardFiles.Root, cancellationToken))
        {
            string path = ShardFiles.Root + "/" + directory;
            List<DataId> found = ParseNames(await files.ListAsync(path, cancellationToken));
            if (found.Count > MaxFilesWithoutDigest)
            {
                digest ??= await ShardDigest.ReadAsync(index, found.Count, cancellationToken);
            }

            foreach (DataId data in digest?.FindSuspects(found) ?? found)
            {
                cancellationToken.ThrowIfCancellationRequested();
                if (kept?.Contains(data) != true
                    && await shards.TryRemoveOrphanAsync(data, () => HasFileRowAsync(index, data)))
                {
                    removed++;
                }
            }

            // Sync even if nothing was removed. The previous run may have been killed between a removal and its sync,
            // and the removed file would then reappear after a power loss.
            await files.SyncDirectoryAsync(path, cancellationToken);
        }

        return removed;
    }

    // An unreadable row still counts as a row. Its file is kept for the repair, and the sweep continues.
    public static async ValueTask<bool> HasRowAsync(IDriveIndex index, DataId data)
    {
        try
        {
            return await index.GetAsync(IndexFamily.Shards, ShardRow.Key(data)) is not null;
        }
        catch (DriveIoException e) when (e.Fault == DriveFault.Corrupt)
        {
            return true;
        }
    }

    /// <summary>Whether a row may name the shard's file. An intact inline row does not, so dropping it would leave the file.</summary>
    /// <remarks>Both exist if a repair has written a file, and the accept has then brought the shard inline.</remarks>
    public static async ValueTask<bool> HasFileRowAsync(IDriveIndex index, DataId data)
    {
        byte[] key = ShardRow.Key(data);
        try
        {
            return await index.GetAsync(IndexFamily.Shards, key) is { } row && !ShardRow.Decode(key, row).IsInline;
        }
        catch (DriveIoException e) when (e.Fault == DriveFault.Corrupt)
        {
            return true;
        }
    }

    private static List<DataId> ParseNames(IReadOnlyList<string> names)
    {
        List<DataId> parsed = new(names.Count);
        foreach (string name in names)
        {
            if (ShardFiles.TryParseName(name, out DataId data))
            {
                parsed.Add(data);
            }
        }

        return parsed;
    }
}
