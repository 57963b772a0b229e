using Cairn.Drives.Registers;
using Cairn.Objects.Engine.Quorum;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Engine.Commit.Listing;

/// <summary>Merges the listings of enough drives into one sequence of registers, with each drive's entries.</summary>
/// <remarks>
/// Purpose: this is a k-way merge whose inputs can join and leave. Each step yields the lowest name that any
/// participating drive holds. A participating drive whose current row has another name does not hold that register.
/// Invariants: unless the merge is starved (it needs more rows), the participating drives cover every partition
/// (DriveCoverage), and each of them has a current row or has reached its end. A drive that joins later starts at the
/// merge's current position.
/// Failure: a drive that fails or does not vote is replaced if the remaining drives are too few. A late drive is
/// replaced too, unless it responds before its replacement does. A drive that did not vote may join again at a later
/// register, because it may have lost only a range of keys.
/// Concurrency: one listing.
/// </remarks>
internal sealed class RegisterMerge(StoreEngine engine, StorePlacement placement, DriveGroups groups, ListRequest request)
{
    private readonly DriveHandle[] _preferred = DrivePreference.Order(placement.Drives, request);
    private readonly DriveCoverage _coverage = new(groups);
    private readonly List<DriveStream> _streams = [];
    private readonly DriveStream?[] _streamsByDrive = new DriveStream?[placement.Drives.Count];
    private readonly StreamOrder _order = new();
    private readonly HashSet<int> _used = [];
    private readonly List<DriveStream> _at = [];
    private readonly List<int> _abstaining = [];
    private readonly HashSet<int> _mayRejoin = [];
    private ReadOnlyMemory<byte> _position = request.From;
    private bool _isBehindPosition;
    private Partition? _partition;

    /// <summary>The name of the current register. It is valid after MoveNext.</summary>
    public ReadOnlyMemory<byte> Name { get; private set; }

    /// <summary>
    /// If set, the merge needs only those versions of the current register that were born before this.
    /// </summary>
    public Ballot? OlderThan { get; private set; } = request.OlderThan;

    /// <summary>All participating drives.</summary>
    public IReadOnlyList<DriveStream> Streams => _streams;

    /// <summary>The participating drives that hold the current register and belong to its partition.</summary>
    public IReadOnlyList<DriveStream> Holders => _at;

    /// <summary>Returns null if the drive takes no part in the listing.</summary>
    public DriveStream? FindStream(DriveHandle drive) => _streamsByDrive[drive.Index];

    public bool Holds(DriveStream stream) => _at.Contains(stream);

    /// <summary>
    /// The RegisterView.Floor that applies to entries of the current register that the drive does not show.
    /// </summary>
    public Ballot FloorOf(DriveStream stream) => Holds(stream) ? stream.Current!.Floor : stream.Floor;

    /// <summary>Applies the test of ReplicaViews.IsBacked to a live value of the current register.</summary>
    public bool IsBacked(VersionId slot, Ballot ballot)
    {
        PositionSet backing = default;
        for (int position = 0; position < Partition.Width; position++)
        {
            IReadOnlyList<DriveReplica> members = Partition.Drives[position].Members;
            bool isBacking = true;
            for (int member = 0; isBacking && member < members.Count; member++)
            {
                isBacking = IsBackedBy(members[member].Drive, slot, ballot);
            }

            backing = isBacking ? backing.With(position) : backing;
        }

        return Partition.Quorums.CanRead(backing);
    }

    public bool IsStarved => !_coverage.IsComplete || _order.Front.Exists(static stream => stream.IsStarved);

    public bool IsEnd => !IsStarved && _streams.TrueForAll(static stream => stream.IsEnd);

    /// <summary>The partition of the current register.</summary>
    public Partition Partition => _partition ??= placement.PartitionOf(Key);

    public RegisterKey Key => RegisterKey.Of(request.Space, request.Bucket, Name.Span);

