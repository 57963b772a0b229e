namespace Cairn.Objects.Changes;

/// <summary>Reads the log from its current end, for a client that wants changes only while it is connected.</summary>
/// <remarks>
/// The listeners of all nodes share one follower, which they keep a minute or two behind their own positions. A listener therefore
/// needs no queue, and leaves nothing behind when its node dies: the follower expires once no listener moves it.
/// Concurrency: one caller at a time.
/// </remarks>
internal sealed class ChangeListener(ChangeLog log, TimeProvider time)
{
    public const string Follower = ChangeLog.OwnPrefix + "listeners";

    /// <summary>The follower expires after this time. It is several times the interval at which listeners move the follower.</summary>
    public static readonly TimeSpan MostSilence = TimeSpan.FromMinutes(5);

    private static readonly TimeSpan Lag = TimeSpan.FromMinutes(1);

    private ChangeCursor _cursor = new(log, Follower, 0);
    private (long Position, long Time) _earlier;

    /// <returns>Null on success. Otherwise a sentence that says why listening is not possible now.</returns>
    public async ValueTask<string?> StartAsync(CancellationToken cancellationToken)
    {
        if (await log.EnsureOwnAsync(Follower, cancellationToken) is { } problem)
        {
            return problem;
        }

        ObjectResult<long> end = await log.FindEndAsync(cancellationToken);
        _cursor = new ChangeCursor(log, Follower, end.Value);
        _earlier = (end.Value, time.GetTimestamp());

        // The follower must also move if every listener leaves before the lag has passed. The log grows by up to four segments a second.
        ObjectError error = end.IsOk ? await KeepAsync(end.Value - (long)(4 * Lag.TotalSeconds), cancellationToken) : end.Error;
        return error == ObjectError.None ? null : StoreFailures.Describe(error);
    }

    /// <summary>Returns the next changes, or none at the end of the log.</summary>
    /// <exception cref="IOException">Too few drives respond, or this listener was too slow and has missed changes.</exception>
    public async ValueTask<IReadOnlyList<ObjectChange>> ReadAsync(CancellationToken cancellationToken)
    {
        if (time.GetElapsedTime(_earlier.Time) >= Lag)
        {
            await KeepAsync(_earlier.Position, cancellationToken);
            _earlier = (_cursor.Position, time.GetTimestamp());
        }

        if (_cursor.IsIdle)
        {
            return [];
        }

        ChangePage page = (await _cursor.ReadAsync(cancellationToken)).Demand();
        if (page.HasGap)
        {
            throw new IOException("The listener has fallen behind the change log and has missed changes.");
        }

        _cursor.AdvanceTo(page.Position);
        return page.Changes;
    }

    private async ValueTask<ObjectError> KeepAsync(long position, CancellationToken cancellationToken) =>
        (time.GetUtcNow() - (await log.FindStateAsync(cancellationToken)).Value?.Find(Follower)?.Seen)?.Duration() < Lag
            ? ObjectError.None
            : await log.ConfirmAsync(Follower, position, cancellationToken);
}
