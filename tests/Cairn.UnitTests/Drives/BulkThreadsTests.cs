using System.Globalization;
using Cairn.Drives.Os;
using Xunit;

namespace Cairn.UnitTests.Drives;

public sealed class BulkThreadsTests
{
    /// <summary>Counted from 0, without the two fields before the state.</summary>
    private const int NicenessField = 16;

    // The thread pool starts threads where it is given work, and those have the priority of the thread that starts them.
    [Fact]
    public async Task Only_the_work_and_what_it_awaits_run_at_low_priority()
    {
        BulkThreads threads = new(isLowPriority: true);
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

        int low = int.Min(own + 10, 19);
        Assert.Equal([low, low], seen);
        Assert.Equal("cairn-bulk", name);
        Assert.Equal(own, ReadNiceness());
    }

    [Fact]
    public async Task Priority_is_low_only_while_requests_outnumber_the_pieces_of_work()
    {
        BulkWork work = new();
        int own = ReadNiceness();

        Assert.Equal(own, await RunAsync(requests: 1, pieces: 2));
        Assert.Equal(int.Min(own + 10, 19), await RunAsync(requests: 100, pieces: 2));
        Assert.Equal(own, await RunAsync(requests: 1, pieces: 2));

        async Task<int> RunAsync(int requests, int pieces)
        {
            int niceness = int.MinValue;
            for (int step = 0; step < BulkWork.MaxSurplus * (requests + pieces); step++)
            {
                if (step % (requests + pieces) < requests)
                {
                    work.NoteRequest();
                }
                else
                {
                    await work.RunAsync(() => Task.FromResult(niceness = ReadNiceness()));
                }
            }

            return niceness;
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task All_work_ends_with_its_own_failure(bool isLowPriority)
    {
        BulkThreads threads = new(isLowPriority);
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
