using System.Diagnostics;
using System.Net;
using Cairn.Cli.Output;
using Cairn.Client.Admin;

namespace Cairn.Cli.Mirror;

/// <summary>Keeps a mirror up to date by the source's change log, or by comparisons where there is none.</summary>
/// <remarks>
/// Steps: (1) follow the log; (2) compare, which covers everything before that; (3) apply changes and confirm them.
/// Failure: after a server was away it goes on at the confirmed position. Objects that failed are tried again every minute.
/// </remarks>
internal sealed class MirrorWatch(BucketMirror mirror, AdminClient log, string bucket, string follower, TextWriter messages)
{
    private static readonly TimeSpan ChangePeriod = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan ComparePause = TimeSpan.FromMinutes(1);

    private HashSet<string> _failed = [];

    /// <summary>All changes up to here were tried; null before the first comparison.</summary>
    private long? _position;

    private bool _isFallbackTold;

    /// <summary>Ends only by cancellation.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                FollowerReport? following = await TryFollowAsync(cancellationToken); // (1)
                if (following is { IsNew: false } && following.Position <= _position)
                {
                    _failed = [.. await mirror.ApplyAsync(_failed, cancellationToken)];
                }
                else
                {
                    _position = null;
                    _failed.UnionWith(await mirror.CompareAsync(cancellationToken)); // (2)
                    _position = following?.Position;
                }

                await (_position is { } position
                    ? ApplyChangesAsync(position, cancellationToken) // (3)
                    : Task.Delay(ComparePause, cancellationToken));
            }
            catch (Exception failure) when (BucketMirror.IsOfServer(failure) && !cancellationToken.IsCancellationRequested)
            {
                await messages.WriteLineAsync(SafeText.Of($"cairn mirror: {failure.Message} Trying again."));
                await Task.Delay(RetryPause, cancellationToken);
            }
        }
    }

    private async Task<FollowerReport?> TryFollowAsync(CancellationToken cancellationToken)
    {
        FollowerReport? following = null;
        try
        {
            following = await log.FollowAsync(follower, bucket, cancellationToken).WaitAsync(MirrorSide.Patience, cancellationToken);

            // Reading needs other rights than following.
            _ = await ReadAsync(following.Position, cancellationToken);
            return following;
        }
        catch (AdminException refused) when (_position is null || refused.Status < HttpStatusCode.InternalServerError)
        {
            await (following is null ? Task.CompletedTask : log.EndFollowingAsync(follower, cancellationToken));
            if (!_isFallbackTold)
            {
                _isFallbackTold = true;
                await messages.WriteLineAsync(
                    SafeText.Of($"cairn mirror: the source has no usable change log ({refused.Message}). Comparing every minute instead."));
            }

            return null;
        }
    }

    private Task<ChangesReport> ReadAsync(long position, CancellationToken cancellationToken) =>
        log.GetChangesAsync(follower, bucket, position, cancellationToken).WaitAsync(MirrorSide.Patience, cancellationToken);

    private async Task ApplyChangesAsync(long position, CancellationToken cancellationToken)
    {
        long began = Stopwatch.GetTimestamp();
        while (_failed.Count == 0 || (_failed.Count <= BucketMirror.MostFailures && Stopwatch.GetElapsedTime(began) < ComparePause))
        {
            ChangesReport report = await ReadAsync(position, cancellationToken);
            _failed.UnionWith(await mirror.ApplyAsync(report.Changes.Select(change => change.Key), cancellationToken));
            if (report.Position > position)
            {
                _position = position = report.Position;
                await log.ConfirmChangesAsync(follower, position, cancellationToken).WaitAsync(MirrorSide.Patience, cancellationToken);
            }

            await Task.Delay(report.IsEnd ? ChangePeriod : TimeSpan.Zero, cancellationToken);
        }
    }
}
