namespace Cairn.Objects.Engine.Quorum;

/// <summary>Limits how many shards may still be on their way to one drive after their uploads have gone on without them.</summary>
/// <remarks>
/// Purpose: a drive that is merely far away catches up, so uploads need not wait for it. A drive that cannot keep up would fall
/// ever further behind, and healing would cross the same slow link. The limit then falls to zero, and uploads wait for the drive.
/// Concurrency: any caller.
/// </remarks>
internal sealed class LateShardLimit
{
    private const int MaxShards = 32;

    // A slower shard would miss the commit of its version, and be reported for healing.
    private static readonly TimeSpan QuickSeal = TimeSpan.FromMilliseconds(600);

    private readonly Lock _gate = new();
    private int _limit = 2;
    private int _shards;

    /// <summary>Counts a late shard, unless the limit is reached. If this returns true, the caller must call Exit.</summary>
    public bool TryEnter()
    {
        lock (_gate)
        {
            bool isAdmitted = _shards < _limit;
            _shards += isAdmitted ? 1 : 0;
            return isAdmitted;
        }
    }

    public void Exit()
    {
        lock (_gate)
        {
            _shards--;
        }
    }

    /// <summary>Records how long the drive took to make a shard durable, whether or not the upload waited for it.</summary>
    public void NoteSeal(TimeSpan latency)
    {
        lock (_gate)
        {
            // The limit rises only while it is in use. Otherwise a drive that becomes slow would get a long backlog at once.
            _limit = latency > QuickSeal ? _limit / 2 : _shards >= _limit ? Math.Min(_limit + 1, MaxShards) : _limit;
        }
    }
}
