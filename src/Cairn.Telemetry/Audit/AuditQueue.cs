using System.Buffers.Binary;
using System.Globalization;
using Cairn.Primitives.Checksums;

namespace Cairn.Telemetry.Audit;

/// <summary>Records that wait on disk for their receiver, oldest first.</summary>
/// <remarks>
/// Layout: numbered files of whole lines, which are removed once all their lines were received, and the file "position" with
/// the number of the first, the place in it up to which its lines were received, and a checksum. That file is locked while the
/// queue is open. Invariants: no record is skipped; one can be read a second time after an end without warning.
/// Failure: a full queue refuses new records, so that what it has stays without gaps. The files are not synced: a crash of the
/// process loses nothing of them, one of the machine may lose the last seconds.
/// Concurrency: one caller appends while another reads.
/// </remarks>
internal sealed class AuditQueue : IAuditDestination, IDisposable
{
    private const string Extension = ".jsonl";

    /// <summary>Older releases read and write only these bytes of the position.</summary>
    private const int PositionBytes = 2 * sizeof(long);

    private readonly Lock _gate = new();
    private readonly string _folder;
    private readonly FileStream _position;

    /// <summary>Those that nothing is appended to any more, oldest first, with their lengths.</summary>
    private readonly Queue<(long Number, long Length)> _finished = new();

    private long _finishedBytes;
    private FileStream _last;
    private long _lastNumber;
    private long _lastLength;

    /// <summary>Up to here the oldest file's lines were received.</summary>
    private long _received;

    private FileStream? _reading;

