using Cairn.Drives.Os;
using Microsoft.Win32.SafeHandles;

namespace Cairn.Drives.Index.Log;

/// <summary>The write-ahead log, which makes batches durable before they are in RocksDB.</summary>
/// <remarks>
/// Invariants: a record is durable before the next one is written, so only the last one can be torn. Sequence numbers
/// have no gaps, from the oldest file to the newest. Only the newest file may end in zeros, and no file is reused.
/// Concurrency: one writer. Full files may be dropped while it appends.
/// Failure: nothing may be appended after a failed append, because the file's content is then unknown.
/// </remarks>
internal sealed class IndexLog : IDisposable
{
    /// <summary>The prefix of the log's file names.</summary>
    public const string FilePrefix = "log-";

    private readonly NumberedFiles _files;
    private readonly long _fileBytes;
    private readonly ZeroPolicy _zeros = new();
    private LogFile? _file;
    private SafeFileHandle? _syncedEnd;
    private long _oldest;
    private long _sequence;

    /// <param name="files">The log's files.</param>
    /// <param name="end">Where the existing log ended. New records go to a new file.</param>
    /// <param name="fileBytes">The size at which the log starts a new file.</param>
    public IndexLog(NumberedFiles files, LogEnd end, long fileBytes)
    {
        _files = files;
        _fileBytes = fileBytes;
        _oldest = end.OldestFile;
        Newest = end.NewestFile;
        _sequence = end.NextSequence;
    }

    /// <summary>The stamp of new files. It is null if the index has no checkpoint, and no space to write one.</summary>
    public Guid? Opening { get; init; }

    public LogDevice Device { get; init; } = new();

    /// <summary>The sequence number of the next batch, which follows the stamp if it begins a file.</summary>
    public long NextSequence => NeedsFile && Opening is not null ? _sequence + 1 : _sequence;

    /// <summary>The number of the file that receives new records.</summary>
    public long Newest { get; private set; }

    /// <summary>Whether there are files before the newest that are waiting to be dropped.</summary>
    public bool HasOlder => Volatile.Read(ref _oldest) < Newest;

    /// <summary>The size of the file that records go to.</summary>
    public long OpenBytes => _file?.Offset ?? 0;

    private bool NeedsFile => _file is null || _file.Offset >= _fileBytes;

    /// <summary>Writes the corrected bits to their files, because older releases stop at a flipped one.</summary>
    /// <exception cref="DriveIoException">The device failed.</exception>
    public void Correct(LogEnd end)
    {
        foreach (CorrectedByte corrected in end.Corrected)
        {
            using SafeFileHandle file = _files.Open(corrected.File, FileAccess.ReadWrite);
            Device.Write(file, [corrected.Value], corrected.Offset);
            Device.Sync(file);
        }
    }

    /// <summary>Continues the newest existing file, because that needs no free inode.</summary>
    /// <param name="end">Where its last intact record is. A torn record after it is cut off.</param>
    /// <exception cref="DriveIoException">The device failed.</exception>
    public void Resume(LogEnd end)
    {
        _file = new LogFile(_files.Open(Newest, FileAccess.ReadWrite), Device, _zeros);
        _file.Recover(end);

        // The file's creation may be what failed to sync.
        _files.Sync();
    }

    /// <summary>Cuts off what follows the last record of an earlier log, before a new file is begun.</summary>
    /// <remarks>Releases without stamps read all files as one log, and would take the zeros for damage.</remarks>
    /// <exception cref="DriveIoException">The device failed.</exception>
    public void Trim(LogEnd end)
    {
        using LogFile file = new(_files.Open(end.NewestFile, FileAccess.ReadWrite), Device, _zeros);
        file.Recover(end);
    }

    /// <summary>Begins another file, so that the earlier ones can be dropped. It is durable on return.</summary>
    /// <exception cref="DriveIoException">The device failed.</exception>
    public void BeginFile()
    {
        if (_file is { HasZeros: true })
        {
            _file.Truncate(_file.Offset);
        }

        Dispose();
        _file = new LogFile(_files.Create(Newest + 1), Device, _zeros);
        if (Opening is { } opening)
        {
            Write(LogStamp.Encode(opening, _sequence));
        }

        _file.ZeroLimit = _fileBytes;
        Newest++;
    }

    /// <summary>Appends a record. Durable on return.</summary>
    /// <param name="record">The record.</param>
    /// <param name="recentKeys">The row of <see cref="RecentKeys"/> that includes this record, if there is one.</param>
    /// <exception cref="DriveIoException">The record may not be durable.</exception>
    public void Append(ReadOnlySpan<byte> record, byte[]? recentKeys = null)
    {
        if (NeedsFile)
        {
            BeginFile();
        }

        Write(record);
        RecordSyncedEnd(recentKeys);
        if (_file!.EndsAmbiguously)
        {
            // A record that has a successor is never taken for a torn one.
            Write(LogRecord.EncodePadding(_sequence));
        }
    }

    /// <summary>Removes the files below a number. Their rows must already be durable in RocksDB.</summary>
    public void DropBefore(long number)
    {
        for (long old = _oldest; old < number; old++)
        {
            // Sync each removal. After a rollback, a file that reappeared without its successors would be replayed.
            _files.Delete(old);
            _files.Sync();
            Volatile.Write(ref _oldest, old + 1);
        }
    }

    public void Dispose()
    {
        _file?.Dispose();
        _file = null;
        _syncedEnd?.Dispose();
        _syncedEnd = null;
    }

    private void RecordSyncedEnd(byte[]? recentKeys)
    {
        if (Opening is not { } opening)
        {
            return;
        }

        try
        {
            _syncedEnd ??= _files.Open(SyncedEnd.FileName, FileMode.OpenOrCreate, FileAccess.Write);
            new SyncedEnd(opening, Newest, _sequence, recentKeys).Write(_syncedEnd);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The batch is durable, and a full drive must still record deletes. The earlier end remains a lower bound.
        }
    }

    private void Write(ReadOnlySpan<byte> record)
    {
        _file!.Write(record);
        _sequence++;
    }
}
