using System.Text;
using Cairn.Drives.Index;
using Cairn.Drives.Index.Log;
using Cairn.Drives.Os;
using Microsoft.Win32.SafeHandles;
using Xunit;

namespace Cairn.UnitTests.Drives;

/// <summary>What is replayed after a loss, and how the loss is reported.</summary>
/// <remarks>See: ScriptedLog for the notation. A question mark is a loss of unknown size.</remarks>
public sealed class LogLossTests
{
    [Theory]
    [InlineData("1@0: a runs X b runs mark w floor", "a runs b w floor", "1")]
    [InlineData("1@0: a b | 2@5: c runs", "a b c", "3")]
    [InlineData("1@0: a b | 2@0: c | 3@1: d", "a b", "?")]
    [InlineData("1@0: a X b | 2@3: c", "a b c", "1")]
    [InlineData("1@0: a X b X", "a b", "1 ?")]
    [InlineData("1@5: X a", "a", "1")]
    public void Later_records_are_replayed_without_marks_unless_they_belong_to_another_log(string files, string keys, string losses)
    {
        using ScriptedLog log = new("", files);
        Assert.Equal((keys, losses), Read(log));
    }

    [Fact]
    public void A_missing_end_is_counted_up_to_the_recorded_one()
    {
        using ScriptedLog log = new("log=1! synced=1:5", "1@0A: a");
        LogEnd end = new LogReader(log.Files).Run(LogSelection.Read(log.Files, log.FindRow, false), (record, _) => record.Dispose());
        Assert.Equal([new LostRecords(log.Files.NameOf(1), 3)], end.Lost);
    }

    [Theory]
    [InlineData(100, "a")]
    [InlineData(101, "a")]
    [InlineData(102, "a b")]
    [InlineData(103, "a b")]
    [InlineData(104, "a")]
    public void A_record_after_erased_bytes_needs_a_sequence_number_that_fits_the_distance(long sequence, string keys)
    {
        using ScriptedLog log = new("", "");
        Write(log, [.. ScriptedLog.Encode("a", 100), .. new byte[2 * LogRecord.HeaderSize], .. ScriptedLog.Encode("b", sequence)]);
        Assert.Equal(keys, Read(log).Keys);
        Assert.NotEmpty(Read(log).Losses);
    }

    [Fact]
    public void A_record_within_a_value_is_not_replayed_far_behind_the_damage()
    {
        using ScriptedLog log = new("", "");
        Write(log, [.. ScriptedLog.Encode("a", 0), .. new byte[200_000], .. ScriptedLog.Encode("b", 2), 7]);
        Assert.Equal(("a", "?"), Read(log));
    }

    [Fact]
    public void A_corrected_bit_is_synced()
    {
        using ScriptedLog log = new("", "");
        byte[] record = ScriptedLog.Encode("a", 0);
        Write(log, [.. record[..^1], (byte)(record[^1] ^ 1)]);
        byte[]? synced = null;
        LogEnd end = LogReader.Check(log.Files, 1);
        using IndexLog writer = new(log.Files, end, long.MaxValue)
        {
            Device = new WatchedLogDevice { BeforeSync = () => synced = File.ReadAllBytes(GetPath(log)) },
        };
        writer.Correct(end);
        Assert.Equal(record, synced);
    }

    [Fact]
    public void A_resumed_file_keeps_its_records_and_syncs_the_last_one_again()
    {
        using ScriptedLog log = new("", "1@0: a b");
        WatchedLogDevice device = new();
        long synced = 0;
        device.BeforeSync = () => synced = device.WrittenBytes;
        LogEnd end = LogReader.Check(log.Files, 1);
        using IndexLog writer = new(log.Files, end, long.MaxValue) { Device = device };
        writer.Resume(end);
        Assert.Equal(ScriptedLog.Encode("b", 1).Length, synced);
        writer.Append(ScriptedLog.Encode("c", writer.NextSequence));
        Assert.Equal(("a b c", ""), Read(log));
    }

    [Fact]
    public void A_file_is_not_resumed_if_its_last_record_has_changed_since_the_replay()
    {
        using ScriptedLog log = new("", "1@0: a");
        LogEnd end = LogReader.Check(log.Files, 1);
        Write(log, [.. ScriptedLog.Encode("a", 0)[..^2], 7, 7]);
        using IndexLog writer = new(log.Files, end, long.MaxValue);
        Assert.Throws<DriveIoException>(() => writer.Resume(end));
    }

    [Fact]
    public void A_file_is_not_resumed_if_its_folder_cannot_be_synced()
    {
        using ScriptedLog log = new("", "1@0:");
        (string folder, LogEnd end) = (log.Files.Folder, LogReader.Check(log.Files, 1));
        using IndexLog writer = new(log.Files, end, long.MaxValue)
        {
            Device = new WatchedLogDevice { BeforeSync = () => Directory.Delete(folder, recursive: true) },
        };
        Assert.Throws<DriveIoException>(() => writer.Resume(end));
        Directory.CreateDirectory(folder);
    }

    [Fact]
    public void A_write_or_a_sync_that_the_kernel_refuses_is_a_failure()
    {
        using SafeFileHandle full = File.OpenHandle("/dev/full", FileMode.Open, FileAccess.Write, FileShare.ReadWrite);
        Assert.Throws<DriveIoException>(() => new LogDevice().Write(full, [1], 0));
        Assert.Throws<DriveIoException>(() => new LogDevice().Sync(full));
    }

    private static string GetPath(ScriptedLog log) => Path.Combine(log.Files.Folder, log.Files.NameOf(1));

    private static void Write(ScriptedLog log, byte[] bytes) => File.WriteAllBytes(GetPath(log), bytes);

    private static (string Keys, string Losses) Read(ScriptedLog log)
    {
        List<string> keys = [];
        LogEnd end = new LogReader(log.Files).Run(log.Files.List(), (record, size) =>
        {
            using (record)
            {
                keys.AddRange(LogRecord.Decode(record.Memory[LogRecord.HeaderSize..size])
                    .Select(change => Encoding.ASCII.GetString(change.Key.Span)));
            }
        });
        return (string.Join(' ', keys), string.Join(' ', end.Lost.Select(lost => lost.Count is { } count ? $"{count}" : "?")));
    }
}
