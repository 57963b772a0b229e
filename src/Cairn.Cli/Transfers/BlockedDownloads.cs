using System.Collections.Concurrent;
using Cairn.Cli.Transfers.Local;

namespace Cairn.Cli.Transfers;

/// <summary>The downloads of a sync that wait for its deletions, because a file has become a folder or the reverse.</summary>
internal sealed class BlockedDownloads(FolderTree target, TreeCopy copy, TransferOptions options, TransferReport report)
{
    private readonly ConcurrentQueue<(TreeEntry Entry, List<string> Obstacles)> _waiting = [];

    /// <summary>The files in the way that the sync has not chosen for deletion. A dry run cannot learn this from the folder.</summary>
    private readonly ConcurrentDictionary<string, bool> _remaining = [];

    /// <summary>Postpones a download if files are in its way that the sync is allowed to delete.</summary>
    public bool TryPostpone(TreeEntry entry)
    {
        if (target.Probe.FindObstacles(entry.Name) is not { } obstacles || !obstacles.TrueForAll(options.Filter.Includes))
        {
            return false;
        }

        obstacles.ForEach(name => _remaining[name] = true);
        _waiting.Enqueue((entry, obstacles));
        return true;
    }

    public void NoteDeletion(string name) => _remaining.TryRemove(name, out _);

    /// <summary>Makes the postponed downloads. Those that are still blocked fail, and their messages name the obstacle.</summary>
    public Task RunAsync(Func<TreeEntry, string> describe, CancellationToken cancellationToken) =>
        new EntryWorkers(options.Concurrency, report).RunAsync(
            _waiting.ToAsyncEnumerable(), one => describe(one.Entry), DownloadAsync, cancellationToken);

    private async Task DownloadAsync((TreeEntry Entry, List<string> Obstacles) waiting, CancellationToken cancellationToken)
    {
        bool isFree = !waiting.Obstacles.Exists(_remaining.ContainsKey);
        if (isFree && options.IsDryRun)
        {
            copy.Report(waiting.Entry, waiting.Entry.Name);
            return;
        }

        if (isFree && !waiting.Entry.IsFolderMarker)
        {
            target.DeleteEmptyFolders(waiting.Entry.Name);
        }

        await copy.CopyAsync(waiting.Entry, waiting.Entry.Name, cancellationToken);
    }
}
