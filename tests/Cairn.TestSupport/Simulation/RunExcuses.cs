namespace Cairn.TestSupport.Simulation;

/// <summary>Counts the excuses of one run, and withholds them during its calm phases.</summary>
/// <remarks>Invariants: the counts depend only on the seed, and the run never acts on them before its end.</remarks>
internal sealed class RunExcuses(World world)
{
    private readonly Dictionary<Excuse, long> _counts = [];

    /// <summary>Whether a calm phase is in progress.</summary>
    public bool IsCalm { get; private set; }

    public bool HasBeenCalm { get; private set; }

    /// <summary>Runs requests that must succeed. Any use of an excuse meanwhile fails the run.</summary>
    public async Task RunCalmPhaseAsync(Func<Task> requests)
    {
        world.Record("run", "begins a calm phase");
        IsCalm = true;
        await requests();
        IsCalm = false;
        HasBeenCalm = true;
    }

    public void Count(Excuse excuse)
    {
        if (IsCalm)
        {
            throw world.Fail($"The calm phase needs the excuse {excuse.Name}.\n{Environment.StackTrace}");
        }

        _counts[excuse] = _counts.GetValueOrDefault(excuse) + 1;
    }

    /// <summary>Ends a run that has passed all other checks, so that a bound never hides another violation.</summary>
    /// <exception cref="SimulationFailure">The run has used an excuse too often.</exception>
    public void Conclude()
    {
        foreach (Excuse excuse in Excuse.All)
        {
            long count = _counts.GetValueOrDefault(excuse);
            if (count > excuse.MaxPerRun)
            {
                throw world.Fail(
                    $"The excuse {excuse.Name} was used {count} times, but its bound for a run is {excuse.MaxPerRun}.");
            }
        }

        ExcuseTally.OfProcess.Add(_counts);
        ExcuseTally.OfSweep?.Add(_counts);
        _counts.Clear();
    }
}
