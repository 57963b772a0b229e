using System.Diagnostics;
using System.Net;
using Cairn.Cli.Output;
using Cairn.Cli.Remote;
using Cairn.Client.Admin;
using Cairn.Client.Copying;

namespace Cairn.Cli.Mirror;

/// <summary>Keeps a mirror up to date from the source's change log, or by repeated comparisons if the source has none.</summary>
/// <remarks>
/// Steps: (1) register as a follower of the log; (2) compare both sides, which covers all earlier changes; (3) apply each page of
/// changes and confirm it.
/// Failure: after a server was unreachable, the mirror resumes at its last position. Objects that failed are retried every minute.
/// A comparison with failures deletes nothing, so it is repeated when those objects have been copied.
/// </remarks>
internal sealed class MirrorWatch(BucketMirror mirror, ChangeFeed feed, TextWriter messages)
{
    private static readonly TimeSpan ChangePeriod = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan ComparePause = TimeSpan.FromMinutes(1);

    private HashSet<string> _failed = [];

    /// <summary>All changes up to this position have been attempted. It is null until a comparison has finished.</summary>
    private long? _position;

    /// <summary>The gaps in the source's history to which the position belongs.</summary>
    private HistoryGap[] _gaps = [];

    private bool _isFallbackReported;

    /// <summary>Runs until it is canceled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                FollowerReport? following = await TryFollowAsync(cancellationToken); // (1)
                await CheckHistoryAsync(cancellationToken);
                bool isFollowing = _position is { } reached && !ChangeFeed.HasGap(following, reached);
                if (isFollowing)
                {
                    _failed = [.. await mirror.ApplyAsync(_failed, areLogged: false, cancellationToken)];
                }

                if (!isFollowing || (_failed.Count == 0 && mirror.OwesDeletions))
                {
                    _position = null;
                    _failed.UnionWith(await mirror.CompareAsync(cancellationToken)); // (2)
                    _position = following?.Position;
                }

                await (_position is { } position
                    ? ApplyChangesAsync(position, cancellationToken) // (3)
                    : Task.Delay(ComparePause, cancellationToken));
            }
            catch (Exception failure) when (RemoteCall.IsServerFailure(failure) && !cancellationToken.IsCancellationRequested)
            {
                messages.WriteLine(SafeText.Of($"cairn mirror: {failure.Message} Trying again."));
                await Task.Delay(RetryPause, cancellationToken);
            }
        }
    }

    /// <summary>Returns false and forgets the position if the source was restored or created again since the last call.</summary>
    private async Task<bool> CheckHistoryAsync(CancellationToken cancellationToken)
    {
        HistoryGap[] gaps = await mirror.ReadGapsAsync(cancellationToken);
        if (gaps.SequenceEqual(_gaps))
        {
            return true;
        }

        _gaps = gaps;
        _position = null;
        return false;
    }

    private async Task<FollowerReport?> TryFollowAsync(CancellationToken cancellationToken)
    {
        FollowerReport? following = null;
        try
        {
            following = await feed.FollowAsync(cancellationToken);

            // Reading the log needs a different permission than following it, so check that too.
            _ = await feed.ReadAsync(following.Position, cancellationToken);
            return following;
        }
        catch (AdminException refused) when (_position is null || refused.Status < HttpStatusCode.InternalServerError)
        {
            if (following is not null)
            {
                await feed.EndAsync(cancellationToken);
            }

            if (!_isFallbackReported)
            {
                _isFallbackReported = true;
                messages.WriteLine(
                    SafeText.Of($"cairn mirror: the source has no usable change log ({refused.Message}). Comparing every minute instead."));
            }

            return null;
        }
    }

    private async Task ApplyChangesAsync(long position, CancellationToken cancellationToken)
    {
        long began = Stopwatch.GetTimestamp();
        while (_failed.Count == 0 || (_failed.Count <= MirrorReport.MaxFailures && Stopwatch.GetElapsedTime(began) < ComparePause))
        {
            ChangesReport report = await feed.ReadAsync(position, cancellationToken);
            if (!await CheckHistoryAsync(cancellationToken))
            {
                return;
            }

            _failed.UnionWith(await mirror.ApplyAsync(report.Changes.Select(change => change.Key), areLogged: true, cancellationToken));
            if (report.Position > position)
            {
                _position = position = report.Position;
                await feed.ConfirmAsync(position, cancellationToken);
            }

            await Task.Delay(report.IsEnd ? ChangePeriod : TimeSpan.Zero, cancellationToken);
        }
    }
}
