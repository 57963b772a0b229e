using Cairn.Tables.Iceberg;
using Cairn.Tables.Maintenance;
using Cairn.Tables.Storage;
using Cairn.TestSupport.Simulation;
using Cairn.TestSupport.Simulation.Tables;
using Xunit;

namespace Cairn.SimulationTests;

/// <summary>Applies the plans to the sizes of one day's files.</summary>
[Trait("suite", "gate")]
public sealed class CompactionPlanTests
{
    private const int Day = 100;

    private readonly List<ScanFile> _files = [];
    private readonly TableEnvironment _parts;
    private int _count;

    public CompactionPlanTests()
    {
        SimProcess root = new World(1).Root;
        _parts = new(new MemoryBucket(root.Time), new() { NodeId = "" }, root.Time, root.Entropy, root.Work);
    }

    [Theory]
    [InlineData(Day + 1, false, 1)]
    [InlineData(Day, true, 1)]
    [InlineData(Day, false, 2)]
    public void Two_files_are_merged_after_their_day_or_on_request(int today, bool mergesAll, int remaining)
    {
        Add(60_000);
        Add(2_000);
        Compact(today, mergesAll);
        Assert.Equal(remaining, _files.Count);
        Assert.Equal(0, Compact(today, mergesAll));
    }

    [Fact]
    public void Late_rows_keep_a_day_in_few_files_without_rewriting_it_each_time()
    {
        SimRandom random = SimRandom.Named(1, "sizes");
        Add(20 << 20);
        long rewritten = 0;
        for (int round = 0; round < 1_000; round++)
        {
            Add(random.Between(1_000, 60_000));
            rewritten += Compact(Day + 1, mergesAll: false);
            Assert.InRange(_files.Count, 1, 7);
            Assert.Equal(0, Compact(Day + 1, mergesAll: false));
        }

        Assert.InRange(rewritten, 1, 10 * _files.Sum(scan => scan.File.SizeBytes));
    }

    private void Add(long sizeBytes) => _files.Add(new(new($"{_count++}", 1, sizeBytes) { Day = Day }, []));

    /// <returns>The number of bytes that were rewritten.</returns>
    private long Compact(int today, bool mergesAll)
    {
        long rewritten = 0;
        foreach (IReadOnlyList<ScanFile> group in CompactionPlan.Choose([.. _files], today, _parts, mergesAll).Select(step => step.Files))
        {
            _files.RemoveAll(group.Contains);
            Add(group.Sum(scan => scan.File.SizeBytes));
            rewritten += _files[^1].File.SizeBytes;
        }

        return rewritten;
    }
}
