using Cairn.Drives.Os;
using Cairn.Primitives.Memory;
using Microsoft.Win32.SafeHandles;

namespace Cairn.Drives.Index.Log;

/// <summary>Reads a log from its first record to its end.</summary>
/// <remarks>
/// Purpose: distinguishes a torn last record, which a crash interrupted before it was acknowledged, from damage, which
/// loses acknowledged writes. A record is torn if no record follows it, and either the file ends within it or it has a
/// sector of zeros that the device never wrote. Zeros after the last record end the log in the same way. Anything else
/// is damage.
/// </remarks>
internal sealed class LogReader(NumberedFiles files)
{
    private const long NoSequence = -1;

    private long _nextSequence = NoSequence;
    private long _intactBytes;
    private long _lastRecordOffset;

    /// <param name="numbers">The files that form the log, in order.</param>
    /// <param name="apply">Receives each batch's record with its size, and takes ownership of the buffer.</param>
    /// <exception cref="DriveIoException">The device failed.</exception>
    public LogEnd Run(long[] numbers, Action<PooledBuffer<byte>, int> apply)
    {
        if (numbers.Length == 0)
        {
            return new LogEnd(1, 0, 0, false);
        }

        bool isWhole = true;
        for (int i = 0; i < numbers.Length && isWhole; i++)
        {
            using SafeFileHandle file = files.Open(numbers[i], FileAccess.Read);
            isWhole = OsFault.Guard(() => ReadFile(file, i == numbers.Length - 1, apply));
        }

        return new LogEnd(numbers[0], numbers[^1], Math.Max(0, _nextSequence), !isWhole)
        {
            IntactBytes = _intactBytes,
            LastRecordOffset = _lastRecordOffset,
        };
    }

    /// <returns>False when there is damage.</returns>
    private bool ReadFile(SafeFileHandle file, bool isLast, Action<PooledBuffer<byte>, int> apply)
    {
        long length = RandomAccess.GetLength(file);
        long offset = 0;
        _intactBytes = 0;
        _lastRecordOffset = 0;
        byte[] header = new byte[LogRecord.HeaderSize];
        while (offset < length)
        {
            int read = FileReading.Fill(file, offset, header);
            bool isHeader = LogRecord.TryReadHeader(header.AsSpan(0, read), out LogRecord record);
            if (isHeader && _nextSequence != NoSequence && record.Sequence != _nextSequence)
            {
                return false;
            }

            int size = isHeader ? LogRecord.HeaderSize + record.PayloadLength : read;
            PooledBuffer<byte> bytes = BufferPool.Rent(size);
            int found = FileReading.Fill(file, offset, bytes.Span[..size]);
            if (!isHeader || !record.IsIntact(bytes.Span[LogRecord.HeaderSize..found]))
            {
                bool isShort = found < size || read < LogRecord.HeaderSize;
                bool isTorn = isLast
                    && (isShort || LogSectors.HasEmptySector(bytes.Span[..found], offset))
                    && !HasRecordBehind(file, offset + (isHeader ? size : 1), length, isHeader);
                bytes.Dispose();
                return isTorn;
            }

            if (offset == 0 && LogStamp.Decode(bytes.Span[..size]) is not null)
            {
                bytes.Dispose();
            }
            else
            {
                apply(bytes, size);
            }

            _lastRecordOffset = offset;
            offset += size;
            _intactBytes = offset;
            _nextSequence = record.Sequence + 1;
        }

        return true;
    }

    // If the bad record's size is known, the search starts after it, because its values may contain log records.
    // Any byte there shows that a later record was written, even if the damage has erased its header.
    private static bool HasRecordBehind(SafeFileHandle file, long from, long length, bool isSizeKnown)
    {
        byte[] rest = new byte[Math.Max(0, length - from)];
        int filled = FileReading.Fill(file, from, rest);
        ReadOnlySpan<byte> bytes = rest.AsSpan(0, filled);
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