    /// <summary>Fetches more rows from the drives that have run out, and adds drives if necessary.</summary>
    /// <param name="wanted">The number of entries that the listing still needs.</param>
    /// <param name="cancellationToken">Cancels the wait. The merge cannot be used afterward.</param>
    /// <returns>False if too few drives respond.</returns>
    public async ValueTask<bool> FillAsync(int wanted, CancellationToken cancellationToken)
    {
        while (true)
        {
            AddDrives();
            foreach (DriveStream stream in _streams)
            {
                if (stream is { IsStarved: true, Call: null })
                {
                    stream.Ask(ShareOf(wanted));
                }
            }

            List<Task> timely = CallsOf(isLate: false);
            if (timely.Count == 0 && _coverage.IsComplete)
            {
                _streams.RemoveAll(static stream => stream.IsLate);
                Array.Clear(_streamsByDrive);
                _streams.ForEach(stream => _streamsByDrive[stream.Drive.Index] = stream);
                _order.Reset(_streams);
                return true;
            }

            List<Task> late = CallsOf(isLate: true);
            if (timely.Count > 0)
            {
                await WaitForTimelyAsync(timely, cancellationToken);
            }
            else if (late.Count > 0)
            {
                await Task.WhenAny(late).WaitAsync(cancellationToken);
            }
            else
            {
                return false;
            }

            await TakeAnswersAsync();
        }
    }

    /// <summary>Moves to the lowest remaining name. Returns false at the end.</summary>
    public bool MoveNext()
    {
        _at.Clear();
        if (!_order.TryFindLowest(out ReadOnlyMemory<byte> lowest))
        {
            return false;
        }

        MoveTo(lowest);
        return true;
    }

    /// <summary>Advances past the current register.</summary>
    public void Pass()
    {
        foreach (DriveStream stream in _order.Front)
        {
            if (IsAt(stream, Name))
            {
                stream.Advance();
            }
        }

        _position = Name;
        _isBehindPosition = true;
        OlderThan = null;
    }

    /// <summary>
    /// Advances past those versions of the current register that were born at or after the given birth.
    /// </summary>
    public void PassVersions(Ballot birth)
    {
        foreach (DriveStream stream in _order.Front)
        {
            if (IsAt(stream, Name) && stream.Current is { IsCut: true } row && row.Entries[^1].Birth >= birth)
            {
                stream.Advance();
            }
        }

        OlderThan = birth;
    }

    /// <summary>Skips all registers before a name. Null skips all registers.</summary>
    public void SkipTo(byte[]? name)
    {
        foreach (DriveStream stream in _streams)
        {
            stream.SkipTo(name);
        }

        _order.Reset(_streams);
        _position = name ?? _position;
        _isBehindPosition = false;
        OlderThan = null;
    }

    /// <summary>
    /// Continues inside a common prefix after a register turned out not to prove that the prefix has a live version.
    /// Drives that sent the register as such evidence skipped the rest of the prefix, so they are asked for that rest.
    /// </summary>
    /// <param name="name">The name of the register. The merge continues after it.</param>
    /// <param name="prefix">The common prefix.</param>
    public void LookInside(ReadOnlyMemory<byte> name, ReadOnlyMemory<byte> prefix)
    {
        byte[] from = RegisterNames.After(name.Span);
        byte[]? behind = RegisterNames.Behind(prefix.Span);
        foreach (DriveStream stream in _streams)
        {
            // In a listing of all versions, the row may be truncated or may omit the entry that the drive used as
            // evidence. So every drive is asked again.
            if (request.AllVersions || IsEvidence(stream.Current, name))
            {
                stream.LookInside(prefix, from, behind);
            }
            else if (IsAt(stream, name))
            {
                stream.Advance();
            }
        }

        _order.Reset(_streams);
        _position = name;
        _isBehindPosition = true;
        OlderThan = null;
    }

    private bool IsBackedBy(DriveHandle drive, VersionId slot, Ballot ballot) =>
        FindStream(drive) is { } stream
        && (FloorOf(stream) < ballot || (Holds(stream) && HasSlot(stream.Current!, slot)));

    private static bool HasSlot(ListRow row, VersionId slot) => row.Entries.Any(entry => entry.Slot == slot);

    private static bool IsAt(DriveStream stream, ReadOnlyMemory<byte> name) =>
        stream.Current is { } row && row.Name.Span.SequenceEqual(name.Span);

    private static bool IsEvidence(ListRow? row, ReadOnlyMemory<byte> name) =>
        row is not null
        && row.Name.Span.SequenceEqual(name.Span)
        && row.Entries.Any(static entry => entry is { IsCommitted: true, IsRemoved: false });

