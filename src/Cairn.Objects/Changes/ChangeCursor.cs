namespace Cairn.Objects.Changes;

/// <summary>A reader's position in the change log.</summary>
/// <remarks>
/// Steps: (1) read the next page; (2) process it; (3) advance the cursor; (4) confirm from time to time, so that the log can be trimmed.
/// Invariants: reading does not move the cursor, so a reader that fails in step 2 gets the same page again.
/// Gaps: if the log no longer offers the segment after the cursor, the page starts later and has <see cref="ChangePage.HasGap"/> set.
/// Concurrency: one caller at a time. Several cursors may read for the same follower.
/// See: docs/design/change-log.md.
/// </remarks>
/// <param name="log">The change log.</param>
/// <param name="follower">The name of a registered follower.</param>
/// <param name="start">The cursor reads what comes after this position. Null means the follower's confirmed position.</param>
public sealed class ChangeCursor(ChangeLog log, string follower, long? start)
{
    private long? _position = start;

    // The state of the notifications before the last read, if that read found the end of the log.
    private (long Count, long Time)? _idleSince;

    /// <summary>The reader has processed the log up to this position. Without a start, it is 0 until the cursor first advances.</summary>
    public long Position => _position ?? 0;

    /// <summary>True if the last read found the end of the log, and there is no reason to read again yet.</summary>
    /// <remarks>This only looks at memory. Notifications can be lost, so it also turns false after a timeout.</remarks>
    public bool IsIdle => _idleSince is { } mark && !log.News.HasAnySince(mark);

    /// <summary>Reads the page after the cursor, without moving the cursor.</summary>
    /// <returns>A page, which is empty at the end of the log; NoSuchDocument if the follower is unknown; or ReadQuorumLost.</returns>
    public async ValueTask<ObjectResult<ChangePage>> ReadAsync(CancellationToken cancellationToken)
    {
        // The mark is taken first, so that a segment written during the read ends the idle state.
        (long Count, long Time) mark = log.News.GetMark();
        ObjectResult<ChangePage> page = await log.ReadAsync(follower, _position, cancellationToken);
        _idleSince = page.Value is { Changes.Count: 0, HasGap: false } ? mark : null;
        return page;
    }

    /// <summary>Waits while the cursor is idle, but no longer than a timeout.</summary>
    public Task WaitAsync(TimeSpan timeout, CancellationToken cancellationToken) =>
        _idleSince is { } mark ? log.News.WaitAsync(mark, timeout, cancellationToken) : Task.CompletedTask;

    /// <summary>Records that the log has been processed up to a position. The cursor never moves backwards.</summary>
    public void AdvanceTo(long position)
    {
        if (_position is null || position > _position)
        {
            _position = position;
        }
    }

    /// <summary>Durably moves the follower up to the cursor. The log may then drop everything up to there.</summary>
    /// <returns>NoSuchDocument if the follower or the position is unknown, or a quorum error.</returns>
    public ValueTask<ObjectError> ConfirmAsync(CancellationToken cancellationToken) =>
        log.ConfirmAsync(follower, Position, cancellationToken);
}
