using Cairn.Drives.Index;
using Cairn.Drives.Index.Log;
using Cairn.Drives.Os;
using Microsoft.Win32.SafeHandles;
using Xunit;

namespace Cairn.UnitTests.Drives;

/// <summary>The cost of a log that overwrites zeros, and what power cuts and damage do to it.</summary>
/// <remarks>These tests assume that a device writes each sector of 512 bytes completely or not at all.</remarks>
public sealed class ZeroedLogTests : IDisposable
{
    private const int Sector = 512;

    private readonly string _folder = Directory.CreateTempSubdirectory("cairn-log-").FullName;

    private NumberedFiles Files => new(_folder, IndexLog.FilePrefix);

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [InlineData(2_500, 11_000)]
    [InlineData(20_000, 11_000)]
    [InlineData(2_500, 100)]
    public void Record_that_is_small_for_its_device_costs_one_flush(int valueBytes, int syncMicroseconds)
    {
        WatchedLogDevice device = new() { SyncTime = TimeSpan.FromMicroseconds(syncMicroseconds) };
        AppendMany(device, 400, valueBytes);
        Assert.InRange(device.Flushes, 400, 420);
    }

    [Theory]
    [InlineData(20_000, 300, long.MaxValue)] // A busy SSD.
    [InlineData(2_500, 11_000, 0)] // ZFS, Btrfs or tmpfs.
    [InlineData(2_500, 11_000, 1 << 20)] // A full drive.
    public void Bytes_are_not_doubled_if_zeros_do_not_pay(int valueBytes, int syncMicroseconds, long freeBytes)
    {
        TimeSpan syncTime = TimeSpan.FromMicroseconds(syncMicroseconds);
        WatchedLogDevice device = new() { SyncTime = syncTime, FreeBytes = freeBytes };
        AppendMany(device, 200, valueBytes);
        Assert.InRange(device.WrittenBytes, 200 * valueBytes, 206 * valueBytes);
    }

    [Fact]
    public void Records_are_written_although_their_zeros_do_not_fit() =>
        AppendMany(new WatchedLogDevice { CapacityBytes = 8192 }, 40, 100);

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void Power_cut_that_leaves_any_sectors_of_an_overwrite_loses_at_most_that_record(int seed)
    {
        Random random = new(seed);
        WatchedLogDevice device = new();
        using IndexLog log = Open(device, fileBytes: 60_000);
        Append(log, [1]);
        byte[] durable = ReadFile();
        int acknowledged = 1;
        device.BeforeSync = () =>
        {
            byte[] written = ReadFile();
            Assert.Equal(durable.Length, written.Length);
            foreach (byte[] image in Tear(durable, written))
            {
                (int count, LogEnd end) = ReadImage(image);
                Assert.False(end.IsLossy, $"record {acknowledged}");
                Assert.InRange(count, acknowledged, acknowledged + 1);
            }

            durable = written;
        };

        for (; log.OpenBytes < 57_000; acknowledged++)
        {
            Append(log, DrawValue(random));
        }
    }

    [Theory]
    [InlineData(0)]
    [InlineData(7)]
    public void Damaged_byte_in_any_synced_record_is_a_loss(byte filler)
    {
        using IndexLog log = Open(new WatchedLogDevice(), fileBytes: 4096);
        Append(log, [1]);
        Append(log, [.. Enumerable.Repeat(filler, 2 * Sector)]);
        byte[] image = ReadFile();
        for (int i = 0; i < log.OpenBytes; i++)
        {
            image[i] ^= 0x14;
            Assert.True(ReadImage(image).End.IsLossy, $"byte {i}");
            image[i] ^= 0x14;
        }
    }

    [Fact]
    public void Erased_sector_is_a_loss_even_if_it_held_the_header_of_the_last_record()
    {
        AppendMany(new WatchedLogDevice(), 3, 1000);
        int lastHeader = ReadFile().AsSpan().LastIndexOf(LogRecord.Magic);
        for (int start = 0; start <= lastHeader; start += Sector)
        {
            byte[] image = ReadFile();
            image.AsSpan(start, Sector).Clear();
            Assert.True(ReadImage(image).End.IsLossy, $"sector at {start}");
        }
    }

