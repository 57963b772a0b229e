using Cairn.Drives.Os;
using Cairn.Primitives.Memory;
using Microsoft.Win32.SafeHandles;

namespace Cairn.Drives.Index.Log;

/// <summary>The newest file of a log, which may have zeros after its last record.</summary>
/// <remarks>
/// Purpose: an append changes the file's size, so its sync also commits the file system's journal. A record that
/// overwrites durable zeros needs one flush instead of two.
/// Invariants: a power cut can leave any subset of an overwrite's sectors. Readers take each such subset for a torn
/// record, because (1) the record begins and ends at a safe boundary, and (2) nothing in it can be mistaken for a
/// later record.
/// Concurrency: one writer.
/// See: docs/design/drive-index.md.
/// </remarks>
/// <param name="handle">The file. This instance takes ownership of it.</param>
/// <param name="device">The system calls.</param>
/// <param name="policy">Decides how many zeros to write.</param>
internal sealed class LogFile(SafeFileHandle handle, LogDevice device, ZeroPolicy policy) : IDisposable
{
    // The last free bytes of a drive are needed to flush and compact its index.
    private const long MinFreeBytes = 64 << 20;

    // Larger writes would make the kernel cache the zeros in larger units, which some file systems write back whole.
    private static readonly byte[] Zeros = new byte[ZeroPolicy.MinBytes];

    private long _zerosEnd;
    private long _nextAttempt;

    // The record before Offset, while it is not known to be on the device.
    private byte[]? _unsynced;

    /// <summary>Where the last record ends.</summary>
    public long Offset { get; private set; }

    /// <summary>No zeros are written beyond this offset.</summary>
    public long ZeroLimit { get; set; }

    public bool HasZeros => Offset < _zerosEnd;

    /// <summary>Whether the last record overwrote zeros, and would look torn if it were damaged.</summary>
    public bool EndsAmbiguously { get; private set; }

    /// <summary>Adds a record. It is durable on return.</summary>
    /// <exception cref="DriveIoException">The record may not be durable.</exception>
    public void Write(ReadOnlySpan<byte> record)
    {
        RewriteUnsynced();
        policy.NoteRecord(record.Length);
        bool isSafe = LogSectors.IsSafeBoundary(Offset);
        EndsAmbiguously = false;
        if (HasZeros)
        {
            Overwrite(record);
        }
        else
        {
            device.Write(handle, record, Offset);
            Offset += record.Length;
        }

        if (!HasZeros && isSafe && LogSectors.IsSafeBoundary(Offset)) // (1)
        {
            WriteZeros();
        }

        policy.NoteSync(device.Sync(handle));
    }

    /// <summary>Durably removes everything after an offset, and continues there.</summary>
    /// <exception cref="DriveIoException">The device failed.</exception>
    public void Truncate(long offset)
    {
        OsFault.Guard(() => RandomAccess.SetLength(handle, offset));
        device.Sync(handle);
        Offset = offset;
        _zerosEnd = 0;
    }

    /// <summary>Continues an existing file after its last intact record, and writes that record again.</summary>
    /// <remarks>
    /// After a failed sync, Linux marks the pages as clean. Reads then return a record that is not on the device, and
    /// no later sync writes it. A power cut would leave a hole that hides all records after it.
    /// See: Rebello et al., "Can Applications Recover from fsync Failures?", USENIX ATC 2020.
    /// </remarks>
    /// <exception cref="DriveIoException">The device failed.</exception>
    public void Recover(LogEnd end)
    {
        _unsynced = end.IntactBytes == 0 ? null : ReadLastRecord(end);
        Truncate(end.IntactBytes);
        try
        {
            RewriteUnsynced();
        }
        catch (DriveIoException e) when (e.Fault == DriveFault.Full)
        {
            // A copy-on-write file system needs space for this. The drive still serves reads, and Write tries again.
        }
    }

    public void Dispose() => handle.Dispose();

    private static long RoundUpToPage(long offset) => offset + (-offset & (Environment.SystemPageSize - 1));

    private byte[] ReadLastRecord(LogEnd end)
    {
        // The page may have left the cache since the log was replayed.
        byte[] bytes = new byte[end.IntactBytes - end.LastRecordOffset];
        OsFault.Guard(() => FileReading.Fill(handle, end.LastRecordOffset, bytes));
        if (!LogRecord.TryReadHeader(bytes, out LogRecord record)
            || !record.IsIntact(bytes.AsSpan(LogRecord.HeaderSize)))
        {
            throw new DriveIoException(DriveFault.Io, "The last record of its log changed while the log was read.");
        }

        return bytes;
    }

    private void RewriteUnsynced()
    {
        if (_unsynced is not null)
        {
            device.Write(handle, _unsynced, Offset - _unsynced.Length);
            device.Sync(handle);
            _unsynced = null;
        }
    }

    private void Overwrite(ReadOnlySpan<byte> record)
    {
        int size = record.Length + (LogSectors.IsSafeBoundary(Offset + record.Length) ? 0 : LogSectors.PaddingBytes);

        // The write fills its last page. Otherwise the kernel would first read that page, if it has left the cache.
        int filled = (int)Math.Max(size, Math.Min(RoundUpToPage(Offset + size), _zerosEnd) - Offset);
        using PooledBuffer<byte> buffer = BufferPool.Rent(filled);
        Span<byte> bytes = buffer.Span[..filled];
        record.CopyTo(bytes);
        bytes[record.Length..].Clear();
        if (size > record.Length)
        {
            LogRecord.Pad(bytes[..size], record.Length); // (1)
        }

        // (2) An object may contain a log. A reader skips it only if it finds this record's header.
        if (record[1..].IndexOf(LogRecord.Magic) >= 0)
        {
            device.Write(handle, bytes[..LogSectors.CountInSector(size, Offset)], Offset);
            device.Sync(handle);
        }

        device.Write(handle, bytes, Offset);
        EndsAmbiguously = LogSectors.HasEmptySector(bytes[..size], Offset);
        Offset += size;
    }

    // The zeros follow a record that has grown the file anyway, and share its sync.
    private void WriteZeros()
    {
        int wanted = Offset >= _nextAttempt && Offset < ZeroLimit ? policy.ComputeBytes(Offset) : 0;
        if (wanted == 0)
        {
            return;
        }

        if (device.ReadFreeBytes(handle) < MinFreeBytes)
        {
            _nextAttempt = Offset + ZeroPolicy.MaxBytes;
            return;
        }

        _zerosEnd = Math.Min(RoundUpToPage(Offset + wanted), ZeroLimit);
        try
        {
            for (long offset = Offset; offset < _zerosEnd; offset += Zeros.Length)
            {
                device.Write(handle, Zeros.AsSpan(0, (int)Math.Min(Zeros.Length, _zerosEnd - offset)), offset);
            }
        }
        catch (DriveIoException e) when (e.Fault == DriveFault.Full)
        {
            // The record itself was written, and a full drive must still record deletes.
            _zerosEnd = OsFault.Guard(() => RandomAccess.GetLength(handle));
            _nextAttempt = Offset + ZeroPolicy.MaxBytes;
        }
    }
}
