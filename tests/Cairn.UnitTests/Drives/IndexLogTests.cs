using Cairn.Drives.Index;
using Cairn.Drives.Index.Log;
using Cairn.Drives.Os;
using Microsoft.Win32.SafeHandles;
using Xunit;

namespace Cairn.UnitTests.Drives;

// What a start makes of a log: all that was answered, or the word that some of it is gone.
public sealed class IndexLogTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("cairn-log-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public void Records_come_back_in_order_across_files_and_openings()
    {
        Append(0, 10, fileBytes: 100);
        Assert.True(Files().Length > 2);
        Append(10, 5, fileBytes: 100);
        (List<string> keys, LogEnd end) = Read();
        Assert.Equal(Enumerable.Range(0, 15).Select(i => "k" + i), keys);
        Assert.False(end.IsLossy);
        Assert.Equal(15, end.NextSequence);
    }

    [Fact]
    public void Log_that_is_cut_anywhere_in_its_last_record_has_lost_nothing_else()
    {
        Append(0, 3, 1 << 20);
        byte[] whole = File.ReadAllBytes(Files()[0]);
        int start = LastRecordOf(whole);
        for (int length = start; length < whole.Length; length++)
        {
            File.WriteAllBytes(Files()[0], whole[..length]);
            (List<string> keys, LogEnd end) = Read();
            Assert.Equal(["k0", "k1"], keys);
            Assert.False(end.IsLossy);
        }
    }

    [Fact]
    public void Any_single_flipped_bit_is_corrected()
    {
        NumberedFiles files = new(_folder, IndexLog.FilePrefix);
        using IndexLog log = new(files, new LogEnd(1, 0, 0, IsLossy: false), 1 << 20)
        {
            Opening = Guid.AllBitsSet,
            Device = new WatchedLogDevice { FreeBytes = 0 },
        };
        Append(log, 0, 2, Sevens(8));
        byte[] whole = File.ReadAllBytes(Files()[0]);
        using SafeFileHandle file = files.Open(1, FileAccess.ReadWrite);
        for (int bit = 0; bit < 8 * whole.Length; bit++)
        {
            RandomAccess.Write(file, whole, 0);
            RandomAccess.Write(file, [(byte)(whole[bit / 8] ^ (1 << (bit % 8)))], bit / 8);
            (List<string> keys, LogEnd end) = Read();
            Assert.Equal(["k0", "k1"], keys);
            Assert.False(end.IsLossy);
            Assert.Equal(new CorrectedByte(1, bit / 8, whole[bit / 8]), Assert.Single(end.Corrected));
            Assert.Equal(Guid.AllBitsSet, LogStamp.Read(files, 1));
        }
    }

    [Fact]
    public void Two_flipped_bits_in_any_byte_are_reported_as_a_loss()
    {
        Append(0, 3, 1 << 20);
        byte[] whole = File.ReadAllBytes(Files()[0]);
        for (int i = 0; i < whole.Length; i++)
        {
            byte[] damaged = [.. whole];
            damaged[i] ^= 0x14;
            File.WriteAllBytes(Files()[0], damaged);
            Assert.True(Read().End.IsLossy, $"byte {i}");
        }
    }

    [Fact]
    public void Sector_of_the_last_record_that_was_never_written_is_no_loss()
    {
        Append(0, 2, 1 << 20, valueBytes: 3000);
        Zero(1);
        (List<string> keys, LogEnd end) = Read();
        Assert.Equal(["k0"], keys);
        Assert.False(end.IsLossy);
    }

    [Fact]
    public void Value_that_holds_a_piece_of_a_log_is_no_record_behind_the_torn_one()
    {
        Append(0, 2, 1 << 20);
        byte[] piece = File.ReadAllBytes(Files()[0]);
        File.Delete(Files()[0]);
        Append(0, 1, 1 << 20, piece);
        byte[] whole = File.ReadAllBytes(Files()[0]);
        File.WriteAllBytes(Files()[0], whole[..^1]);
        (List<string> keys, LogEnd end) = Read();
        Assert.Empty(keys);
        Assert.False(end.IsLossy);
    }

    [Fact]
    public void Empty_sector_with_a_record_behind_it_is_a_loss()
    {
        Append(0, 2, 1 << 20, valueBytes: 3000);
        Zero(0);
        Assert.True(Read().End.IsLossy);
    }

    [Fact]
    public void Damage_at_the_end_of_a_file_that_has_a_successor_is_a_loss()
    {
        Append(0, 1, 1);
        Append(1, 1, 1);
        string first = Files()[0];
        File.WriteAllBytes(first, File.ReadAllBytes(first)[..^1]);
        Assert.True(Read().End.IsLossy);
    }

    [Fact]
    public void File_that_is_missing_between_others_is_a_loss()
    {
        Append(0, 3, 1);
        File.Delete(Files()[1]);
        (List<string> keys, LogEnd end) = Read();
        Assert.Equal(["k0", "k2"], keys);
        Assert.True(end.IsLossy);
    }

    // Each value holds the records of another log, whose sequence numbers overlap those of this one.
    [Fact]
    public void Damaged_byte_costs_only_its_record_and_no_value_passes_for_a_record()
    {
        Append(100, 4, 1 << 20);
        byte[] other = File.ReadAllBytes(Files()[0]);
        File.Delete(Files()[0]);
        Append(0, 5, 1 << 20, other);
        byte[] whole = File.ReadAllBytes(Files()[0]);
        int size = whole.Length / 5;
        for (int i = size; i < whole.Length; i++)
        {
            byte[] damaged = [.. whole];
            damaged[i] ^= 0x14;
            File.WriteAllBytes(Files()[0], damaged);
            (List<string> keys, LogEnd end) = Read();
            Assert.Equal(Enumerable.Range(0, 5).Where(number => number != i / size).Select(number => "k" + number), keys);
            Assert.Equal(i / size < 4 ? 1 : null, Assert.Single(end.Lost).Count);
        }
    }

    // The value holds a record with a fitting sequence number, and the header before it is zeroed with the previous record's.
    [Theory]
    [InlineData(0)]
    [InlineData(2)]
    public void A_forged_record_in_a_value_is_never_replayed(int laterRecords)
    {
        IndexBatch batch = new();
        batch.Put(IndexFamily.System, Bytes("forged"), Sevens(8));
        byte[] forged = new byte[LogRecord.SizeOf(batch)];
        LogRecord.Encode(batch, sequence: 2, forged);
        NumberedFiles files = new(_folder, IndexLog.FilePrefix);
        using IndexLog log = new(files, new LogEnd(1, 0, 0, IsLossy: false), 1 << 20) { Device = new WatchedLogDevice { FreeBytes = 0 } };
        Append(log, 0, 1, Sevens(8));
        int start = (int)log.OpenBytes;
        Append(log, 1, 1, Sevens(8));
        Append(log, 2, 1, [.. forged, .. Sevens(RowSeal.Size)]);
        int forgedStart = (int)log.OpenBytes - RowSeal.Size - forged.Length;
        Append(log, 3, laterRecords, Sevens(8));
        byte[] bytes = File.ReadAllBytes(Files()[0]);
        bytes.AsSpan(start..forgedStart).Clear();
        File.WriteAllBytes(Files()[0], bytes);

        (List<string> keys, LogEnd end) = Read();

        Assert.Equal(Enumerable.Range(3, laterRecords).Prepend(0).Select(number => "k" + number), keys);
        Assert.True(end.IsLossy);
    }

    [Fact]
    public void Long_run_of_records_between_two_erased_headers_is_replayed()
    {
        Append(0, 8, 1 << 20, valueBytes: 40_000);
        byte[] bytes = File.ReadAllBytes(Files()[0]);
        Array.ForEach([1, 6], record => bytes.AsSpan(record * bytes.Length / 8, LogRecord.HeaderSize).Clear());
        File.WriteAllBytes(Files()[0], bytes);

        Assert.Equal(["k0", "k2", "k3", "k4", "k5", "k7"], Read().Keys);
    }

    [Fact]
    public void Dropped_files_are_gone_and_the_others_are_read()
    {
        NumberedFiles files = new(_folder, IndexLog.FilePrefix);
        using IndexLog log = new(files, new LogReader(files).Run(files.List(), (_, _) => { }), 1);
        Append(log, 0, 3, Sevens(8));
        Assert.True(log.HasOlder);
        log.DropBefore(log.Newest);
        Assert.False(log.HasOlder);
        Assert.Equal(["k2"], Read().Keys);
        log.DropBefore(log.Newest + 1);
        Assert.Empty(Files());
    }

    [Fact]
    public void Overlaid_cursor_shows_an_index_with_the_changes_in_it()
    {
        List<IndexChange> changes = [Put("b", "2"), Put("c", "new"), Removal("d"), Removal("e"), Put("z", "9")];
        using OverlaidCursor cursor = new(
            new ListCursor(["a", "c", "d", "f"]), changes, IndexFamily.Heads, "a"u8.ToArray(), "y"u8.ToArray());
        Assert.Equal("a=old b=2 c=new f=old", Walk(cursor));
        Assert.True(cursor.Seek("bb"u8));
        Assert.Equal("new", Text(cursor.Value));
        Assert.True(cursor.Seek("d"u8));
        Assert.Equal("f", Text(cursor.Key));
        Assert.False(cursor.MoveNext());
    }

    private static IndexChange Put(string key, string value) => new(IndexFamily.Heads, Bytes(key), Bytes(value), false);

    private static IndexChange Removal(string key) => new(IndexFamily.Heads, Bytes(key), default, true);

    private static byte[] Bytes(string text) => System.Text.Encoding.UTF8.GetBytes(text);

    private static string Text(ReadOnlySpan<byte> bytes) => System.Text.Encoding.UTF8.GetString(bytes);

    private static string Walk(OverlaidCursor cursor)
    {
        List<string> rows = [];
        while (cursor.MoveNext())
        {
            rows.Add(Text(cursor.Key) + "=" + Text(cursor.Value));
        }

        return string.Join(' ', rows);
    }

    private static int LastRecordOf(byte[] log) => log.AsSpan().LastIndexOf(LogRecord.Magic);

    private string[] Files() => [.. Directory.GetFiles(_folder, "log-*").Order(StringComparer.Ordinal)];

    private void Zero(int record)
    {
        byte[] bytes = File.ReadAllBytes(Files()[0]);
        int start = record == 0 ? 0 : LastRecordOf(bytes);
        int sector = (start / 512 + 2) * 512;
        bytes.AsSpan(sector, 512).Clear();
        File.WriteAllBytes(Files()[0], bytes);
    }

    private void Append(int first, int count, long fileBytes, int valueBytes = 8) =>
        Append(first, count, fileBytes, Sevens(valueBytes));

    private void Append(int first, int count, long fileBytes, byte[] value)
    {
        NumberedFiles files = new(_folder, IndexLog.FilePrefix);
        using IndexLog log = new(files, new LogReader(files).Run(files.List(), (_, _) => { }), fileBytes)
        {
            // ZeroedLogTests covers the logs that have zeros after their end.
            Device = new WatchedLogDevice { FreeBytes = 0 },
        };
        Append(log, first, count, value);
    }

    private static void Append(IndexLog log, int first, int count, byte[] value)
    {
        for (int i = first; i < first + count; i++)
        {
            IndexBatch batch = new();
            batch.Put(IndexFamily.Heads, Bytes("k" + i), value);
            byte[] record = new byte[LogRecord.SizeOf(batch)];
            LogRecord.Encode(batch, log.NextSequence, record);
            log.Append(record);
        }
    }

    private static byte[] Sevens(int count)
    {
        byte[] bytes = new byte[count];
        Array.Fill(bytes, (byte)7);
        return bytes;
    }

    private (List<string> Keys, LogEnd End) Read()
    {
        List<string> keys = [];
        NumberedFiles files = new(_folder, IndexLog.FilePrefix);
        LogEnd end = new LogReader(files).Run(files.List(), (record, size) => keys.AddRange(
            LogRecord.Decode(record.Memory[LogRecord.HeaderSize..size]).Select(change => Text(change.Key.Span))));
        return (keys, end);
    }

    private sealed class ListCursor(string[] keys) : IIndexCursor
    {
        private int _position = -1;

        public ReadOnlySpan<byte> Key => Bytes(keys[_position]);

        public ReadOnlySpan<byte> Value => "old"u8;

        public bool MoveNext() => ++_position < keys.Length;

        public bool Seek(ReadOnlySpan<byte> key)
        {
            string wanted = Text(key);
            _position = Array.FindIndex(keys, candidate => string.CompareOrdinal(candidate, wanted) >= 0);
            return _position >= 0;
        }

        public void Dispose()
        {
        }
    }
}
