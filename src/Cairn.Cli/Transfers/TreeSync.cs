using System.Runtime.CompilerServices;
using Cairn.Cli.Remote;
using Cairn.Cli.Transfers.Buckets;
using Cairn.Cli.Transfers.Local;
using Cairn.Client.Copying;
using Cairn.Client.S3;

namespace Cairn.Cli.Transfers;

/// <summary>Copies the entries that are missing or different in the target, and optionally deletes those that the source lacks.</summary>
/// <remarks>
/// Invariants: nothing is deleted until both trees have been listed completely and every copy is durable, except for the copies that
/// a deleted file is in the way of. The entries to delete are found by a second listing, so that their names do not have to be kept
/// in memory. A dry run takes the same decisions as the real run.
/// </remarks>
internal sealed class TreeSync(ITree source, ITree target, TransferOptions options, TransferReport report)
{
    /// <summary>Times that are closer than this do not show which side is newer, because clocks differ and uploads take time.</summary>
    private static readonly TimeSpan ClockMargin = TimeSpan.FromMinutes(1);

    /// <summary>Servers list whole seconds. An object that was downloaded this soon may have been replaced under the same time.</summary>
    private static readonly TimeSpan SameTimeMargin = TimeSpan.FromSeconds(5);

    private readonly TreeComparison _comparison = new(source, target, options, report);
    private readonly TreeCopy _copy = new(source, target, options, report);
    private readonly long _earlierFailures = report.Failures;
    private BlockedDownloads? _blocked;
    private bool _hasSourceEntries;
    private bool _hasMissingEntries;
    private long _sourceCount;
    private long _extraCount;

    public bool Deletes { get; init; }

    public DeletionGuard Guard { get; init; }

    public SyncRule Rule { get; init; }

    /// <summary>Is asked before an entry of the target is replaced or deleted, and can keep it. The source's entry may be null.</summary>
    public Func<TreeEntry?, TreeEntry, CancellationToken, Task<bool>> HoldsBackAsync { get; init; } =
        static (_, _, _) => Task.FromResult(false);

    /// <summary>Whether the sync should have deleted entries, but has failed.</summary>
    public bool OwesDeletions { get; private set; }

    private bool HasFailed => report.Failures > _earlierFailures;

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        if (Deletes && target is FolderTree folder)
        {
            _blocked = new BlockedDownloads(folder, _copy, options, report);
        }

        await new EntryWorkers(options.Concurrency, report).RunAsync(
            _comparison.PairAsync(cancellationToken).Where(pair => Admit(pair.Source, pair.Target)),
            pair => source.Describe(pair.Source!.Name),
            (pair, token) => UpdateAsync(pair.Source!, pair.Target, token),
            cancellationToken);
        target.Flush();
        if (Deletes && _extraCount > 0)
        {
            await DeleteAsync(cancellationToken);
            OwesDeletions = HasFailed;
        }
        else if (!_hasSourceEntries && !HasFailed && !Guard.AllowsEmptySource)
        {
            await EmptySource.ReportAsync(source, report, isPrefixRequired: false, cancellationToken);
        }

