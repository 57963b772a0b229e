using Cairn.Client.Copying;
using Cairn.Migration.Runs;
using Cairn.Migration.Sources;
using Cairn.Tables;
using Cairn.Tables.Backups;
using Cairn.Tables.Storage;

namespace Cairn.Migration.Buckets;

/// <summary>Leaves each table of a tables bucket in a consistent state, although the source is still written to.</summary>
/// <remarks>
/// The other passes copy keys in parallel, so they can pair a root with the log or the files of another moment. This pass must be
/// the last one that writes.
/// </remarks>
internal sealed class TablesPass(IMigrationSource source, BucketMigration bucket, RunState run)
{
    /// <summary>A table is useless without its root, which each commit replaces, so the pass tries much longer than the others.</summary>
    private const int MaxListings = 32;

    private string? _failedKey;

    private string Name => bucket.Target.Name;

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        await new ConsistentCopy(ListCurrentKeysAsync, ReadAsync, (first, end) => CopyAsync(new(first, end), cancellationToken))
            .RunAsync((id, problem) => Report($"{Name}/{StoreKeys.Roots}{id}", problem), cancellationToken);
        if (_failedKey is not null)
        {
            Report($"bucket {Name}", $"Some keys could not be copied, such as {_failedKey}.");
        }
    }

    private void Report(string item, string cause) => run.Add(
        FindingKind.ObjectProblem,
        item,
        run.Options.Explain($"{cause} Its tables may be unreadable in Cairn.", "Stop all writes to the source and migrate again."));

    private Task CopyAsync(KeyRange range, CancellationToken cancellationToken) =>
        bucket.ForEachKeyAsync(
            range,
            async (pair, token) =>
            {
                KeySync sync = new(bucket, pair, run) { MaxListings = MaxListings };
                await sync.RunAsync(compares: false, token);
                if (sync.HasFailed)
                {
                    _failedKey = pair.Source.Key;
                }
            },
            cancellationToken);

    private async Task<string[]> ListCurrentKeysAsync(string prefix, CancellationToken cancellationToken) =>
        await source.ListKeysAsync(Name, prefix, cancellationToken)
            .Where(key => key.Versions is [{ IsDeleteMarker: false }, ..])
            .Select(key => key.Key)
            .ToArrayAsync(cancellationToken);

    private async Task<byte[]?> ReadAsync(string key, CancellationToken cancellationToken)
    {
        try
        {
            return await source.FindContentAsync(Name, key, cancellationToken);
        }
        catch (InvalidDataException refusal)
        {
            throw new TableException(TableError.Unavailable, $"{key} cannot be read: {refusal.Message}.", refusal);
        }
    }
}
