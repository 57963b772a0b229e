using System.Buffers.Binary;
using Cairn.Drives.Os;
using Cairn.Primitives.Ids;

namespace Cairn.Drives.Index.Log;

/// <summary>Selects among log files that no checkpoint describes, by comparing their rows with the index.</summary>
/// <remarks>
/// Purpose: releases up to 0.3.0 number their files from 1 after each clean shutdown, so only the rows show their age.
/// Invariants: a change reaches the log before RocksDB. A series of consecutive files is therefore stale if
/// (1) a counter, which is a row that only grows, is higher in the index than at the end of the series;
/// (2) the index records a clean shutdown that the series neither ends with nor follows; or
/// (3) a register has a higher promise in the index, or has been purged since.
/// Nothing is replayed, and writes count as lost, if
/// (4) the series skips a count of the drive's mark, so that the index is an older copy; or
/// (5) the series may be stale or current, and replaying it could undo writes.
/// The keys and offsets here describe what those releases wrote, and must not follow later changes of the rows.
/// </remarks>
internal sealed class UnstampedLog(NumberedFiles files, Func<IndexKey, byte[]?> findRow)
{
    private const byte DamagedHeadFlag = 2;

    private static readonly IndexKey Highest = SystemKey("highest"u8);
    private static readonly IndexKey Floor = SystemKey("floor"u8);
    private static readonly IndexKey Identity = SystemKey("identity"u8);

    // All these fields are big-endian, so they compare as bytes.
    private static readonly Range BallotField = 1..(1 + Ballot.Size);
    private static readonly Range PromiseField = 2..(2 + Ballot.Size);
    private static readonly Range DriveField = 2..18;
    private static readonly Range MarkOpenedField = 25..33;
    private static readonly Range MarkCountField = 33..41;

    private readonly Dictionary<IndexKey, Range> _counterFields = new() { [Highest] = BallotField, [Floor] = BallotField };
    private IndexKey? _mark;

    /// <summary>The marker of a clean shutdown.</summary>
    public static IndexKey Stopped { get; } = SystemKey("stopped"u8);

    /// <exception cref="DriveIoException">The device failed, or the index is damaged.</exception>
    public LogSelection Select(long[] numbers)
    {
        if (FindField(Identity, DriveField) is { } drive)
        {
            _mark = SystemKey([(byte)'w', .. drive]);
            _counterFields[_mark.Value] = MarkCountField;
        }

        Series[] singles = [.. numbers.Select(number => Read([number]))];
        Series[] all = [.. Join(singles.Where(file => file.FirstSequence is not null))];
        Dictionary<Series, LogAge> ages = all.ToDictionary(series => series, Judge);
        Series[] possible = [.. all.Where(series => ages[series] != LogAge.Older)];

        // A series that precedes the one with the newest counters was dropped after a flush.
        Series? newest = possible.FirstOrDefault(series => ages[series] == LogAge.Newer)
            ?? possible.FirstOrDefault(series => series.Counters.Count > 0);
        Series[] current = [.. possible.SkipWhile(series => newest is not null && series != newest)];
        if (current is [var first, ..]
            && (ages[first] == LogAge.Newer ? SkipsMark(first) : current.Length > 1 || MayEraseNewHead(first)))
        {
            return new LogSelection([], IsLossy: true);
        }

        bool isLossy = current.Length > 1 || singles.Any(file => file.End.IsLossy);
        return new LogSelection(current.FirstOrDefault()?.Numbers ?? [], isLossy);
    }

    /// <summary>Whether the index has a change that was made after the end of the files.</summary>
    /// <exception cref="DriveIoException">The device failed, or the index is damaged.</exception>
    public bool IsStale(long[] numbers) => Judge(Read(numbers)) == LogAge.Older;

    private static IndexKey SystemKey(ReadOnlySpan<byte> name) => new(IndexFamily.System, name.ToArray());

    private static int Compare(byte[]? left, byte[]? right) => left.AsSpan().SequenceCompareTo(right);

    // Files of different runs can have consecutive sequence numbers by chance, but then a counter falls between them.
    private static bool Continues(Series next, Series previous) =>
        next.End.OldestFile == previous.End.NewestFile + 1
        && next.FirstSequence == previous.End.NextSequence
        && next.Counters.All(counter => Compare(counter.Value, previous.Counters.GetValueOrDefault(counter.Key)) >= 0);

    private List<Series> Join(IEnumerable<Series> singles)
    {
        List<List<Series>> groups = [];
        foreach (Series file in singles)
        {
            if (groups.Count == 0 || !Continues(file, groups[^1][^1]))
            {
                groups.Add([]);
            }

            groups[^1].Add(file);
        }

        return groups.ConvertAll(group => group is [var only] ? only : Read([.. group.SelectMany(file => file.Numbers)]));
    }

    private LogAge Judge(Series series)
    {
        // (1)
        int[] leads = [.. series.Counters.Select(last => Compare(last.Value, FindField(last.Key, _counterFields[last.Key])))];
        if (leads.Any(lead => lead != 0))
        {
            return leads.Min() < 0 ? LogAge.Older : LogAge.Newer;
        }

        // (2) The index has all counters of the series, so its shutdown came after them.
        bool missesShutdown = !series.TouchesStoppedLast && findRow(Stopped) is not null;
        return missesShutdown || HasOlderHead(series) ? LogAge.Older : LogAge.Unknown;
    }

