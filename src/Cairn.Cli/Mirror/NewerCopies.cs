using System.Diagnostics;
using Cairn.Cli.Remote;
using Cairn.Cli.Transfers;
using Cairn.Cli.Transfers.Buckets;
using Cairn.Client.Copying;
using Cairn.Client.S3;

namespace Cairn.Cli.Mirror;

/// <summary>Keeps a watching mirror from replacing or deleting the copies of writes that its source has lost.</summary>
/// <remarks>
/// Invariant: the decision depends only on the source's history and on dates, so it is the same after the command has restarted. A
/// key is released by any new write on either side.
/// Concurrency: any number of keys can be judged at once.
/// </remarks>
/// <param name="source">The source.</param>
/// <param name="target">The target.</param>
/// <param name="report">Names the keys that are held back.</param>
internal sealed class NewerCopies(S3Location source, S3Location target, MirrorReport report)
{
    /// <summary>A restore takes longer than this, so no decision rests on the history of the store before it.</summary>
    private static readonly TimeSpan MaxHistoryAge = TimeSpan.FromSeconds(1);

    private State? _state;

    /// <summary>Reads the gaps in the source's history again.</summary>
    public async Task<HistoryGap[]> RefreshAsync(CancellationToken cancellationToken)
    {
        long began = Stopwatch.GetTimestamp();
        BucketHistory history = await BucketHistory.ReadAsync(source, cancellationToken);
        TimeSpan skew = _state is { } known && known.Gaps.SequenceEqual(history.Gaps)
            ? known.TargetSkew
            : (await BucketHistory.ReadAsync(target, cancellationToken)).ClockOffset - history.ClockOffset;
        _state = new State(history.Gaps, skew, began);
        return history.Gaps;
    }

    /// <summary>Decides about a copy that differs from the source's listing, and names it if it must stay.</summary>
    /// <param name="original">Null if the source lacks the object.</param>
    /// <param name="copy">The object in the target.</param>
    /// <param name="cancellationToken">Ends the requests.</param>
    public async Task<bool> HoldsBackAsync(TreeEntry? original, TreeEntry copy, CancellationToken cancellationToken)
    {
        State state = await GetStateAsync(cancellationToken);
        HistoryGap[] gaps = Array.FindAll(state.Gaps, gap => gap.IsCopyLater(original?.ModifiedAt, copy.ModifiedAt - state.TargetSkew));

        // Every bucket was new once. Only an older copy that a mirror has written shows that the source had a predecessor.
        if (gaps.Length == 0
            || (Array.TrueForAll(gaps, gap => gap.From is null) && !await SourceETag.MayBeMirroredAsync(target, copy, cancellationToken)))
        {
            return false;
        }

        report.Hold(copy.Name, isMissing: original is null);
        return true;
    }

    /// <summary>Decides about one name, for which neither side has been listed.</summary>
    /// <param name="name">The name.</param>
    /// <param name="modified">The date of the source's object, in whole seconds, or null if the source lacks it.</param>
    /// <param name="cancellationToken">Ends the requests.</param>
    public async Task<bool> HoldsBackAsync(string name, DateTimeOffset? modified, CancellationToken cancellationToken)
    {
        State state = await GetStateAsync(cancellationToken);
        if (Array.TrueForAll(state.Gaps, gap => modified >= gap.Until) || await FindAsync(target, name, cancellationToken) is not { } copy)
        {
            return false;
        }

        TreeEntry? original = await FindAsync(source, name, cancellationToken);
        bool isSame = original is not null
            && (original.Facts.ProvesSameContent(copy.Facts)
                || await SourceETag.IsRecordedAsync(source, target, original, cancellationToken) == true);
        return !isSame && await HoldsBackAsync(original, copy, cancellationToken);
    }

    /// <summary>Lists one object, because a listing has a more precise date than the response to a HEAD.</summary>
    private static async Task<TreeEntry?> FindAsync(S3Location location, string name, CancellationToken cancellationToken)
    {
        S3ListQuery query = new() { Prefix = location.Prefix + name, MaxKeys = 1 };
        S3ObjectPage page = await location.Client.ListObjectsAsync(location.Bucket, query, cancellationToken);
        return page.Objects is [var listed, ..] && listed.Key == query.Prefix
            ? new TreeEntry(name, listed.Size, listed.ModifiedAt, listed.ETag.Trim('"'))
            : null;
    }

    private async Task<State> GetStateAsync(CancellationToken cancellationToken)
    {
        // A server that reports no history does not begin to do so in the middle of a comparison.
        if (_state is not { } known || (known.Gaps.Length > 0 && Stopwatch.GetElapsedTime(known.ReadAt) > MaxHistoryAge))
        {
            await RefreshAsync(cancellationToken);
        }

        return _state!;
    }

    private sealed record State(HistoryGap[] Gaps, TimeSpan TargetSkew, long ReadAt);
}
