using Cairn.Drives.Os;

namespace Cairn.Drives.Index.Log;

/// <summary>The log files that continue an index. Selecting them changes nothing.</summary>
/// <remarks>
/// Purpose: copying a drive over an earlier copy leaves log files that the index has long absorbed. Replaying them
/// would undo deletes and overwrites.
/// Rules: (1) the log consists of the files with the checkpoint's stamp, from the checkpoint's first file on. A file
/// whose stamp is damaged belongs to it if it has the number that the log needs.
/// (2) Without such files, a release that knows no stamps may have written the log (<see cref="UnstampedLog"/>).
/// (3) Writes are lost if the first file is missing, or if the log has moved on without this index.
/// (4) The files must reach the end that their opening has recorded (<see cref="SyncedEnd"/>).
/// See: docs/design/drive-index.md.
/// </remarks>
/// <param name="Replayed">The numbers of the files to replay, in order.</param>
/// <param name="IsLossy">True if acknowledged writes may be missing, even if those files are intact.</param>
internal sealed record LogSelection(long[] Replayed, bool IsLossy)
{
    private bool? _isWhole;

    /// <summary>Null if the index is new, or was last written by a release without checkpoints.</summary>
    public LogCheckpoint? Checkpoint { get; private init; }

    /// <summary>The numbers of all other files.</summary>
    public long[] Ignored { get; private init; } = [];

    /// <summary>The ignored files that hold changes of a later opening, which the index has never seen.</summary>
    public long[] Unrelated { get; private init; } = [];

    /// <summary>How far the replayed files must reach, or null if that is unknown.</summary>
    public SyncedEnd? Synced { get; private init; }

    /// <summary>Whether the files hold every acknowledged write. Only the first call reads them.</summary>
    /// <exception cref="DriveIoException">A file cannot be opened.</exception>
    public bool IsWhole(NumberedFiles files) => _isWhole ??=
        !IsLossy && !new LogReader(files, skipsBadSectors: true).Run(this, static (record, _) => record.Dispose()).IsLossy;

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

    /// <summary>Selects the files of the last opening, for an index whose checkpoint is lost.</summary>
    /// <param name="files">The files in the log's folder.</param>
    /// <param name="findRow">Reads a row that is known to be the newest in the tables.</param>
    /// <exception cref="DriveIoException">The device failed.</exception>
    public static LogSelection Guess(NumberedFiles files, Func<IndexKey, byte[]?> findRow)
    {
        long[] numbers = files.List();
        Dictionary<long, Guid?> stamps = numbers.ToDictionary(number => number, number => LogStamp.Read(files, number));
        UnstampedLog unstamped = new(files, findRow);
        Guid? last = numbers.Where(number => HasChanges(files, number)).Select(number => stamps[number]).LastOrDefault();
        if (last is null)
        {
            return unstamped.Select(numbers);
        }

        long[] own = [.. numbers.Where(number => stamps[number] == last)];
        return unstamped.IsStale(own)
            ? new LogSelection([], IsLossy: false)
            : new LogSelection(own, IsLossy: false) { Synced = SyncedEnd.Find(files, last.Value, own[0]) };
    }

    private static LogSelection Select(
        NumberedFiles files, long[] numbers, LogCheckpoint checkpoint, UnstampedLog unstamped, bool isExternal)
    {
        Dictionary<long, Guid?> stamps = numbers.ToDictionary(number => number, number => LogStamp.Read(files, number));
        long[] later = [.. numbers.Where(number => number >= checkpoint.FirstFile)];
        List<long> own = [];
        foreach (long number in later)
        {
            bool isExpected = number == checkpoint.FirstFile ? checkpoint.NeedsFile : own.Contains(number - 1);
            if (stamps[number] == checkpoint.Opening
                || (isExpected && stamps[number] is null && LogReader.Check(files, number) is { IsLossy: true, IntactBytes: 0 }))
            {
                own.Add(number); // (1)
            }
        }

        long[] unrelated = [.. later.Except(own).Where(number => stamps[number] is not null && HasChanges(files, number))];
        SyncedEnd? synced = SyncedEnd.Find(files, checkpoint.Opening, checkpoint.FirstFile); // (4)
        if (own.Count > 0)
        {
            return new LogSelection([.. own], IsLossy: own[0] != checkpoint.FirstFile)
            {
                Checkpoint = checkpoint,
                Unrelated = unrelated,
                Synced = synced,
            };
        }

        LogSelection found = unstamped.Select([.. numbers.Where(number => stamps[number] is null)]); // (2)
        bool isLossy = found.IsLossy || checkpoint.NeedsFile || synced is not null || (isExternal && unrelated.Length > 0); // (3)
        return found with { IsLossy = isLossy, Checkpoint = checkpoint, Unrelated = unrelated };
    }

    private static bool HasChanges(NumberedFiles files, long number) =>
        LogReader.Check(files, number) is var end && (end.IsLossy || end.IntactBytes > LogStamp.Size);
}
