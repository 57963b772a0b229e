namespace Cairn.SystemTests.Harness;

/// <summary>Admits jobs of different costs, so that their sum stays within a capacity.</summary>
/// <remarks>
/// Invariants: a job that exceeds the capacity runs alone. The most expensive waiting job goes first. Cheaper jobs pass
/// it only while they leave enough capacity for it, so they fill the machine without starving it.
/// </remarks>
internal sealed class LoadBudget(int capacity)
{
    private readonly Lock _gate = new();
    private readonly List<int> _running = [];
    private readonly List<(int Cost, TaskCompletionSource Turn)> _waiting = [];

    public Task EnterAsync(int cost)
    {
        TaskCompletionSource turn = new(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_gate)
        {
            _waiting.Add((cost, turn));
            Admit();
        }

        return turn.Task;
    }

    public void Leave(int cost)
    {
        lock (_gate)
        {
            _running.Remove(cost);
            Admit();
        }
    }

    private void Admit()
    {
        // The cost of the first job that has to keep waiting.
        int reserved = 0;
        foreach (var job in _waiting.OrderByDescending(job => job.Cost).ToArray())
        {
            bool fits = _running.Count == 0 || _running.Sum() + job.Cost <= capacity;
            int passing = _running.Where(cost => cost <= job.Cost).Sum() + job.Cost;
            if (fits && (reserved == 0 || passing + reserved <= capacity))
            {
                _waiting.Remove(job);
                _running.Add(job.Cost);
                job.Turn.SetResult();
            }
            else
            {
                reserved = Math.Max(reserved, job.Cost);
            }
        }
    }
}