    /// <summary>Opens a queue, with what an earlier process left in it.</summary>
    /// <exception cref="IOException">Another process uses it, or it cannot be written to.</exception>
    /// <exception cref="UnauthorizedAccessException">It cannot be written to.</exception>
    public AuditQueue(string folder)
    {
        _folder = folder;
        Directory.CreateDirectory(folder, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        _position = new FileStream(
            Path.Combine(folder, "position"), FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None, bufferSize: 0);
        foreach (long number in Directory.EnumerateFiles(folder, "*" + Extension).Select(NumberOf).Where(n => n > 0).Order())
        {
            _finished.Enqueue((number, new FileInfo(PathOf(number)).Length));
            _lastNumber = number;
        }

        _finishedBytes = _finished.Sum(file => file.Length);
        _received = ReadPosition();
        _last = Create(++_lastNumber);
    }

    public string Name => $"the queue in {_folder}";

    /// <summary>Set when there is something to read.</summary>
    public WakeSignal Arrived { get; } = new();

    /// <summary>Bytes of lines that were not received yet.</summary>
    public long WaitingBytes
    {
        get
        {
            lock (_gate)
            {
                return _finishedBytes + _lastLength - _received;
            }
        }
    }

    public bool IsHalfFull => WaitingBytes > AuditLimits.MaxQueuedBytes / 2;

    private long OldestNumber => _finished.TryPeek(out (long Number, long Length) oldest) ? oldest.Number : _lastNumber;

    public void Append(ReadOnlySpan<byte> lines)
    {
        if (WaitingBytes + lines.Length > AuditLimits.MaxQueuedBytes)
        {
            throw new IOException($"it is full ({AuditLimits.MaxQueuedBytes >> 20} MiB)");
        }

        if (_lastLength >= AuditLimits.QueueFileBytes)
        {
            FileStream next = Create(_lastNumber + 1);
            lock (_gate)
            {
                _last.Dispose();
                _finished.Enqueue((_lastNumber++, _lastLength));
                _finishedBytes += _lastLength;
                (_last, _lastLength) = (next, 0);
            }
        }

        // At its place and not at the end: what a failed attempt left there is written over.
        RandomAccess.Write(_last.SafeFileHandle, lines, _lastLength);
        lock (_gate)
        {
            _lastLength += lines.Length;
        }

        Arrived.Set();
    }

    /// <summary>Reads lines that were not received yet.</summary>
    /// <param name="buffer">Is made larger where one line does not fit.</param>
    /// <returns>The size of the whole lines at its start; 0: nothing waits.</returns>
    public int Read(ref byte[] buffer)
    {
        while (true)
        {
            (long number, long length, bool isFinished) = GetOldest();
            if (_received >= length)
            {
                if (!isFinished)
                {
                    return 0;
                }

                RemoveOldest();
                continue;
            }

            _reading ??= new FileStream(PathOf(number), FileMode.Open, FileAccess.Read, FileShare.ReadWrite, bufferSize: 0);
            int size = RandomAccess.Read(
                _reading.SafeFileHandle, buffer.AsSpan(0, (int)Math.Min(buffer.Length, length - _received)), _received);
            int lines = buffer.AsSpan(0, size).LastIndexOf((byte)'\n') + 1;
            if (lines > 0)
            {
                return lines;
            }

            if (_received + size >= length || size == 0)
            {
                // The end of a line that was being written when the machine or the process ended.
                _received = length;
            }
            else
            {
                buffer = new byte[buffer.Length * 2];
            }
        }
    }

    /// <summary>Notes that the next so many bytes were received.</summary>
    public void Advance(int size)
    {
        lock (_gate)
        {
            _received += size;
        }

        WritePosition();
    }

    public void Dispose()
    {
        _reading?.Dispose();
        _last.Dispose();
        _position.Dispose();
    }

    private (long Number, long Length, bool IsFinished) GetOldest()
    {
        lock (_gate)
        {
            return _finished.TryPeek(out (long Number, long Length) oldest)
                ? (oldest.Number, oldest.Length, true)
                : (_lastNumber, _lastLength, false);
        }
    }

    private void RemoveOldest()
    {
        long number;
        lock (_gate)
        {
            (number, long length) = _finished.Dequeue();
            _finishedBytes -= length;
            _received = 0;
        }

        _reading?.Dispose();
        _reading = null;
        WritePosition();
        File.Delete(PathOf(number));
    }

    // One write within a page: a process that is killed leaves the old ones or the new ones.
    private void WritePosition()
    {
        Span<byte> bytes = stackalloc byte[PositionBytes + sizeof(ulong)];
        lock (_gate)
        {
            BinaryPrimitives.WriteInt64LittleEndian(bytes, OldestNumber);
            BinaryPrimitives.WriteInt64LittleEndian(bytes[sizeof(long)..], _received);
        }

        BinaryPrimitives.WriteUInt64LittleEndian(bytes[PositionBytes..], Crc64Nvme.Compute(bytes[..PositionBytes]));
        RandomAccess.Write(_position.SafeFileHandle, bytes, fileOffset: 0);
    }

    // A damaged position could skip records, so the oldest file is then sent again.
    private long ReadPosition()
    {
        Span<byte> bytes = stackalloc byte[PositionBytes + sizeof(ulong)];
        int length = RandomAccess.Read(_position.SafeFileHandle, bytes, fileOffset: 0);
        bool isIntact = BinaryPrimitives.ReadUInt64LittleEndian(bytes[PositionBytes..]) == Crc64Nvme.Compute(bytes[..PositionBytes]);
        return (isIntact || length == PositionBytes)
            && _finished.TryPeek(out (long Number, long Length) oldest)
            && BinaryPrimitives.ReadInt64LittleEndian(bytes) == oldest.Number
                ? Math.Clamp(BinaryPrimitives.ReadInt64LittleEndian(bytes[sizeof(long)..]), 0, oldest.Length)
                : 0;
    }

    private FileStream Create(long number) => new(PathOf(number), new FileStreamOptions
    {
        Mode = FileMode.Create,
        Access = FileAccess.Write,
        Share = FileShare.ReadWrite | FileShare.Delete,
        BufferSize = 0,
        UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite,
    });

    private string PathOf(long number) => Path.Combine(_folder, number.ToString("D12", CultureInfo.InvariantCulture) + Extension);

    private static long NumberOf(string path) => long.TryParse(
        Path.GetFileNameWithoutExtension(path.AsSpan()), NumberStyles.None, CultureInfo.InvariantCulture, out long number)
            ? number
            : 0;
}
