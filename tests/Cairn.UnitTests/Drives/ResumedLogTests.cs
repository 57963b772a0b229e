using Cairn.Drives;
using Cairn.Drives.Index;
using Cairn.Drives.Index.Log;
using Cairn.Drives.Os;
using Microsoft.Win32.SafeHandles;
using Xunit;

namespace Cairn.UnitTests.Drives;

public sealed class ResumedLogTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("cairn-log-").FullName;
    private readonly ForgetfulDevice _device = new();

    private NumberedFiles Files => new(_folder, IndexLog.FilePrefix);

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Records_after_one_whose_sync_failed_survive_a_power_cut(bool isStillFull)
    {
        using (IndexLog log = Open())
        {
            Append(log);
            _device.IsFull = true;
            Assert.Throws<DriveIoException>(() => Append(log));
        }

        _device.IsFull = isStillFull;
        using (IndexLog log = Open())
        {
            log.Resume(Read());
            _device.IsFull = false;
            Append(log);
        }

        File.WriteAllBytes(Directory.GetFiles(_folder).Single(), _device.Durable);
        Assert.Equal((false, 3), (Read().IsLossy, Read().NextSequence));
    }

    private static void Append(IndexLog log)
    {
        IndexBatch batch = new();
        batch.Put(IndexFamily.Heads, "key"u8.ToArray(), "value"u8.ToArray());
        byte[] record = new byte[LogRecord.SizeOf(batch)];
        LogRecord.Encode(batch, log.NextSequence, record);
        log.Append(record);
    }

    private LogEnd Read() => new LogReader(Files).Run(Files.List(), (record, _) => record.Dispose());

    private IndexLog Open() => new(Files, Read(), long.MaxValue) { Device = _device };

    /// <summary>The real file stands for the page cache. As in Linux, a failed sync forgets which bytes were dirty.</summary>
    private sealed class ForgetfulDevice : LogDevice
    {
        private readonly List<(long Offset, byte[] Bytes)> _dirty = [];

        public bool IsFull { get; set; }

        public byte[] Durable { get; } = new byte[4096];

        public override void Write(SafeFileHandle file, ReadOnlySpan<byte> bytes, long offset)
        {
            base.Write(file, bytes, offset);
            _dirty.Add((offset, bytes.ToArray()));
        }

        public override TimeSpan Sync(SafeFileHandle file)
        {
            if (IsFull && _dirty.Count > 0)
            {
                _dirty.Clear();
                throw new DriveIoException(DriveFault.Full, "The device is full.");
            }

            _dirty.ForEach(write => write.Bytes.CopyTo(Durable, write.Offset));
            _dirty.Clear();
            return TimeSpan.Zero;
        }

        public override long ReadFreeBytes(SafeFileHandle file) => 0;
    }
}
