using Cairn.Objects.Layout;
using Microsoft.Extensions.Logging;

namespace Cairn.Objects.Rebalance;

/// <summary>Counts and logs what this node does for a change of the erasure code.</summary>
/// <remarks>Concurrency: any caller.</remarks>
internal sealed class RecodeProgress(ILogger logger)
{
    private readonly Lock _gate = new();
    private RecodeCounts _counts;
    private long _codeEpoch;
    private CodeChangeStage? _stage;

    public RecodeCounts Counts
    {
        get
        {
            lock (_gate)
            {
                return _counts;
            }
        }
    }

    /// <summary>Logs a stage that is new to this node. A new change resets the counts.</summary>
    public void Follow(StoreLayout layout)
    {
        lock (_gate)
        {
            CodeChange? change = layout.CodeChange;
            if (layout.Progress.CodeEpoch != _codeEpoch)
            {
                _codeEpoch = layout.Progress.CodeEpoch;
                _counts = default;
                _stage = null;
            }

            if (change?.Stage == _stage)
            {
                return;
            }

            _stage = change?.Stage;
            _counts = _counts with { WaitsFor = null };
            if (change is null)
            {
                Log.CodeChanged(logger, layout.Standard, _counts.Objects, _counts.Bytes);
                return;
            }

            string stage = Describe(change.Stage);
            Log.StageBegan(logger, change.OldStandard, layout.Standard, stage);
        }
    }

    public void CountRecoded(long bytes)
    {
        lock (_gate)
        {
            _counts = _counts with { Objects = _counts.Objects + 1, Bytes = _counts.Bytes + bytes };
        }
    }

    public void CountLost(string name)
    {
        Log.CannotRecode(logger, name);
        lock (_gate)
        {
            _counts = _counts with { Lost = _counts.Lost + 1 };
        }
    }

    /// <summary>Records what holds up the work, or with null that nothing does.</summary>
    public void Wait(string? obstacle)
    {
        lock (_gate)
        {
            if (obstacle is not null && obstacle != _counts.WaitsFor)
            {
                Log.ChangeWaits(logger, obstacle);
            }

            _counts = _counts with { WaitsFor = obstacle };
        }
    }

    private static string Describe(CodeChangeStage stage) => stage switch
    {
        CodeChangeStage.Announced => "stage 1 of 3, preparing the drives",
        CodeChangeStage.Encoding => "stage 2 of 3, re-encoding the stored data",
        _ => "stage 3 of 3, copying the records to all drives",
    };
}