    // (3) Healing writes registers under old ballots, which raises no counter.
    private bool HasOlderHead(Series series)
    {
        Dictionary<IndexKey, byte[]> promises = [];
        HashSet<IndexKey> restarted = [];

        // The highest promise that a register has had since just before the series, or null if that is unknown.
        Dictionary<IndexKey, byte[]?> bounds = [];
        Walk(series.Numbers, (_, change) =>
        {
            if (change.Family != IndexFamily.Heads)
            {
                return;
            }

            IndexKey key = new(change.Family, change.Key.ToArray());
            byte[]? promise = FieldOf(key, change.Value.Span, PromiseField);
            if (!bounds.TryGetValue(key, out byte[]? bound) || (bound is not null && Compare(promise, bound) > 0))
            {
                bounds[key] = promise;
            }

            if (promise is not null && (change.Value.Span[1] & DamagedHeadFlag) == 0)
            {
                promises[key] = promise;
            }
            else
            {
                restarted.Add(key);
            }
        });

        if (restarted.Any(key => bounds[key] is { } bound && Compare(FindField(key, PromiseField), bound) > 0))
        {
            return true;
        }

        // A register is created only above the floor.
        byte[]? floor = series.Counters.ContainsKey(Floor) ? null : FindField(Floor, BallotField);
        return promises.Where(head => !restarted.Contains(head.Key)).Any(head => findRow(head.Key) is { } row
            ? Compare(head.Value, FieldOf(head.Key, row, PromiseField)) < 0
            : Compare(head.Value, floor) <= 0);
    }

    // (4) The count rises by one at a time, except in the mark that begins a new history.
    private bool SkipsMark(Series series)
    {
        if (series.FirstMark is not { } mark || Compare(mark[MarkOpenedField], mark[MarkCountField]) == 0)
        {
            return false;
        }

        byte[]? stored =
            findRow(_mark!.Value) is null ? new byte[sizeof(long)] : FindField(_mark.Value, MarkCountField);
        return stored is not null
            && BinaryPrimitives.ReadInt64BigEndian(mark.AsSpan(MarkCountField))
                > BinaryPrimitives.ReadInt64BigEndian(stored) + 1;
    }

    // (5) A series without counters may precede or follow the shutdown that the index records. If it deletes a register
    // above the floor, that is either a stale purge or a current eviction. Only an eviction also deletes live shards.
    private bool MayEraseNewHead(Series series)
    {
        if (series.Counters.Count > 0 || findRow(Stopped) is null)
        {
            return false;
        }

        byte[]? floor = FindField(Floor, BallotField);
        Dictionary<IndexKey, bool> isDeleted = [];
        Walk(series.Numbers, (_, change) => isDeleted[new(change.Family, change.Key.ToArray())] = change.IsDelete);
        ILookup<IndexFamily, IndexKey> deleted =
            isDeleted.Where(row => row.Value).ToLookup(row => row.Key.Family, row => row.Key);
        return deleted[IndexFamily.Heads].Any(key => Compare(FindField(key, PromiseField), floor) > 0)
            && deleted[IndexFamily.Shards].All(key => findRow(key) is null);
    }

    private Series Read(long[] numbers)
    {
        Series series = new(numbers);
        series.End = Walk(numbers, (sequence, change) =>
        {
            series.FirstSequence ??= sequence;
            IndexKey key = new(change.Family, change.Key);
            if (key.Equals(Stopped))
            {
                series.TouchesStoppedLast = true;
            }
            else if (_counterFields.TryGetValue(key, out Range field) && FieldOf(key, change.Value.Span, field) is { } count)
            {
                series.Counters[SystemKey(change.Key.Span)] = count;
                series.TouchesStoppedLast = false;
                series.FirstMark ??= _mark?.Equals(key) == true ? change.Value.ToArray() : null;
            }
        });

        // A rollback can leave stamped files without a checkpoint.
        if (LogStamp.Read(files, numbers[0]) is not null)
        {
            series.FirstSequence--;
        }

        return series;
    }

    private LogEnd Walk(long[] numbers, Action<long, IndexChange> visit) => new LogReader(files).Run(numbers, (record, size) =>
    {
        using (record)
        {
            _ = LogRecord.TryReadHeader(record.Span, out LogRecord header);
            foreach (IndexChange change in LogRecord.Decode(record.Memory[LogRecord.HeaderSize..size]))
            {
                visit(header.Sequence, change);
            }
        }
    });

    private byte[]? FindField(IndexKey key, Range field) => FieldOf(key, findRow(key), field);

    private static byte[]? FieldOf(IndexKey key, ReadOnlySpan<byte> row, Range field) =>
        row.Length >= field.End.Value && RowSeal.IsIntact(key.Family, key.Bytes.Span, row) ? row[field].ToArray() : null;

    private sealed class Series(long[] numbers)
    {
        public long[] Numbers => numbers;

        /// <summary>Null if the files hold no intact batch.</summary>
        public long? FirstSequence { get; set; }

        public LogEnd End { get; set; }

        /// <summary>The first row of the drive's own mark in the files, or null.</summary>
        public byte[]? FirstMark { get; set; }

        /// <summary>The last value of each counter that the files change.</summary>
        public Dictionary<IndexKey, byte[]> Counters { get; } = [];

        /// <summary>Whether the marker of a clean shutdown is written or deleted after the last counter.</summary>
        public bool TouchesStoppedLast { get; set; }
    }
}
