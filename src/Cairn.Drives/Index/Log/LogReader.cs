using Cairn.Drives.Os;
using Cairn.Primitives.Memory;
using Microsoft.Win32.SafeHandles;

namespace Cairn.Drives.Index.Log;

/// <summary>Reads a log from its first record to its end.</summary>
/// <remarks>
/// Purpose: distinguishes a torn last record, which a crash interrupted before it was acknowledged, from damage, which
/// loses acknowledged writes. A record is torn if no record follows it, and either the file ends within it or it has a
/// sector of zeros that the device never wrote. Zeros after the last record end the log in the same way. Anything else
/// is damage, and reading continues at the next intact record. A single flipped bit is corrected before all that.
/// A log that ends before its <see cref="SyncedEnd"/> is damaged, however its end looks.
/// Invariants: no mark is replayed after a loss. The drive's own mark then stays behind the one that other drives
/// remember, which makes the store remove the entries whose deletion was lost.
/// </remarks>
/// <param name="files">The files in the log's folder.</param>
/// <param name="skipsBadSectors">True to treat an unreadable sector as damage, and not as a failure of the device.</param>
internal sealed class LogReader(NumberedFiles files, bool skipsBadSectors = false)
{
    private readonly List<LostRecords> _lost = [];
    private readonly List<CorrectedByte> _corrected = [];
    private long? _nextSequence;
    private long _intactBytes;
    private long _lastRecordOffset;

    /// <summary>The number of losses before the record that is being applied.</summary>
    public int LossCount => _lost.Count;

    /// <summary>Reads files only to see how they end.</summary>
    /// <exception cref="DriveIoException">A file cannot be opened.</exception>
    public static LogEnd Check(NumberedFiles files, params long[] numbers) =>
        new LogReader(files, skipsBadSectors: true).Run(numbers, static (record, _) => record.Dispose());

    /// <summary>Reads the log that continues an index, and notices if it has lost its end.</summary>
    /// <exception cref="DriveIoException">The device failed.</exception>
    public LogEnd Run(LogSelection log, Action<PooledBuffer<byte>, int> apply)
    {
        LogEnd end = Run(log.Replayed, apply);
        if (log.Synced is not { } synced || _nextSequence is not { } next || next >= synced.NextSequence)
        {
            return end;
        }

        string? name = log.Replayed.Contains(synced.LogFile) ? files.NameOf(synced.LogFile) : null;
        _lost.Add(new LostRecords(name, synced.NextSequence - next));
        return end with { IsLossy = true, Lost = _lost };
    }

    /// <param name="numbers">The files that form the log, in order.</param>
    /// <param name="apply">Receives each batch's record with its size, and takes ownership of the buffer.</param>
    /// <exception cref="DriveIoException">The device failed.</exception>
    public LogEnd Run(long[] numbers, Action<PooledBuffer<byte>, int> apply)
    {
        if (numbers.Length == 0)
        {
            return new LogEnd(1, 0, 0, false);
        }

        bool isContinued = true;
        for (int i = 0; i < numbers.Length && isContinued; i++)
        {
            using SafeFileHandle file = files.Open(numbers[i], FileAccess.Read);
            isContinued = OsFault.Guard(() => ReadFile(file, numbers[i], i == numbers.Length - 1, apply));
        }

        return new LogEnd(numbers[0], numbers[^1], _nextSequence ?? 0, _lost.Count > 0)
        {
            Lost = _lost,
            Corrected = _corrected,
            IntactBytes = _intactBytes,
            LastRecordOffset = _lastRecordOffset,
        };
    }

