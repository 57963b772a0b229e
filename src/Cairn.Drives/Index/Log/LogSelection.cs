using Cairn.Drives.Os;

namespace Cairn.Drives.Index.Log;

/// <summary>The log files that continue an index. Selecting them changes nothing.</summary>
/// <remarks>
/// Purpose: copying a drive over an earlier copy leaves log files that the index has long absorbed. Replaying them
/// would undo deletes and overwrites.
/// Rules: (1) the log consists of the files with the checkpoint's stamp, from the checkpoint's first file on.
/// (2) Without such files, a release that knows no stamps may have written the log (<see cref="UnstampedLog"/>).
/// (3) Writes are lost if the first file is missing, or if the log has moved on without this index.
/// See: docs/design/drive-index.md.
/// </remarks>
/// <param name="Replayed">The numbers of the files to replay, in order.</param>
/// <param name="IsLossy">True if acknowledged writes may be missing, even if those files are intact.</param>
internal sealed record LogSelection(long[] Replayed, bool IsLossy)
{
    /// <summary>Null if the index is new, or was last written by a release without checkpoints.</summary>
    public LogCheckpoint? Checkpoint { get; private init; }

    /// <summary>The numbers of all other files.</summary>
    public long[] Ignored { get; private init; } = [];

    /// <param name="files">The files in the log's folder.</param>
    /// <param name="findRow">Reads a row from RocksDB, before anything is replayed.</param>
    /// <param name="isExternal">True if the log is outside the drive, so that it can be newer than the index.</param>
    /// <exception cref="DriveIoException">The device failed, or the index is damaged.</exception>
    public static LogSelection Read(NumberedFiles files, Func<IndexKey, byte[]?> findRow, bool isExternal)
    {
        long[] numbers = files.List();
        UnstampedLog unstamped = new(files, findRow);
        LogSelection selection = findRow(new IndexKey(IndexFamily.System, LogCheckpoint.Key)) is { } row
            ? Select(files, numbers, LogCheckpoint.Decode(row), unstamped, isExternal)
            : unstamped.Select(numbers);
        return selection with { Ignored = [.. numbers.Except(selection.Replayed)] };
    }

    private static LogSelection Select(
        NumberedFiles files, long[] numbers, LogCheckpoint checkpoint, UnstampedLog unstamped, bool isExternal)
    {
        Dictionary<long, Guid?> stamps = numbers.ToDictionary(number => number, number => LogStamp.Read(files, number));
        long[] later = [.. numbers.Where(number => number >= checkpoint.FirstFile)];
        long[] own = [.. later.Where(number => stamps[number] == checkpoint.Opening)];
        if (own.Contains(checkpoint.FirstFile))
        {
            // (1) The next file may belong to the log although its stamp is damaged.
            long next = own[^1] + 1;
            bool isDamaged = later.Contains(next) && Scan(next) is { IsLossy: true, IntactBytes: 0 };
            return new LogSelection(own, isDamaged) { Checkpoint = checkpoint };
        }

        LogSelection found = unstamped.Select([.. numbers.Where(number => stamps[number] is null)]); // (2)
        bool hasMovedOn = isExternal
            && later.Any(number => stamps[number] is not null && Scan(number).IntactBytes > LogStamp.Size);
        bool isLossy = found.IsLossy || checkpoint.NeedsFile || hasMovedOn; // (3)
        return found with { IsLossy = isLossy, Checkpoint = checkpoint };

        LogEnd Scan(long number) => new LogReader(files).Run([number], static (record, _) => record.Dispose());
    }
}
