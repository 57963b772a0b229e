namespace Cairn.Objects.Changes;

/// <summary>Reads the log from now on, for a client that wants changes only while it is connected.</summary>
/// <remarks>
/// All listeners of all nodes share one follower, which they keep a minute or two behind themselves. So a listener needs no queue,
/// and leaves nothing behind when its node dies: the follower lapses when nobody moves it.
/// Concurrency: one caller at a time.
/// </remarks>
internal sealed class ChangeListener(ChangeLog log, TimeProvider time)
{
    public const string Follower = ChangeLog.OwnPrefix + "listeners";

    /// <summary>Several times the lag, after which a listener shows itself.</summary>
    public static readonly TimeSpan MostSilence = TimeSpan.FromMinutes(5);

    private static readonly TimeSpan Lag = TimeSpan.FromMinutes(1);

    private long _position;
    private (long Position, long Time) _earlier;
    private (long, long)? _idle;

    /// <returns>Null, or in a sentence why nobody can listen now.</returns>
    public async ValueTask<string?> StartAsync(CancellationToken cancellationToken)
    {
        if (await log.EnsureOwnAsync(Follower, cancellationToken) is { } problem)
        {
            return problem;
        }

        ObjectResult<long> end = await log.FindEndAsync(cancellationToken);
        _position = end.Value;
        _earlier = (_position, time.GetTimestamp());

        // Listeners that each stay for less than the lag must move the follower too. Four segments are written in a second.
        return end.IsOk && await KeepAsync(_position - (long)(4 * Lag.TotalSeconds), cancellationToken)
            ? null
            : "Too few drives are responding. Try again.";
    }

    /// <summary>The next changes; none at the end of the log.</summary>
    /// <exception cref="IOException">Too few drives answer, or this listener was too slow and has missed changes.</exception>
    public async ValueTask<IReadOnlyList<ObjectChange>> ReadAsync(CancellationToken cancellationToken)
    {
        if (time.GetElapsedTime(_earlier.Time) >= Lag)
        {
            await KeepAsync(_earlier.Position, cancellationToken);
            _earlier = (_position, time.GetTimestamp());
        }

        if (_idle is { } mark && !log.News.HasAnySince(mark))
        {
            return [];
        }

        mark = log.News.GetMark();
        ChangePage page = (await log.ReadAsync(Follower, _position, cancellationToken)).Demand();
        if (page.Position != _position + Math.Sign(page.Changes.Count))
        {
            throw new IOException("The listener has fallen behind the change log.");
        }

        (_position, _idle) = (page.Position, page.Changes.Count == 0 ? mark : null);
        return page.Changes;
    }

    private async ValueTask<bool> KeepAsync(long position, CancellationToken cancellationToken) =>
        time.GetUtcNow() - (await log.FindStateAsync(cancellationToken)).Value?.Find(Follower)?.Seen < Lag
        || await log.ConfirmAsync(Follower, position, cancellationToken) == ObjectError.None;
}