        if (_blocked is not null)
        {
            await _blocked.RunAsync(entry => source.Describe(entry.Name), cancellationToken);
            target.Flush();
        }
    }

    private async Task DeleteAsync(CancellationToken cancellationToken)
    {
        if (HasFailed)
        {
            report.Warn("nothing was deleted, because not everything could be copied");
        }
        else if (Guard.FindRefusal(_sourceCount, _extraCount) is { } refusal)
        {
            report.Fail(source.Describe(""), refusal);
        }
        else if (await FindRespelledAsync(cancellationToken) is { } name)
        {
            report.Fail(
                target.Describe(name),
                "nothing was deleted, because the file system stores this path with another spelling; rename it to match the key exactly");
        }
        else
        {
            await TreeDeletion.RunAsync(target, ListExtraAsync(cancellationToken), options, report, cancellationToken);
        }
    }

    private async IAsyncEnumerable<TreeEntry> ListExtraAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await foreach ((TreeEntry? original, TreeEntry? copy) in _comparison.PairAsync(cancellationToken).TakeWhile(_ => !HasFailed))
        {
            if (original is not null || (source is FolderTree folder && folder.MayContain(copy!.Name)))
            {
                continue;
            }

            if (!MayDeleteAnother())
            {
                yield break;
            }

            if (await HoldsBackAsync(null, copy!, cancellationToken))
            {
                continue;
            }

            _blocked?.NoteDeletion(copy!.Name);
            yield return copy!;
        }
    }

    /// <summary>Finds a download that is not listed under its name, as happens on a file system that ignores case.</summary>
    /// <remarks>
    /// The source lacks the name under which such a file is listed, so the file would be deleted. In a dry run the file may not
    /// exist yet, but then the folder that would receive it does.
    /// </remarks>
    private async Task<string?> FindRespelledAsync(CancellationToken cancellationToken)
    {
        if (!_hasMissingEntries || target is not FolderTree folder)
        {
            return null;
        }

        return await _comparison.PairAsync(cancellationToken)
            .Where(pair => pair.Target is null)
            .Select(pair => pair.Source!.Name)
            .FirstOrDefaultAsync(name => folder.MayContain(name) || folder.Probe.HasRespelledFolder(name), cancellationToken);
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
        (source as BucketTree)?.WarnOfTables(original?.Name ?? "");
        _hasSourceEntries |= original is not null;
        _hasMissingEntries |= copy is null;
        _sourceCount += original is { IsFolderMarker: false } ? 1 : 0;
        _extraCount += original is null ? 1 : 0;
        if (original is null || (copy is not null && !options.Overwrites)
            || (original.Size == copy?.Size && IsCurrentByListing(original, copy)))
        {
            report.CountHandled(original is null ? 0 : 1);
            return false;
        }

        report.Expect(original.Size);
        return true;
    }

    private bool IsCurrentByListing(TreeEntry original, TreeEntry copy) => Rule switch
    {
        SyncRule.Size => true,
        SyncRule.Content => false,
        SyncRule.SourceETag => original.Facts.ProvesSameContent(copy.Facts),

        // An object can replace another one under an old date, as it does in a migration or a restore.
        _ when source is BucketTree && target is BucketTree => original.Facts.ProvesSameContent(copy.Facts),
        _ => IsCurrentByTime(original, copy),
    };

    private bool IsCurrentByTime(TreeEntry original, TreeEntry copy)
    {
        // A download gets the time of its object.
        return target is FolderTree
            ? copy.ModifiedAt.ToUnixTimeSeconds() == original.ModifiedAt.ToUnixTimeSeconds()
                && copy.ChangedAt - original.ModifiedAt > SameTimeMargin
            : copy.ModifiedAt - original.ChangedAt > ClockMargin;
    }

    private async Task UpdateAsync(TreeEntry original, TreeEntry? copy, CancellationToken cancellationToken)
    {
        if (copy is not null
            && (await IsEqualAsync(original, copy, cancellationToken) || await HoldsBackAsync(original, copy, cancellationToken)))
        {
            report.Expect(-original.Size);
            return;
        }

        if (copy is null && _blocked?.TryPostpone(original) == true)
        {
            return;
        }

        try
        {
            await _copy.CopyAsync(original, original.Name, cancellationToken);
        }
        catch (S3Exception missing) when (missing.Code == "NoSuchKey" && Rule == SyncRule.SourceETag)
        {
            // A mirror follows a bucket that is in use, so an object may be deleted after it was listed.
        }
        catch (S3Exception denied) when (Rule == SyncRule.SourceETag && source is BucketTree bucket
            && bucket.TrySkipInventory(original.Name, denied))
        {
            // Unlike sync, a mirror has no option that excludes these files.
        }
    }

    private async Task<bool> IsEqualAsync(TreeEntry original, TreeEntry copy, CancellationToken cancellationToken)
    {
        if (original.Size != copy.Size || (Rule == SyncRule.ExactTimes && target is FolderTree && copy.ModifiedAt != original.ModifiedAt))
        {
            return false;
        }

        if (Rule == SyncRule.SourceETag && (source, target) is (BucketTree from, BucketTree to))
        {
            return (original.Facts.HasDigest || original.ModifiedAt < copy.ModifiedAt)
                && (await SourceETag.IsRecordedAsync(from.Location, to.Location, original, cancellationToken)
                    ?? await _comparison.HasSameBytesAsync(original, copy, cancellationToken));
        }

        try
        {
            return await HasSameContentAsync(original, copy, cancellationToken);
        }
        catch (S3Exception unreadable) when (BucketTree.IsWithheld(unreadable) || unreadable.Code == "NoSuchKey")
        {
            // A key that may only list and write can still sync, and then only the times are left to go by. If it is the source that
            // cannot be read, the copy reports that.
            return BucketTree.IsWithheld(unreadable) && Rule != SyncRule.Content && IsCurrentByTime(original, copy)
                && (VersionFacts.CountParts(original.ETag), VersionFacts.CountParts(copy.ETag)) is not (1, 1);
        }
        catch (Exception failure) when (target is BucketTree && RemoteCall.IsServerFailure(failure))
        {
            if (await IsReadableAsync(copy, cancellationToken))
            {
                throw;
            }

            return false;
        }
    }

    private async Task<bool> HasSameContentAsync(TreeEntry original, TreeEntry copy, CancellationToken cancellationToken)
    {
        if (await _comparison.IsEqualWithoutReadingAsync(original, copy, cancellationToken))
        {
            return Rule != SyncRule.Content || await IsReadableAsync(copy, cancellationToken);
        }

        // A checksum may have only 32 bits, so it merely confirms what the times suggest.
        if (Rule != SyncRule.Content && source is BucketTree from && target is BucketTree to && IsCurrentByTime(original, copy)
            && await from.FindChecksumAsync(original, cancellationToken) is { } checksum
            && checksum == await to.FindChecksumAsync(copy, cancellationToken))
        {
            return true;
        }

        return await _comparison.HasSameBytesAsync(original, copy, cancellationToken);
    }

    private async Task<bool> IsReadableAsync(TreeEntry copy, CancellationToken cancellationToken)
    {
        if (target is not BucketTree bucket || await bucket.FindReadProblemAsync(copy, cancellationToken) is not { } problem)
        {
            return true;
        }

        report.Warn($"{target.Describe(copy.Name)} cannot be read, so it is copied again: {problem}");
        return false;
    }
}