    [Fact]
    public void File_has_durably_lost_its_zeros_before_another_one_exists()
    {
        Random random = new(1);
        WatchedLogDevice device = new();
        Dictionary<long, int> durableLengths = [];
        device.BeforeSync = () => durableLengths[Files.List()[^1]] = ReadFile(Files.List()[^1]).Length;
        using IndexLog log = Open(device, fileBytes: 4096);
        for (int count = 1; count <= 40; count++)
        {
            Append(log, DrawValue(random));
            if (random.Next(8) == 0)
            {
                log.BeginFile();
            }

            Assert.All(Files.List(), number => Assert.Equal(ReadFile(number).Length, durableLengths[number]));
            AssertIntact(count);
        }

        // This is the next opening after a crash, as a release without stamps reads it.
        Append(log, [1]);
        LogEnd end = Read(Files).End;
        using IndexLog next = new(Files, end, 4096) { Opening = Guid.AllBitsSet, Device = device };
        next.Trim(end);
        next.BeginFile();
        AssertIntact(41);
    }

    // Released readers apply the same rule after a rollback.
    [Fact]
    public void A_sector_counts_as_unwritten_from_sixteen_zeros_and_no_record_ends_with_fewer_bytes_in_one()
    {
        Assert.Equal((false, true), (LogSectors.HasEmptySector(new byte[15], 0), LogSectors.HasEmptySector(new byte[16], 0)));
        Assert.Equal(
            [0, .. Enumerable.Range(16, Sector - LogRecord.HeaderSize - 15)],
            Enumerable.Range(0, Sector).Where(offset => LogSectors.IsSafeBoundary(Sector + offset)));
    }

    // Some values are zeros, and some contain a record.
    private static byte[] DrawValue(Random random)
    {
        byte[] value = new byte[random.Next(1100)];
        int kind = random.Next(5);
        if (kind != 0)
        {
            random.NextBytes(value);
        }

        return kind == 1 ? [.. value, .. LogRecord.EncodePadding(sequence: 5)] : value;
    }

    private static IEnumerable<byte[]> Tear(byte[] durable, byte[] written)
    {
        int[] changed =
        [
            .. Enumerable.Range(0, written.Length / Sector).Select(sector => sector * Sector)
                .Where(start => !durable.AsSpan(start, Sector).SequenceEqual(written.AsSpan(start, Sector))),
        ];
        byte[] image = [.. durable];
        for (int subset = 0; subset < 1 << changed.Length; subset++)
        {
            for (int i = 0; i < changed.Length; i++)
            {
                Array.Copy((subset & (1 << i)) == 0 ? durable : written, changed[i], image, changed[i], Sector);
            }

            yield return image;
        }
    }

    private static void Append(IndexLog log, byte[] value)
    {
        IndexBatch batch = new();
        batch.Put(IndexFamily.Heads, "key"u8.ToArray(), value);
        byte[] record = new byte[LogRecord.SizeOf(batch)];
        LogRecord.Encode(batch, log.NextSequence, record);
        log.Append(record);
    }

    private static (int Count, LogEnd End) Read(NumberedFiles files)
    {
        int count = 0;
        LogEnd end = new LogReader(files).Run(files.List(), (record, size) =>
        {
            count += LogRecord.Decode(record.Memory[LogRecord.HeaderSize..size]).Count(change => !change.IsDelete);
            record.Dispose();
        });
        return (count, end);
    }

    private IndexLog Open(LogDevice device, long fileBytes) =>
        new(Files, Read(Files).End, fileBytes) { Opening = Guid.AllBitsSet, Device = device };

    private void AppendMany(LogDevice device, int count, int valueBytes)
    {
        using IndexLog log = Open(device, fileBytes: 64 << 20);
        byte[] value = [.. Enumerable.Repeat((byte)7, valueBytes)];
        for (int i = 0; i < count; i++)
        {
            Append(log, value);
        }

        AssertIntact(count);
    }

    private void AssertIntact(int expected)
    {
        (int count, LogEnd end) = Read(Files);
        Assert.Equal((expected, false), (count, end.IsLossy));
    }

    private byte[] ReadFile(long number = 1) => File.ReadAllBytes(Path.Combine(_folder, Files.NameOf(number)));

    private (int Count, LogEnd End) ReadImage(byte[] image)
    {
        NumberedFiles images = new(_folder, "image-");
        using SafeFileHandle file = images.Open(1, FileMode.OpenOrCreate, FileAccess.Write);
        RandomAccess.Write(file, image, 0);
        return Read(images);
    }
}
