namespace Cairn.SystemTests.Chaos;

/// <summary>One occurrence of a fault: its victim, its random choices, and the ways to let it last.</summary>
internal sealed record ChaosStrike(
    ChaosFault Fault, ChaosNode Victim, ChaosCluster Cluster, ChaosVerdicts Verdicts, Random Random)
{
    /// <summary>Whether the fault lasts until the verdict reports it. Otherwise it may end unnoticed.</summary>
    public bool IsLasting { get; init; }

    /// <summary>A fault of another node, which <see cref="HoldAsync"/> inflicts; null if there is none.</summary>
    public Func<Task>? Second { get; init; }

    public ChaosNode[] Others => [.. Cluster.Nodes.Where(node => node != Victim)];

    public T Pick<T>(IReadOnlyList<T> choices) => choices[Random.Next(choices.Count)];

    /// <summary>If the fault is a lasting one, waits until these nodes report it.</summary>
    public Task ExpectReportAsync(IReadOnlyList<ChaosNode> witnesses) =>
        IsLasting ? Verdicts.ExpectReportAsync(Fault.Name, witnesses) : Task.CompletedTask;

    /// <summary>Lets the fault last for a random time, and then during the second fault if there is one.</summary>
    public async Task HoldAsync()
    {
        await HoldAloneAsync();
        if (Second is not null)
        {
            await Second();
        }
    }

    /// <summary>Lets the fault last for a random time. Only the long times reach the timeouts.</summary>
    public Task HoldAloneAsync()
    {
        int minMs = IsLasting ? 2_000 : 0;
        int spreadMs = Pick([300, 3_000, 10_000]);
        return Task.Delay(minMs + Random.Next(spreadMs));
    }
}
