using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Smoke;

[Trait("suite", "gate")]
public sealed class LoadBudgetTests
{
    [Fact]
    public void Single_nodes_pass_a_waiting_cluster_only_while_they_leave_capacity_for_it()
    {
        LoadBudget budget = new(capacity: 9);
        Task[] turns = [.. ((int[])[5, 6, 2, 2]).Select(budget.EnterAsync)];
        Assert.Equal([true, false, true, false], turns.Select(turn => turn.IsCompleted));

        budget.Leave(5);
        Assert.Equal([true, true, true, false], turns.Select(turn => turn.IsCompleted));
    }

    [Fact]
    public void Every_job_runs_and_only_a_lone_one_exceeds_the_capacity()
    {
        Random random = new(1);
        LoadBudget budget = new(capacity: 9);
        List<(int Cost, Task Turn)> jobs =
            [.. Enumerable.Range(0, 200).Select(_ => random.Next(2, 12)).Select(cost => (cost, budget.EnterAsync(cost)))];
        while (jobs.Count > 0)
        {
            var running = jobs.FindAll(job => job.Turn.IsCompleted);
            Assert.NotEmpty(running);
            Assert.True(running.Count == 1 || running.Sum(job => job.Cost) <= 9);

            var ended = running[random.Next(running.Count)];
            jobs.Remove(ended);
            budget.Leave(ended.Cost);
        }
    }
}
