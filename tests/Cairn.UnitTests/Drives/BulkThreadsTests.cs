using System.Globalization;
using System.Security.Cryptography;
using Cairn.Drives.Os;
using Xunit;

namespace Cairn.UnitTests.Drives;

public sealed class BulkThreadsTests
{
    /// <summary>Counted from 0, without the two fields before the state.</summary>
    private const int NicenessField = 16;

    [Fact]
    public async Task Work_and_what_it_awaits_run_on_bulk_threads_at_normal_priority()
    {
        BulkThreads threads = new();
        int own = ReadNiceness();
        List<int> seen = [];
        string name = "";
        await threads.RunAsync(async () =>
        {
            seen.Add(ReadNiceness());
            await Task.Yield();
            seen.Add(ReadNiceness());
            name = Thread.CurrentThread.Name ?? "";
        });

        Assert.Equal([own, own], seen);
        Assert.Equal("cairn-bulk", name);
    }

    [Fact]
    public async Task Work_gives_way_to_an_endless_backlog_but_is_not_starved()
    {
        int pauses = 0;
        BulkThreads threads = new(hasBacklog: () => Interlocked.Increment(ref pauses) > 0);

        // At least one thread runs twice, and has earned a pause by then.
        for (int i = 0; i < 20 * threads.MaximumConcurrencyLevel; i++)
        {
            await threads.RunAsync(() => Task.FromResult(SHA256.HashData(new byte[64 << 10])));
        }

        Assert.True(pauses > 0);
    }

    [Fact]
    public async Task All_work_ends_with_its_own_failure()
    {
        BulkThreads threads = new();
        int ended = 0;
        Task[] work = [.. Enumerable.Range(0, 500).Select(number => threads.RunAsync(async () =>
        {
            await Task.Yield();
            Interlocked.Increment(ref ended);
            if (number == 77)
            {
                throw new InvalidOperationException("77");
            }
        }))];

        Assert.Equal("77", (await Assert.ThrowsAsync<InvalidOperationException>(() => Task.WhenAll(work))).Message);
        Assert.Equal(500, ended);
    }

    private static int ReadNiceness()
    {
        string stat = File.ReadAllText("/proc/thread-self/stat");
        string[] fields = stat[(stat.LastIndexOf(')') + 2)..].Split(' ');
        return int.Parse(fields[NicenessField], CultureInfo.InvariantCulture);
    }
}
