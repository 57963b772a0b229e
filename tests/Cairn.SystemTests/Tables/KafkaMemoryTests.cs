using System.Runtime.InteropServices;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Tables;

/// <summary>The native memory of a reader whose topic has a compressed backlog.</summary>
/// <remarks>Concurrency: the measurement covers the whole process.</remarks>
[Collection(AloneGroup.Name)]
[Trait("suite", "system")]
public sealed partial class KafkaMemoryTests
{
    private const int MessageBytes = 100_000;

    /// <summary>Each test has 400 MB of messages, and its largest response has about 30 MB.</summary>
    private const long MaxGrowthBytes = 100 << 20;

    private static readonly string Value = new('x', MessageBytes);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Many_brokers_take_turns_and_unwanted_responses_are_dropped(bool releasesPartitions)
    {
        await using StandInKafka kafka = new(brokers: 20);
        await using MockTopic topic = new(kafka);
        StandInPartition.Batch batch = StandInPartition.Compress(200, Value);
        kafka.Partitions.ForEach(partition => partition.Add(batch));
        await AssertBoundedAsync(async () =>
        {
            await topic.FetchAsync();
            await Eventually.HoldsAsync(() => kafka.Requests.Where(sent => sent.Key == StandInKafka.Fetch).Distinct().Count() == 20);
            if (releasesPartitions)
            {
                // The next batch of the remaining partition waits behind the responses of all other brokers.
                topic.Offsets.Clear();
                topic.Offsets[0] = 0;
                kafka.Partitions[0].Add(batch);
            }

            await topic.ReadToAsync(400);
            await topic.Reader.DisposeAsync();
        });
    }

    [Fact]
    public async Task A_sudden_rise_of_the_compression_ratio_stays_within_the_bound()
    {
        await using StandInKafka kafka = new();
        await using MockTopic topic = new(kafka);
        StandInPartition.Batch batch = StandInPartition.Compress(10, Value);
        for (int index = 0; index < 500; index++)
        {
            if (index < 100)
            {
                kafka.Partitions[0].Add(Value);
            }
            else
            {
                kafka.Partitions[0].Add(batch);
            }
        }

        await AssertBoundedAsync(() => topic.ReadToAsync(700));
    }

    private static async Task AssertBoundedAsync(Func<Task> read)
    {
        long before = MeasureHeap(), peak = before;
        Task reading = read();
        while (await Task.WhenAny(reading, Task.Delay(2, TestContext.Current.CancellationToken)) != reading)
        {
            peak = Math.Max(peak, MeasureHeap());
        }

        await reading;
        Assert.InRange(peak - before, 0, MaxGrowthBytes);
    }

    private static long MeasureHeap()
    {
        HeapUsage heap = ReadHeapUsage();
        return heap.MappedBytes + heap.AllocatedBytes;
    }

    [LibraryImport("libc", EntryPoint = "mallinfo2")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial HeapUsage ReadHeapUsage();

    [StructLayout(LayoutKind.Explicit, Size = 80)]
    private readonly record struct HeapUsage([field: FieldOffset(32)] long MappedBytes, [field: FieldOffset(56)] long AllocatedBytes);
}