    private void MoveTo(ReadOnlyMemory<byte> name)
    {
        if (_isBehindPosition || !name.Span.SequenceEqual(_position.Span))
        {
            OlderThan = null;
        }

        // These drives abstained before this register.
        if (_abstaining.Count > 0)
        {
            _mayRejoin.UnionWith(_abstaining);
            _abstaining.Clear();
        }

        Name = name;
        _position = name;
        _isBehindPosition = false;
        _partition = null;
        foreach (DriveStream stream in _order.Front)
        {
            if (groups.Count == 1 || Partition.PositionOf(stream.Drive) >= 0)
            {
                _at.Add(stream);
            }
        }
    }

    private void AddDrives()
    {
        AddUnusedDrives();
        if (!_coverage.IsComplete && _mayRejoin.Count > 0)
        {
            _used.ExceptWith(_mayRejoin);
            _mayRejoin.Clear();
            AddUnusedDrives();
        }
    }

    private void AddUnusedDrives()
    {
        for (int i = 0; i < _preferred.Length && !_coverage.IsComplete; i++)
        {
            int drive = _preferred[i].Index;
            if (_coverage.Needs(drive) && _used.Add(drive))
            {
                ListRequest rest = request with
                {
                    From = _isBehindPosition ? RegisterNames.After(_position.Span) : _position,
                    OlderThan = OlderThan,
                };
                _streams.Add(new DriveStream(_preferred[i], rest, placement.Layout.CallEpoch));
                _coverage.Add(drive);
            }
        }
    }

    private List<Task> CallsOf(bool isLate)
    {
        List<Task> calls = [];
        foreach (DriveStream stream in _streams)
        {
            if (stream.Call is { } call && stream.IsLate == isLate)
            {
                calls.Add(call);
            }
        }

        return calls;
    }

    private async ValueTask WaitForTimelyAsync(List<Task> calls, CancellationToken cancellationToken)
    {
        Task all = Task.WhenAll(calls);
        TimeSpan delay = engine.Options.StragglerDelay;
        for (TimeSpan age = delay; ; age += delay)
        {
            try
            {
                await all.WaitAsync(delay, engine.Environment.Time, cancellationToken);
                return;
            }
            catch (TimeoutException)
            {
                if (TryMarkLate(age) || all.IsCompleted)
                {
                    return;
                }
            }
        }
    }

    // A busy or distant drive is not replaced, because reading the page a second time would add to the load.
    private bool TryMarkLate(TimeSpan age)
    {
        DriveCall call = DriveCall.List.InScope();
        bool isAnyLate = false;
        foreach (DriveStream stream in _streams)
        {
            if (stream is { Call.IsCompleted: false, IsLate: false }
                && age > 1.5 * stream.Drive.RoundTrip
                && !stream.Drive.Timing.IsBusy(call, age))
            {
                isAnyLate = true;
                stream.IsLate = true;
                _coverage.Remove(stream.Drive.Index);
                if (!call.IsBackground())
                {
                    stream.Drive.Timing.NoteLate();
                }
            }
        }

        return isAnyLate;
    }

    private async ValueTask TakeAnswersAsync()
    {
        for (int i = _streams.Count - 1; i >= 0; i--)
        {
            DriveStream stream = _streams[i];
            if (stream.Call is not { IsCompleted: true } call)
            {
                continue;
            }

            if (await call is { IsOk: true, Value.IsVoting: false })
            {
                _abstaining.Add(stream.Drive.Index);
            }

            bool isTaken = stream.TryTake(await call);
            if (isTaken && stream.IsLate)
            {
                _coverage.Add(stream.Drive.Index);
            }
            else if (!isTaken && !stream.IsLate)
            {
                _coverage.Remove(stream.Drive.Index);
            }

            stream.IsLate = false;
            if (!isTaken)
            {
                _streams.RemoveAt(i);
            }
        }
    }

    // With more drives than the partition width, each drive holds only a share of the rows. Ask for an eighth more than
    // that share, because keys are distributed randomly.
    private int ShareOf(int wanted)
    {
        int width = placement.Layout.Width;
        int count = groups.Drives;
        return count == width ? wanted : Math.Min(wanted, (int)((long)wanted * width * 9 / (count * 8)) + 16);
    }
}