    /// <returns>False if the file goes back to an earlier sequence number, so that it belongs to another log.</returns>
    private bool ReadFile(SafeFileHandle file, long number, bool isLast, Action<PooledBuffer<byte>, int> apply)
    {
        string name = files.NameOf(number);
        long length = RandomAccess.GetLength(file);
        long offset = 0;
        _intactBytes = 0;
        _lastRecordOffset = 0;
        byte[] header = new byte[LogRecord.HeaderSize];
        while (offset < length)
        {
            int read = Fill(file, offset, header);
            Note(number, offset, header, BitCorrection.CorrectHeader(header.AsSpan(0, read)));
            bool isHeader = LogRecord.TryReadHeader(header.AsSpan(0, read), out LogRecord record);
            if (isHeader && record.Sequence < _nextSequence)
            {
                _lost.Add(new LostRecords(name, Count: null));
                return false;
            }

            if (isHeader && record.Sequence > _nextSequence)
            {
                _lost.Add(new LostRecords(File: null, record.Sequence - _nextSequence));
            }

            long claimedSize = isHeader ? (long)LogRecord.HeaderSize + record.PayloadLength : read;
            int size = (int)Math.Min(claimedSize, length - offset);
            PooledBuffer<byte> bytes = BufferPool.Rent(size);
            header.AsSpan(0, read).CopyTo(bytes.Span);
            int found = read + Fill(file, offset + read, bytes.Span[read..size]);
            if (!isHeader || !IsReadable(number, offset, record, bytes.Span[..found]))
            {
                bool isShort = found < claimedSize || read < LogRecord.HeaderSize;
                bool mayBeTorn = isLast && (isShort || LogSectors.HasEmptySector(bytes.Span[..found], offset));
                bytes.Dispose();
                byte[] rest = new byte[length - offset];
                header.AsSpan(0, read).CopyTo(rest);
                Fill(file, offset + read, rest.AsSpan(read));
                if (!mayBeTorn || HasRecordBehind(rest.AsSpan(Math.Min(rest.Length, isHeader ? size : 1)), isHeader))
                {
                    _nextSequence = isHeader ? record.Sequence : _nextSequence;
                    ReadBehindDamage(rest, name, apply);
                }

                return true;
            }

            if (offset == 0 && LogStamp.Decode(bytes.Span[..size]) is not null)
            {
                bytes.Dispose();
            }
            else if (_lost.Count == 0)
            {
                apply(bytes, size);
            }
            else
            {
                ApplyWithoutMarks(bytes.Memory[LogRecord.HeaderSize..size], record.Sequence, apply);
                bytes.Dispose();
            }

            _lastRecordOffset = offset;
            offset += size;
            _intactBytes = offset;
            _nextSequence = record.Sequence + 1;
        }

        return true;
    }

    private bool IsReadable(long file, long offset, LogRecord header, Span<byte> record) =>
        header.IsIntact(record[LogRecord.HeaderSize..]) || Note(file, offset, record, BitCorrection.CorrectPayload(record));

    /// <returns>Whether a byte was corrected.</returns>
    private bool Note(long file, long offset, ReadOnlySpan<byte> record, int? corrected)
    {
        if (corrected is { } position)
        {
            _corrected.Add(new CorrectedByte(file, offset + position, record[position]));
        }

        return corrected is not null;
    }

    private void ReadBehindDamage(byte[] rest, string name, Action<PooledBuffer<byte>, int> apply)
    {
        int end = 0;
        foreach ((int offset, LogRecord record) in LogSearch.FindRecords(rest, _nextSequence))
        {
            if (offset != end)
            {
                _lost.Add(new LostRecords(name, record.Sequence - _nextSequence));
            }

            ApplyWithoutMarks(rest.AsMemory(offset + LogRecord.HeaderSize, record.PayloadLength), record.Sequence, apply);
            end = offset + LogRecord.HeaderSize + record.PayloadLength;
            _nextSequence = record.Sequence + 1;
        }

        if (end == 0 || rest.AsSpan(end).ContainsAnyExcept((byte)0))
        {
            _lost.Add(new LostRecords(name, Count: null));
            _nextSequence = null;
        }
    }

    private int Fill(SafeFileHandle file, long offset, Span<byte> destination) =>
        skipsBadSectors ? DamagedFile.Fill(file, offset, destination) : FileReading.Fill(file, offset, destination);

    private static void ApplyWithoutMarks(ReadOnlyMemory<byte> payload, long sequence, Action<PooledBuffer<byte>, int> apply)
    {
        IndexBatch batch = new();
        foreach (IndexChange change in LogRecord.Decode(payload).Where(change => !IsMark(change)))
        {
            if (change.IsDelete)
            {
                batch.Delete(change.Family, change.Key);
            }
            else
            {
                batch.Put(change.Family, change.Key, change.Value);
            }
        }

        int size = LogRecord.SizeOf(batch);
        PooledBuffer<byte> record = BufferPool.Rent(size);
        LogRecord.Encode(batch, sequence, record.Span[..size]);
        apply(record, size);
    }

    private static bool IsMark(IndexChange change) =>
        change.Family == IndexFamily.System && (change.Key.Span.StartsWith("w"u8) || change.Key.Span.SequenceEqual("runs"u8));

    // If the bad record's size is known, the search starts after it, because its values may contain log records.
    // Any byte there shows that a later record was written, even if the damage has erased its header.
    private static bool HasRecordBehind(ReadOnlySpan<byte> bytes, bool isSizeKnown)
    {
        if (isSizeKnown)
        {
            return bytes.ContainsAnyExcept((byte)0);
        }

        while (bytes.IndexOf(LogRecord.Magic) is var next && next >= 0)
        {
            bytes = bytes[next..];
            if (LogRecord.TryReadHeader(bytes, out _))
            {
                return true;
            }

            bytes = bytes[1..];
        }

        return false;
    }
}
