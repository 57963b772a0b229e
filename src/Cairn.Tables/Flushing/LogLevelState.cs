using Cairn.Tables.Log;

namespace Cairn.Tables.Flushing;

/// <summary>What a node knows of one table's log. Times are timestamps of the node's steady clock.</summary>
internal sealed class LogLevelState
{
    /// <summary>Since when the log has not been folded.</summary>
    public required long Since { get; set; }

    /// <summary>An object of that time. When it is gone, somebody has folded the log.</summary>
    public LogEntry? Oldest { get; set; }

    /// <summary>A log whose fold has failed is left alone until then.</summary>
    public long RestsUntil { get; set; } = long.MinValue;

    /// <summary>What the last look has counted, by lane.</summary>
    public Dictionary<string, LaneCount> Lanes { get; set; } = [];

    public int Objects { get; set; }

    public long SizeBytes { get; set; }

    public long Rows { get; set; }

    /// <summary>The log comes from a copy and has not been flushed here, so most of its objects may be leftovers.</summary>
    public bool IsInherited { get; set; }

    /// <summary>A round is looking at the log or flushing it, so later rounds leave it alone.</summary>
    public bool IsBusy { get; set; }

    /// <summary>Rows that this node has taken since the last listing.</summary>
    public long NewRows { get; set; }
}
