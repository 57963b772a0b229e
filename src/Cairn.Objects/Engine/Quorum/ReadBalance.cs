using Cairn.Drives;

namespace Cairn.Objects.Engine.Quorum;

/// <summary>Moves a read from a drive that would keep it waiting to one that is much quicker.</summary>
/// <remarks>
/// Purpose: unlike a hedge, this costs no second read. It keeps all disks at work, and keeps reads away from a drive
/// that crawls. Small differences are ignored, because the usual drives may have the data cached and need no decoding.
/// </remarks>
internal readonly struct ReadBalance(Partition partition, DriveCall call)
{
    /// <summary>A drive counts as much quicker than another if it takes this many times less.</summary>
    public const int Factor = 4;

    // Several seeks of a hard disk, and more than the queue of an SSD.
    private static readonly TimeSpan MinGain = TimeSpan.FromMilliseconds(50);

    /// <summary>Replaces those of the chosen drives for which a spare one is much quicker.</summary>
    /// <param name="chosen">The drives that the read prefers.</param>
    /// <param name="spare">The drives that may replace them.</param>
    /// <param name="isCostly">A change wastes work, so only a slow drive is replaced, and not a busy one.</param>
    public PositionSet Apply(PositionSet chosen, PositionSet spare, bool isCostly = false)
    {
        PositionSet result = chosen;
        foreach (int position in chosen)
        {
            if (QueueAt(position).Backlog <= MinGain || FindQuickest(spare) is not { } other || !IsPrompt(other))
            {
                continue;
            }

            // The busy drive may have the data cached, so the read moves only to use time that would be idle.
            bool isFree = !isCostly && GetWait(other) <= MinGain && !partition.Drives[other].Timing.IsWritingShards;
            if (IsMuchBusier(position, other) && (isFree || IsMuchSlower(position, other)))
            {
                result = result.Without(position).With(other);
                spare = spare.Without(other);
            }
        }

        return result;
    }

    /// <summary>Whether a new call would wait much longer at a position than at another.</summary>
    public bool IsMuchBusier(int position, int other) =>
        QueueAt(position).ExpectedWait > MinGain + (Factor * GetWait(other));

    /// <summary>Whether a drive completes calls much more slowly than another, whatever their queues.</summary>
    public bool IsMuchSlower(int position, int other) =>
        QueueAt(position).Pace > MinGain + (Factor * QueueAt(other).Pace);

    /// <summary>Selects up to the given number of positions, the quickest first.</summary>
    public PositionSet SelectQuickest(PositionSet among, int count, int start = 0)
    {
        PositionSet chosen = default;
        while (chosen.Count < count && FindQuickest(among - chosen, start) is { } position)
        {
            chosen = chosen.With(position);
        }

        return chosen;
    }

    /// <summary>Returns the position that will respond first. Among equals, it is the next from the start.</summary>
    public int? FindQuickest(PositionSet among, int start = 0)
    {
        int? quickest = null;
        long best = long.MaxValue;
        foreach (int position in among)
        {
            long rank = IsPrompt(position) ? GetWait(position).Ticks * 2 / MinGain.Ticks
                : partition.Drives[position].Timing is { IsLate: false, IsAside: false } ? long.MaxValue - 2
                : long.MaxValue - 1;
            if (rank < best || (rank == best && quickest < start && position >= start))
            {
                best = rank;
                quickest = position;
            }
        }

        return quickest;
    }

    /// <summary>Returns how long a substitute at this position is expected to take.</summary>
    public TimeSpan GetWait(int position) =>
        new(Math.Max(QueueAt(position).ExpectedWait.Ticks, QueueAt(position).Silence.Ticks));

    /// <summary>Whether the drive is complete and nothing suggests that it hangs.</summary>
    private bool IsPrompt(int position) =>
        partition.Drives[position] is { State: DriveState.Online, IsAside: false, Timing.IsLate: false };

    private CallQueue QueueAt(int position) => partition.Drives[position].Timing.QueueOf(call);
}
