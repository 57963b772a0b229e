using Cairn.Sql.Execution;
using Xunit;

namespace Cairn.UnitTests.Sql;

public sealed class WorkerLimitsTests
{
    [Theory]
    [InlineData(138, 1)]
    [InlineData(511, 1)]
    [InlineData(512, 2)]
    [InlineData(1300, 3)]
    public void The_number_of_workers_follows_from_a_small_share_and_queries_and_flushes_use_the_same_ones(long shareMiB, int workers)
    {
        WorkerLimits query = WorkerLimits.Plan(1L << 30, shareMiB << 20, maxWorkers: 4);
        Assert.Equal(workers, (shareMiB << 20) / query.ProcessBytes);
        Assert.InRange(query.StatementBytes, 64 << 20, query.ProcessBytes * 4 / 5);
        Assert.Equal(query, WorkerLimits.Plan(2L << 30, shareMiB << 20, maxWorkers: 4));
    }

    [Theory]
    [InlineData(2, 2)]
    [InlineData(64, 10)]
    public void With_plenty_of_memory_a_statement_gets_what_is_set_and_the_threads_that_fit(int processors, int threads)
    {
        WorkerLimits limits = WorkerLimits.Plan(1L << 30, 64L << 30, maxWorkers: 10, processors);
        Assert.Equal(new WorkerLimits(2L << 30, 1L << 30, 8L << 30, threads), limits);
    }
}
