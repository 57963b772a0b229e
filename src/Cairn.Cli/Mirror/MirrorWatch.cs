using System.Diagnostics;
using System.Net;
using Cairn.Cli.Output;
using Cairn.Client.Admin;
using Cairn.Client.S3;

namespace Cairn.Cli.Mirror;

/// <summary>Keeps a mirror up to date by the source's change log, or by comparisons where there is none.</summary>
/// <remarks>
/// Steps: (1) follow the log; (2) compare, which covers everything before that; (3) apply changes and confirm them.
/// Failure: after a server was away it goes on at the confirmed position. Refused objects make another comparison due.
/// </remarks>
internal sealed class MirrorWatch(BucketMirror mirror, AdminClient log, string bucket, string follower, TextWriter messages)
{
    private static readonly TimeSpan ChangePeriod = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan ComparePause = TimeSpan.FromMinutes(1);

    private bool _isComparisonDue = true;
    private bool _isFallbackTold;

    /// <summary>Whether a server caused the failure, by its answer or its silence.</summary>
    public static bool IsOfServer(Exception failure) =>
        failure is S3Exception or AdminException or HttpRequestException or IOException or TimeoutException or OperationCanceledException;

    /// <summary>Ends only by cancellation.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                FollowerReport? following = await TryFollowAsync(cancellationToken); // (1)
                _isComparisonDue |= following is not { IsNew: false };
                _isComparisonDue = _isComparisonDue && await mirror.CompareAsync(cancellationToken) > 0; // (2)
                await (following is null
                    ? Task.Delay(ComparePause, cancellationToken)
                    : ApplyChangesAsync(following.Position, cancellationToken)); // (3)
            }
            catch (Exception failure) when (IsOfServer(failure) && !cancellationToken.IsCancellationRequested)
            {
                // The follower was given up, or the bucket is gone: the log does not tell what was missed.
                _isComparisonDue |= failure is AdminException { Status: HttpStatusCode.NotFound };
                await messages.WriteLineAsync(SafeText.Of($"cairn mirror: {failure.Message} Trying again."));
                await Task.Delay(RetryPause, cancellationToken);
            }
        }
    }

    private async Task<FollowerReport?> TryFollowAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await log.FollowAsync(follower, bucket, cancellationToken).WaitAsync(MirrorSide.Patience, cancellationToken);
        }
        catch (AdminException refused)
        {
            if (!_isFallbackTold)
            {
                _isFallbackTold = true;
                await messages.WriteLineAsync(
                    SafeText.Of($"cairn mirror: the source offers no change log ({refused.Message}). Comparing every minute instead."));
            }

            return null;
        }
    }

    private async Task ApplyChangesAsync(long position, CancellationToken cancellationToken)
    {
        long began = Stopwatch.GetTimestamp();
        while (!_isComparisonDue || Stopwatch.GetElapsedTime(began) < ComparePause)
        {
            ChangesReport report =
                await log.GetChangesAsync(follower, bucket, position, cancellationToken).WaitAsync(MirrorSide.Patience, cancellationToken);
            _isComparisonDue |= await mirror.ApplyAsync(report.Changes.Select(change => change.Key), cancellationToken) > 0;
            if (report.Position > position)
            {
                position = report.Position;
                await log.ConfirmChangesAsync(follower, position, cancellationToken).WaitAsync(MirrorSide.Patience, cancellationToken);
            }

            await Task.Delay(report.IsEnd ? ChangePeriod : TimeSpan.Zero, cancellationToken);
        }
    }
}
