using System.Diagnostics;

namespace Cairn.SystemTests.Chaos;

/// <summary>Inflicts the faults of one weight in passes. Each pass has every fault once, in a random order.</summary>
/// <remarks>
/// Invariants: at most two nodes have a fault at a time, unless a single fault affects the whole cluster. At most one
/// node lacks acknowledged data. A fault that the verdict must report begins in a healthy store and has no second fault
/// until it is reported, so that nothing else can explain the report.
/// Failure: a violation leaves its fault in place, and the disposal of the cluster removes it.
/// </remarks>
internal sealed class ChaosNemesis(
    ChaosCluster cluster, ChaosVerdicts verdicts, ChaosHistory history, IReadOnlyList<ChaosFault> faults, int seed)
{
    private readonly Random _random = new(seed);
    private readonly ChaosFault[] _lightFaults = [.. faults.Where(fault => fault.Weight == FaultWeight.Light)];

    /// <summary>Runs one whole pass, continues until the time is up, and waits until the store is healthy.</summary>
    public async Task RunAsync(FaultWeight weight, TimeSpan minLength, CancellationToken cancellationToken)
    {
        var clock = Stopwatch.StartNew();
        ChaosFault[] order = [.. faults.Where(fault => fault.Weight == weight)];
        bool needsCalm = false;
        for (int round = 0; round < order.Length || clock.Elapsed < minLength; round++)
        {
            if (round % order.Length == 0)
            {
                _random.Shuffle(order);
            }

            ChaosFault fault = order[round % order.Length];
            bool isLasting = round < order.Length || _random.Next(3) == 0;
            bool isHeavy = fault.Weight == FaultWeight.Heavy;
            if (needsCalm || isHeavy || (isLasting && fault.IsReported))
            {
                await verdicts.ExpectCalmAsync();
            }

            await Task.Delay(_random.Next(200, 3_000), cancellationToken);
            await InflictAsync(Plan(fault, isLasting));
            needsCalm = isHeavy;
        }

        await verdicts.ExpectCalmAsync();
    }

    private ChaosStrike Plan(ChaosFault fault, bool isLasting)
    {
        ChaosNode victim = cluster.Nodes[_random.Next(cluster.Nodes.Count)];
        ChaosStrike first = new(fault, victim, cluster, verdicts, _random) { IsLasting = isLasting };
        if (_lightFaults.Length == 0 || _random.Next(2) == 0)
        {
            return first;
        }

        ChaosStrike second = new(first.Pick(_lightFaults), first.Pick(first.Others), cluster, verdicts, _random);
        return first with { Second = () => InflictAsync(second) };
    }

    private async Task InflictAsync(ChaosStrike strike)
    {
        strike.Victim.AssertAlive();
        history.Fault(strike.Fault.Name, strike.Victim.ToString());
        await strike.Fault.InflictAsync(strike);
        history.Remark($"{strike.Fault.Name} of {strike.Victim} is over");
    }
}
