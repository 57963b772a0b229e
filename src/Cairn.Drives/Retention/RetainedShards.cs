using Cairn.Drives.Commit;
using Cairn.Drives.Index;
using Cairn.Drives.Os;
using Cairn.Drives.Reading;
using Cairn.Drives.Records;
using Cairn.Drives.Shards;
using Cairn.Primitives.Ids;

namespace Cairn.Drives.Retention;

/// <summary>The shards that a drive keeps although it has lost or dropped the entries that referred to them.</summary>
/// <remarks>
/// Purpose: other drives may still hold those entries, and too few shards to read them. A retained shard is a row
/// without referrers or a file without a row. An accept that refers to the shard makes it an ordinary one again.
/// Concurrency: any caller, while the drive is open. Failure: the methods throw DriveIoException.
/// See: docs/design/restored-drives.md.
/// </remarks>
internal sealed class RetainedShards(
    LocalDriveParts parts, DriveStanding standing, ShardFiles files, Committer committer)
{
    private const int PageRows = 256;
    private const long PageBytes = 4 << 20;

    // A whole file cannot be read within the deadline of a call. Healing reads the rest before it commits the value.
    private const long CheckedTailBytes = 8 << 20;

    public async ValueTask<bool> ContainsAsync(DataId data)
    {
        byte[] key = ShardRow.Key(data);
        if (await parts.Index.GetAsync(IndexFamily.Shards, key) is { } row)
        {
            return IsUnreferenced(key, row);
        }

        return !files.IsNeeded(data) && await parts.Files.ExistsAsync(ShardFiles.PathOf(data), CancellationToken.None);
    }

    /// <summary>Gives a retained file its row back, so that the shard need not be written again.</summary>
    /// <param name="data">The shard.</param>
    /// <param name="length">The shard's exact length in bytes, which exposes a file that was never finished.</param>
    /// <returns>False if there is no such file, or if it is incomplete.</returns>
    public async ValueTask<bool> TryAdoptFileAsync(DataId data, long length)
    {
        if (files.IsNeeded(data)
            || await OrphanSweep.HasRowAsync(parts.Index, data)
            || !await TrySyncCompleteFileAsync(data, length))
        {
            return false;
        }

        await files.SyncDirectoryOfAsync(data);
        await ChangeAsync(async scope =>
        {
            byte[] key = ShardRow.Key(data);
            if (!files.IsNeeded(data) && await scope.GetAsync(IndexFamily.Shards, key) is null)
            {
                scope.Put(IndexFamily.Shards, key, new ShardRow { Referrers = [], FileLength = length }.Encode(key));
            }
        });
        return true;
    }

    /// <summary>Frees the retained shards that are not needed. If none is needed, the retention ends.</summary>
    /// <param name="needed">The retained shards that a drive still refers to.</param>
    /// <param name="retentions">
    /// The drive's count from before that search. If it has changed, the search may have missed a shard.
    /// </param>
    /// <param name="cancellationToken">After cancellation, some shards may have been freed.</param>
    /// <returns>Whether the retention has ended.</returns>
    public async ValueTask<bool> FreeAsync(
        IReadOnlySet<DataId> needed, int retentions, CancellationToken cancellationToken)
    {
        if (!standing.Loss.IsEmpty)
        {
            // An entry in a lost range may refer to any shard.
            return false;
        }

        byte[] after = [];
        while (await IndexPage.ReadAsync(parts.Index, IndexFamily.Shards, after, PageRows, PageBytes) is [_, ..] rows)
        {
            cancellationToken.ThrowIfCancellationRequested();
            IEnumerable<DataId> retained =
                rows.Where(row => IsUnreferenced(row.Key, row.Row)).Select(row => DataId.Read(row.Key));
            await ChangeAsync(scope => standing.Retentions == retentions
                ? DropAsync(scope, retained.Where(data => !needed.Contains(data)))
                : ValueTask.CompletedTask);
            after = rows[^1].Key;
        }

        await OrphanSweep.RunAsync(parts.Index, parts.Files, files, needed, cancellationToken);
        if (needed.Count > 0)
        {
            return false;
        }

        await ChangeAsync(scope =>
        {
            if (standing.Retentions == retentions)
            {
                scope.TryApply(DriveEvent.ShardsReleased);
            }

            return ValueTask.CompletedTask;
        });
        return !standing.IsRetaining;
    }

    private static bool IsUnreferenced(byte[] key, byte[] row) =>
        RowSeal.IsIntact(IndexFamily.Shards, key, row) && ShardRow.Decode(key, row).Referrers.Count == 0;

    // An accept may have referred to a shard since the scan, so each row is read again.
    private static async ValueTask DropAsync(BatchScope scope, IEnumerable<DataId> shards)
    {
        foreach (DataId data in shards)
        {
            byte[] key = ShardRow.Key(data);
            if (await scope.GetIntactAsync(IndexFamily.Shards, key) is { } row
                && ShardRow.Decode(key, row) is { Referrers.Count: 0 } shard)
            {
                scope.Drop(key, data, hasFile: !shard.IsInline);
            }
        }
    }

    // A process that was killed may have left the file's last bytes in the page cache only.
    private async ValueTask<bool> TrySyncCompleteFileAsync(DataId data, long length)
    {
        try
        {
            IDriveFile file = await files.OpenAsync(data, CancellationToken.None);
            await using LocalShardReader reader =
                await LocalShardReader.OpenAsync(data, file, length, static _ => { }, CancellationToken.None);
            await reader.CheckHeaderAsync(CancellationToken.None);
            byte[] buffer = new byte[ShardLayout.ChunkSize];
            long first = Math.Max(0, length - CheckedTailBytes) / buffer.Length * buffer.Length;
            for (long offset = first; offset < length; offset += buffer.Length)
            {
                if (await reader.ReadAsync(offset, buffer, CancellationToken.None) is { IsOk: false } read)
                {
                    throw new DriveIoException(read.Fault, $"The retained shard {data} cannot be read.");
                }
            }

            await file.SyncAsync(CancellationToken.None);
            return true;
        }
        catch (DriveIoException e) when (e.Fault is DriveFault.NotFound or DriveFault.Corrupt)
        {
            return false;
        }
    }

    private async ValueTask ChangeAsync(Func<BatchScope, ValueTask> change)
    {
        DriveFault fault = await new RetentionOperation(change).SubmitTo(committer, CancellationToken.None);

        // The committer responds on its own loop, which the caller must not hold up.
        await Task.Yield();
        if (fault != DriveFault.None)
        {
            throw new DriveIoException(fault, "The rows of retained shards could not be changed.");
        }
    }
}
