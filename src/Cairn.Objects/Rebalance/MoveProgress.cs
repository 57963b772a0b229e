using Cairn.Objects.Healing;
using Cairn.Objects.Layout;
using Cairn.Primitives.Scheduling;

namespace Cairn.Objects.Rebalance;

/// <summary>Counts what this node has done for the latest move, across pauses and restarts.</summary>
/// <remarks>Concurrency: the mover calls one method at a time, but any caller may count and read.</remarks>
internal sealed class MoveProgress(TimeProvider time, MoveNote note)
{
    /// <summary>A drive that hangs must not hold up the move, which may be meant to replace it.</summary>
    private static readonly TimeSpan NoteTimeout = TimeSpan.FromSeconds(2);

    private readonly Lock _gate = new();
    private MoveCounts _counts;
    private long? _runningSince;
    private long? _move;
    private Task _saving = Task.CompletedTask;

    public MoveCounts Counts
    {
        get
        {
            lock (_gate)
            {
                return _runningSince is { } since
                    ? _counts with { Elapsed = _counts.Elapsed + time.GetElapsedTime(since) }
                    : _counts;
            }
        }
    }

    /// <summary>Starts or continues to count for the move of this layout.</summary>
    public async ValueTask BeginAsync(StoreLayout layout, CancellationToken cancellationToken)
    {
        long move = MoveNote.Identify(layout);
        if (move != _move)
        {
            Task<MoveCounts> reading = note.ReadAsync(move, cancellationToken).AsTask();
            MoveCounts earlier = await reading.EndsWithinAsync(NoteTimeout, time) ? await reading : default;
            lock (_gate)
            {
                _move = move;
                _counts = earlier;
                _runningSince = null;
            }
        }

        lock (_gate)
        {
            _runningSince ??= time.GetTimestamp();
        }
    }

    /// <summary>Stops the clock, because the move is paused or complete.</summary>
    public void Pause()
    {
        lock (_gate)
        {
            _counts = Counts;
            _runningSince = null;
        }
    }

    /// <summary>Forgets the stored counts, because a later move can have the same destination.</summary>
    public async ValueTask FinishAsync(CancellationToken cancellationToken)
    {
        if (Counts.Positions > 0)
        {
            await SaveAsync(default, cancellationToken);
        }

        _move = null;
    }

    public async ValueTask CountPositionsAsync(int arrived, CancellationToken cancellationToken)
    {
        if (arrived == 0)
        {
            return;
        }

        lock (_gate)
        {
            _counts = _counts with { Positions = _counts.Positions + arrived };
        }

        await SaveAsync(Counts, cancellationToken);
    }

    public void Count(HealOutcome outcome)
    {
        if (outcome.Verdict == HealVerdict.Healed)
        {
            lock (_gate)
            {
                _counts = _counts with { Objects = _counts.Objects + 1, Bytes = _counts.Bytes + outcome.Bytes };
            }
        }
    }

    private async ValueTask SaveAsync(MoveCounts counts, CancellationToken cancellationToken)
    {
        if (_move is { } move && _saving.IsCompleted)
        {
            _saving = note.WriteAsync(move, counts, cancellationToken);
            await _saving.EndsWithinAsync(NoteTimeout, time);
        }
    }
}
