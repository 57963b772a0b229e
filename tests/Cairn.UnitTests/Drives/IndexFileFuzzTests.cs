using System.Buffers.Binary;
using Cairn.Drives.Index;
using Cairn.Drives.Index.Log;
using Cairn.Drives.Index.Packs;
using Cairn.Drives.Os;
using Cairn.Primitives.Checksums;
using Cairn.Primitives.Ids;
using Cairn.UnitTests.Tables;
using Xunit;

namespace Cairn.UnitTests.Drives;

/// <summary>The readers of logs and packs return only what was written, however a file is damaged, and never throw.</summary>
/// <remarks>A mutation counts as refused if the reader has returned less than everything.</remarks>
public sealed class IndexFileFuzzTests : IDisposable
{
    private const int Count = 6;
    private const int LengthOffset = 16;
    private const int HeaderChecksumOffset = 20;

    private readonly string _folder = Directory.CreateTempSubdirectory("cairn-fuzz-").FullName;
    private readonly byte[][] _records = [.. Enumerable.Range(1, Count).Select(EncodeRecord)];

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public void A_damaged_log_gives_written_records_in_order_and_reports_every_gap() =>
        Mutations.Run([.. _records.SelectMany(record => record)], ReadLog, IsIncomplete);

    /// <summary>The header's checksum is corrected, so that the length reaches the code behind it.</summary>
    [Fact]
    public void A_header_with_any_length_costs_no_more_memory_than_its_file()
    {
        int[] lengths = [int.MinValue, -LogRecord.HeaderSize - 1, -LogRecord.HeaderSize, -1, 0, 1, 100, int.MaxValue - 64, int.MaxValue];
        foreach (int length in lengths)
        {
            byte[] damaged = [.. _records[2]];
            BinaryPrimitives.WriteInt32LittleEndian(damaged.AsSpan(LengthOffset), length);
            uint checksum = Crc32C.Compute(damaged.AsSpan(0, HeaderChecksumOffset));
            BinaryPrimitives.WriteUInt32LittleEndian(damaged.AsSpan(HeaderChecksumOffset), checksum);
            long allocated = GC.GetAllocatedBytesForCurrentThread();

            Assert.Throws<InvalidDataException>(() => ReadLog([.. _records[0], .. _records[1], .. damaged, .. _records[3]]));

            Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - allocated, 0, 1 << 20);
        }
    }

    [Fact]
    public void A_damaged_pack_gives_each_key_its_own_value_or_none() => Mutations.Run(EncodePack(), pack =>
    {
        PackScan scan = StorePack(pack);
        int found = 0;
        foreach ((byte[] key, PackPlace place, _) in scan.ListEntries())
        {
            Assert.Equal(CreateKey(key[^1]), key);
            if (scan.Resolve(key, place.Encode()) is { } value)
            {
                Assert.Equal(CreateValue(key[^1]), value);
                found++;
            }
        }

        DemandAll(found);
    }, IsIncomplete);

    /// <summary>A location has no checksum of its own, and salvage reads it from damaged tables.</summary>
    [Fact]
    public void A_damaged_location_gives_the_right_value_or_none()
    {
        PackScan scan = StorePack(EncodePack());
        (byte[] key, PackPlace place, _) = scan.ListEntries().ElementAt(2);
        Mutations.Run(place.Encode(), row =>
        {
            long allocated = GC.GetAllocatedBytesForCurrentThread();
            byte[]? value = scan.Resolve(key, row);
            Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - allocated, 0, 1 << 20);
            Assert.Equal(CreateValue(key[^1]), value ?? throw new InvalidDataException());
        }, IsIncomplete);
    }

    private static bool IsIncomplete(Exception failure) => failure is InvalidDataException;

    private static void DemandAll(int found)
    {
        if (found < Count)
        {
            throw new InvalidDataException($"Only {found} entries were read.");
        }
    }

    private static byte[] CreateKey(int number) => [.. Enumerable.Repeat((byte)number, DataId.Size)];

    private static byte[] CreateValue(int number)
    {
        byte[] value = new byte[(7 * number) + RowSeal.Size];
        new Random(number).NextBytes(value);
        RowSeal.Write(IndexFamily.Shards, CreateKey(number), value);
        return value;
    }

    private static byte[] EncodeRecord(int number)
    {
        IndexBatch batch = new();
        batch.Put(IndexFamily.Shards, CreateKey(number), CreateValue(number));
        batch.Delete(IndexFamily.Shards, CreateKey(number - 1));
        byte[] record = new byte[LogRecord.SizeOf(batch)];
        LogRecord.Encode(batch, number, record);
        return record;
    }

    private static byte[] EncodePack() =>
    [
        .. Enumerable.Range(1, Count)
            .SelectMany(number => PackEntry.EncodeHeader(CreateKey(number), CreateValue(number).Length).Concat(CreateValue(number))),
    ];

    private PackScan StorePack(byte[] pack)
    {
        Store(PackStore.Prefix, pack);
        return new PackScan(_folder);
    }

    private NumberedFiles Store(string prefix, byte[] content)
    {
        // Replacing or emptying the file would make ext4 write it to the disk.
        NumberedFiles files = new(_folder, prefix);
        using FileStream file = File.OpenWrite(Path.Combine(_folder, files.NameOf(1)));
        file.Write(content);
        file.SetLength(content.Length);
        return files;
    }

    private void ReadLog(byte[] log)
    {
        List<int> applied = [];
        LogEnd end = new LogReader(Store(IndexLog.FilePrefix, log)).Run([1], (record, size) =>
        {
            using (record)
            {
                applied.Add(Array.FindIndex(_records, written => record.Span[..size].SequenceEqual(written)));
            }
        });

        Assert.DoesNotContain(-1, applied);
        Assert.Equal(applied.Order().Distinct(), applied);
        Assert.True(end.IsLossy || applied.SequenceEqual(Enumerable.Range(0, applied.Count)), "A gap was not reported.");
        DemandAll(applied.Count);
    }
}
