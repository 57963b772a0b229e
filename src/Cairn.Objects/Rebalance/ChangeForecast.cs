using Cairn.Objects.Layout;
using Cairn.Primitives.Jobs;

namespace Cairn.Objects.Rebalance;

/// <summary>Estimates when a move, or the present stage of a code change, will end in the whole store.</summary>
/// <remarks>
/// The layout says how much is left, so that is right after any restart. A batch of a move can take hours, and
/// meanwhile the node assumes that the other nodes advance through their parts of it as it does.
/// Concurrency: any caller.
/// </remarks>
internal sealed class ChangeForecast(TimeProvider time)
{
    private readonly Lock _gate = new();
    private readonly RemainingTime _remaining = new(time);
    private long? _task;
    private bool _isRecoding;
    private int _leftAtStart;
    private int _left;
    private int _underWay;
    private bool _isFilling;
    private bool _hasCopied;

    /// <summary>Takes the progress from a layout. Call this between two batches.</summary>
    public void Follow(StoreLayout layout)
    {
        CodeChange? stage = layout is { IsMoving: false, CodeChange.Stage: not CodeChangeStage.Announced }
            ? layout.CodeChange
            : null;
        int left = stage is null ? layout.PositionsLeft : StoreLayout.PartitionCount - stage.Done.Count;
        long? task = left == 0 || layout.IsStopped ? null : stage?.Since ?? MoveNote.Identify(layout);
        lock (_gate)
        {
            if (task != _task || left > _left)
            {
                _task = task;
                _leftAtStart = left;
                _hasCopied = false;
                _remaining.Begin(0);
            }

            _isRecoding = stage is not null;
            _isFilling = false;
            _left = left;
            _underWay = layout.Progress.Joints.Count;
            _remaining.Note(_leftAtStart - left);
        }
    }

    /// <param name="part">How much of its batch this node has copied, between 0 and 1.</param>
    /// <param name="wasThere">The latest value needed no copying.</param>
    public void NoteFilled(double part, bool wasThere)
    {
        lock (_gate)
        {
            _isFilling = true;
            _hasCopied |= !wasThere;
            double done = _leftAtStart - _left + (part * _underWay);
            if (_hasCopied)
            {
                _remaining.Note(done);
            }
            else
            {
                // What arrived before a restart says nothing about the rate.
                _remaining.Begin(done);
            }
        }
    }

    public JobProgress Measure()
    {
        lock (_gate)
        {
            if (_task is null)
            {
                return default;
            }

            // A node that copies nothing sees only whole batches, so it leaves the estimate to the others.
            TimeSpan? remaining = _isRecoding || _isFilling ? _remaining.Estimate(_leftAtStart) : null;
            double? share = _isRecoding ? 1 - ((double)_left / StoreLayout.PartitionCount) : null;
            return new JobProgress(share, remaining);
        }
    }
}
