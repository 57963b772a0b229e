namespace Cairn.Federation.Streams;

/// <summary>Issues this site's marks: times at which the log had, up to some position, all that the site had acknowledged.</summary>
/// <remarks>Cost: one at a time, and only while another site pulls. Nothing is written. Concurrency: any caller.</remarks>
internal sealed class LogMarks(SiteContext site, SiteWork work)
{
    private const int MostKept = 256;

    private static readonly TimeSpan Period = TimeSpan.FromMilliseconds(900);

    private readonly Lock _gate = new();

    // The oldest is first. The times are timestamps, so no wall clock takes part.
    private readonly List<(long Time, long Position)> _marks = [];
    private long? _begun;
    private bool _isRunning;

    /// <summary>Starts the next mark if it is due.</summary>
    public void Want()
    {
        long now = site.Time.GetTimestamp();
        lock (_gate)
        {
            if (_isRunning || (_begun is { } begun && site.Time.GetElapsedTime(begun) < Period))
            {
                return;
            }

            (_isRunning, _begun) = (true, now);
        }

        work.Start(async stopping =>
        {
            long? position = null;
            try
            {
                position = await site.Store.Changes.FindCompleteAsync(stopping);
            }
            finally
            {
                End(now, position);
            }
        });
    }

    /// <summary>Returns the timestamp of the latest mark that a reader has reached at a position, or null.</summary>
    public long? Find(long position)
    {
        lock (_gate)
        {
            return _marks.FindLastIndex(mark => mark.Position <= position) is >= 0 and var index ? _marks[index].Time : null;
        }
    }

    private void End(long time, long? position)
    {
        lock (_gate)
        {
            _isRunning = false;
            if (position is not { } end)
            {
                return;
            }

            _marks.RemoveAll(mark => mark.Position >= end);
            _marks.Add((time, end));

            // A reader that is far behind still finds marks, only fewer.
            for (int index = _marks.Count > MostKept ? _marks.Count - 2 : 0; index > 0; index -= 2)
            {
                _marks.RemoveAt(index);
            }
        }
    }
}
