using Cairn.Cli.Transfers.Buckets;
using Cairn.Cli.Transfers.Local;
using Cairn.Client.S3;

namespace Cairn.Cli.Transfers;

/// <summary>Copies the entries that are missing or different in the target, and optionally deletes those that the source lacks.</summary>
/// <remarks>
/// Invariants: nothing is deleted until both trees have been listed completely and every copy is durable. The entries to delete are found
/// by a second listing, so that their names do not have to be kept in memory.
/// </remarks>
internal sealed class TreeSync(ITree source, ITree target, TransferOptions options, TransferReport report)
{
    /// <summary>Times that are closer than this do not show which side is newer, because clocks differ and uploads take time.</summary>
    private static readonly TimeSpan ClockMargin = TimeSpan.FromMinutes(1);

    /// <summary>Servers list whole seconds. An object that was downloaded this soon may have been replaced under the same time.</summary>
    private static readonly TimeSpan SameTimeMargin = TimeSpan.FromSeconds(5);

    private readonly TreeComparison _comparison = new(source, target, options, report);
    private readonly TreeCopy _copy = new(source, target, options, report);
    private bool _hasSourceEntries;
    private bool _hasMissingEntries;
    private long _extraCount;

    public bool Deletes { get; init; }

    /// <summary>Whether an entry may be skipped because of its size and time alone.</summary>
    public bool TrustsTimes { get; init; } = true;

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        await new EntryWorkers(options.Concurrency, report).RunAsync(
            _comparison.PairAsync(cancellationToken).Where(pair => Admit(pair.Source, pair.Target)),
            pair => source.Describe(pair.Source!.Name),
            (pair, token) => UpdateAsync(pair.Source!, pair.Target, token),
            cancellationToken);
        target.Flush();
        if (!Deletes || _extraCount == 0)
        {
            return;
        }

        if (report.Failures > 0)
        {
            report.Warn("nothing was deleted, because not everything could be copied");
        }
        else if (!_hasSourceEntries)
        {
            report.Fail(source.Describe(""), "the source is empty, so nothing was deleted; check its name, or empty the target with rm");
        }
        else if (await FindRespelledAsync(cancellationToken) is { } name)
        {
            report.Fail(
                target.Describe(name),
                "nothing was deleted, because the file system stores this path with another spelling; rename it to match the key exactly");
        }
        else
        {
            IAsyncEnumerable<TreeEntry> extra = _comparison.PairAsync(cancellationToken)
                .TakeWhile(_ => report.Failures == 0)
                .Where(pair => pair.Source is null && !(source is FolderTree folder && folder.MayContain(pair.Target!.Name)))
                .Select(pair => pair.Target!)
                .TakeWhile(_ => MayDeleteAnother());
            await TreeDeletion.RunAsync(target, extra, options, report, cancellationToken);
        }
    }

    /// <summary>Finds a download that exists but is not listed under its name, as happens on a file system that ignores case.</summary>
    /// <remarks>The source lacks the name under which such a file is listed, so the file would be deleted.</remarks>
    private async Task<string?> FindRespelledAsync(CancellationToken cancellationToken)
    {
        if (options.IsDryRun || !_hasMissingEntries || target is not FolderTree folder)
        {
            return null;
        }

        return await _comparison.PairAsync(cancellationToken)
            .Where(pair => pair.Target is null && folder.MayContain(pair.Source!.Name))
            .Select(pair => pair.Source!.Name)
            .FirstOrDefaultAsync(cancellationToken);
    }

    /// <summary>Limits the deletions to the number that the first listing found, in case the source is being emptied.</summary>
    private bool MayDeleteAnother()
    {
        if (_extraCount-- > 0)
        {
            return true;
        }

        report.Fail(source.Describe(""), "the source or the target changed during the sync, so deleting has stopped; sync again");
        return false;
    }

    /// <summary>Records a listed pair, and returns whether a worker has to look at it.</summary>
    private bool Admit(TreeEntry? original, TreeEntry? copy)
    {
        _hasSourceEntries |= original is not null;
        _hasMissingEntries |= copy is null;
        _extraCount += original is null ? 1 : 0;
        if (original is null || (TrustsTimes && original.Size == copy?.Size && IsCurrentByTime(original, copy)))
        {
            report.CountHandled(original is null ? 0 : 1);
            return false;
        }

        report.Expect(original.Size);
        return true;
    }

    private bool IsCurrentByTime(TreeEntry original, TreeEntry copy)
    {
        // A download gets the time of its object. For two objects of one part each, the ETags are better evidence than the times.
        return target is FolderTree
            ? copy.ModifiedAt == original.ModifiedAt && copy.ChangedAt - original.ModifiedAt > SameTimeMargin
            : copy.ModifiedAt - original.ChangedAt > ClockMargin
                && (ETagDigest.CountParts(original.ETag), ETagDigest.CountParts(copy.ETag)) is not (1, 1);
    }

    private async Task UpdateAsync(TreeEntry original, TreeEntry? copy, CancellationToken cancellationToken)
    {
        if (copy is not null && await IsEqualAsync(original, copy, cancellationToken))
        {
            report.Expect(-original.Size);
            return;
        }

        await _copy.CopyAsync(original, original.Name, cancellationToken);
    }

    private async Task<bool> IsEqualAsync(TreeEntry original, TreeEntry copy, CancellationToken cancellationToken)
    {
        try
        {
            return await _comparison.HasSameContentAsync(original, copy, cancellationToken);
        }
        catch (S3Exception unreadable) when (unreadable.Code is "AccessDenied" or "InvalidObjectState" or "NoSuchKey")
        {
            // A key that may only list and write can still sync. If it is the source that cannot be read, the copy reports that.
            return false;
        }
    }
}
