using System.Text;
using Cairn.Drives.Registers;
using Cairn.Objects.Buckets;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Engine.Commit.Listing;
using Cairn.Objects.Records;
using Cairn.Primitives.Ids;
using Cairn.Primitives.Jobs;
using Cairn.Primitives.Scheduling;

namespace Cairn.Objects.Passes;

/// <summary>Goes through one share of a pass, bucket by bucket and page by page.</summary>
/// <remarks>
/// Invariants: Share says at any time where to go on so that nothing is left out.
/// Failure: where nothing on a page can be visited, most likely the store has too few drives, and the page waits a while. Where only
/// some of it fails again and again, that is counted and left behind.
/// </remarks>
internal sealed class ShareWalk
{
    /// <summary>Also for what is in the way of single objects, such as a busy client.</summary>
    private const int MostAttempts = 5;

    /// <summary>Ten minutes of a store that is out. After that it may be only the drives of these objects.</summary>
    private const int MostWaits = 60;

    private static readonly Backoff Retries = new(TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(10));

    private readonly StoreEngine _engine;
    private readonly BucketCatalog _catalog;
    private readonly IPassVisitor _visitor;
    private readonly Func<int> _getPercent;
    private readonly Job _job;
    private readonly PartitionFilter? _partitions;
    private readonly string _run;
    private Queue<(BucketDescription Bucket, PassScope Scope)>? _buckets;
    private volatile PassShare _share;

    /// <param name="engine">The store.</param>
    /// <param name="catalog">Its buckets.</param>
    /// <param name="visitor">What is done.</param>
    /// <param name="getPercent">Returns how much the walk may take from clients.</param>
    /// <param name="job">Names what fails.</param>
    /// <param name="partitions">Those of the share; null: all.</param>
    /// <param name="run">Which pass it is.</param>
    /// <param name="share">Where to go on.</param>
    public ShareWalk(
        StoreEngine engine,
        BucketCatalog catalog,
        IPassVisitor visitor,
        Func<int> getPercent,
        Job job,
        PartitionFilter? partitions,
        string run,
        PassShare share)
    {
        _engine = engine;
        _catalog = catalog;
        _visitor = visitor;
        _getPercent = getPercent;
        _job = job;
        _partitions = partitions;
        _run = run;
        _share = share;
    }

    /// <summary>How far it is.</summary>
    public PassShare Share => _share;

    /// <summary>Another node has taken the share over: visits end as soon as they can.</summary>
    public bool IsLost { get; set; }

    /// <summary>The next page continues an object whose newer versions were visited: repeating those would change its story.</summary>
    public bool IsInsideObject => _share.Position.OlderThan is not null;

    /// <summary>Several objects are visited at a time. Otherwise they are visited in order.</summary>
    public bool IsConcurrent { get; init; }

    /// <summary>Younger versions are left out. By default none is.</summary>
    public Ballot Before { get; init; } = new(ulong.MaxValue, 0);

    /// <summary>The time at which Before was drawn.</summary>
    public DateTimeOffset Begun { get; init; }

    /// <summary>Goes through this bucket alone, whether or not the visitor wants it.</summary>
    public BucketDescription Only
    {
        init => _buckets = new Queue<(BucketDescription Bucket, PassScope Scope)>([(value, PassScope.All)]);
    }

    /// <summary>Does a page.</summary>
    /// <exception cref="IOException">Too few drives answer.</exception>
    public async ValueTask StepAsync(CancellationToken stopping)
    {
        _buckets ??= await PlanAsync(stopping);
        if (!_buckets.TryPeek(out (BucketDescription Bucket, PassScope Scope) next))
        {
            _share = _share with { IsDone = true };
            return;
        }

        (BucketDescription bucket, PassScope scope) = next;
        PassPosition position = _share.Position.Bucket == bucket.Name
            ? _share.Position
            : new PassPosition { Bucket = bucket.Name, IsAtUploads = !scope.HasObjects };
        RegisterPage page = await ListAsync(bucket, scope, position, stopping);
        RegisterPage old = page with { Rows = [.. page.Rows.Select(LeaveOutYounger)] };
        PassCounts counts = await VisitAsync(bucket, position, old.Rows, stopping);
        if (!IsLost)
        {
            _share = _share with { Position = Behind(position, old), Counts = _share.Counts + counts };
        }
    }

    private async ValueTask<RegisterPage> ListAsync(
        BucketDescription bucket, PassScope scope, PassPosition position, CancellationToken stopping)
    {
        ListRequest request = new()
        {
            Space = position.IsAtUploads ? RegisterSpace.Uploads : RegisterSpace.Objects,
            Bucket = bucket.Id,
            Prefix = scope.Prefix,
            From = position.From,
            AllVersions = !position.IsAtUploads,
            OlderThan = position.OlderThan is { } bound && VersionId.TryParse(bound, out VersionId last) ? last.Birth : null,
            Partitions = _partitions,
            Limit = ListLimits.WalkEntries,
        };
        ObjectResult<RegisterPage> page = default;
        await RunAsync(1, async _ => page = await _engine.Quorum.ListAsync(request, stopping), stopping);
        return page.IsOk ? page.Value : throw new IOException("Cannot list the stored records: too few drives are responding.");
    }

    private ValueTask RunAsync(int items, Func<int, ValueTask> work, CancellationToken stopping)
    {
        int workers = IsConcurrent ? _engine.Pace.CountWorkers(_engine.Pace.CountOwnDrives()) : 1;
        return _engine.Pace.RunAsync(_getPercent, workers, items, work, stopping);
    }

    private async ValueTask<Queue<(BucketDescription Bucket, PassScope Scope)>> PlanAsync(CancellationToken stopping)
    {
        IReadOnlyList<BucketEntry> all = await new BucketWalk(_engine).TryListAsync(stopping)
            ?? throw new IOException("Cannot list the buckets: too few drives are responding.");
        Queue<(BucketDescription Bucket, PassScope Scope)> wanted = [];
        foreach (BucketEntry entry in all.Where(entry => string.CompareOrdinal(entry.Name, _share.Position.Bucket) >= 0))
        {
            ObjectResult<BucketDescription> found = default;
            ObjectResult<bool> isWanted = false;
            ObjectResult<PassScope> scope = PassScope.All;
            bool isListed = true;
            bool isKnown = await _job.TryAsync(
                RegisterNames.OfBucket(entry.Name),
                async () =>
                {
                    found = await _catalog.FindAsync(entry.Name, stopping);
                    isWanted = found.IsOk ? await _visitor.WantsAsync(_run, found.Value, stopping) : found.Error;
                    scope = isWanted.Value ? await _visitor.FindScopeAsync(_run, found.Value!, stopping) : scope;
                    isListed = !isWanted.Value
                        || await _visitor.TryVisitFallbacksAsync(_run, found.Value!, _partitions, stopping);
                },
                stopping);
            if (isWanted.Error is not (ObjectError.None or ObjectError.NoSuchBucket) || !scope.IsOk || !isListed)
            {
                throw new IOException("Cannot read the buckets: too few drives are responding.");
            }

            if (isWanted.Value)
            {
                wanted.Enqueue((found.Value!, scope.Value));
            }

            _share = isKnown ? _share : _share with { Counts = _share.Counts + new PassCounts(0, 0, 1) };
        }

        return wanted;
    }

    // The last version of a row that is cut says where to go on, so it stays in any case.
    private RegisterRow LeaveOutYounger(RegisterRow row)
    {
        int younger = row.Values.TakeWhile(IsYounger).Count();
        return younger == 0 ? row
            : row with { Values = [.. row.Values.Skip(row.IsCut ? Math.Min(younger, row.Values.Count - 1) : younger)] };
    }

    // After a wrong clock, an old version can have a birth far above Before. Only its recorded date shows its age.
    private bool IsYounger(RegisterValue version)
    {
        if (version.Birth < Before)
        {
            return false;
        }

        DateTimeOffset created = RecordDates.GetCreated(version);
        return created == version.Birth.Time || created >= Begun;
    }

    private PassPosition Behind(PassPosition position, RegisterPage page)
    {
        RegisterRow? last = page.Rows.Count > 0 ? page.Rows[^1] : null;
        if (last is { IsCut: true, Values.Count: > 0 })
        {
            return position with
            {
                From = last.Name.ToArray(),
                OlderThan = new VersionId(last.Values[^1].Birth).ToString(),
                Newer = (page.Rows.Count == 1 ? position.Newer : 0) + last.Values.Count,
            };
        }

        if (last is not null && !page.IsEnd)
        {
            return position with { From = RegisterNames.After(last.Name.Span), OlderThan = null, Newer = 0 };
        }

        if (!position.IsAtUploads)
        {
            return new PassPosition { Bucket = position.Bucket, IsAtUploads = true };
        }

        // The name that follows the bucket's own.
        _buckets!.Dequeue();
        return new PassPosition { Bucket = position.Bucket + "\0" };
    }

    private async ValueTask<PassCounts> VisitAsync(
        BucketDescription bucket, PassPosition position, IReadOnlyList<RegisterRow> rows, CancellationToken stopping)
    {
        // Drives may tell of other partitions, too.
        RegisterSpace space = position.IsAtUploads ? RegisterSpace.Uploads : RegisterSpace.Objects;
        (RegisterKey Key, RegisterRow Row)[] left =
        [
            .. rows.Select(row => (Key: RegisterKey.Of(space, bucket.Id, row.Name.Span), Row: row))
                .Where(item => item.Row.Values.Count > 0 && _partitions?.Contains(item.Key.Encoded.Span) != false),
        ];
        PassCounts counts = new(left.Sum(item => item.Row.Values.Count), 0, 0);
        int all = left.Length;
        TimeSpan pause = Retries.First;
        for (int attempt = 1; left.Length > 0 && !IsLost; attempt++)
        {
            int changed = 0;
            int failed = 0;
            bool[] isRefused = new bool[left.Length];
            await RunAsync(left.Length, async number =>
            {
                if (IsLost || stopping.IsCancellationRequested)
                {
                    return;
                }

                ObjectResult<int> visited = default;
                bool isWell = await _job.TryAsync(
                    left[number].Key,
                    async () => visited = await VisitAsync(bucket, position, left[number].Row, stopping),
                    stopping);
                isRefused[number] = visited.Error != ObjectError.None;
                Interlocked.Add(ref changed, visited.Value);
                Interlocked.Add(ref failed, isWell ? 0 : 1);
            }, stopping);
            stopping.ThrowIfCancellationRequested();
            counts += new PassCounts(0, changed, failed);
            int most = left.Length == all && isRefused.All(refused => refused) ? MostWaits : MostAttempts;
            left = [.. left.Where((_, number) => isRefused[number])];
            if (left.Length > 0 && attempt < most)
            {
                await Task.Delay(pause, _engine.Environment.Time, stopping);
                pause = Retries.Next(pause);
            }
            else
            {
                return counts + new PassCounts(0, 0, left.Length);
            }
        }

        return counts;
    }

    private async ValueTask<ObjectResult<int>> VisitAsync(
        BucketDescription bucket, PassPosition position, RegisterRow row, CancellationToken stopping)
    {
        if (position.IsAtUploads)
        {
            (string key, string id) = RegisterNames.ParseUpload(row.Name.Span);
            RegisterValue value = row.Values[0];
            return !VersionId.TryParse(id, out VersionId start)
                ? throw new RecordFormatException("The record name of a multipart upload has no upload ID.")
                : await _visitor.VisitAsync(
                    _run, bucket, new HeldUpload(bucket.Id, key, id, start.Birth, value, UploadRecordCodec.Decode(value)), stopping);
        }

        bool isContinued = position.OlderThan is not null && row.Name.Span.SequenceEqual(position.From);
        DateTimeOffset? replaced = null;
        if (isContinued && VersionId.TryParse(position.OlderThan, out VersionId bound))
        {
            // The birth of a derived delete marker is not its date. If that marker is gone, its date is unknown.
            ObjectResult<ResolvedRegister> read = await _engine.Quorum.ReadAsync(
                RegisterKey.Of(RegisterSpace.Objects, bucket.Id, row.Name.Span), bound, withInline: false, stopping);
            DateTimeOffset now = _engine.Environment.Time.GetUtcNow();
            replaced = read.Value?.Slot is { } successor ? RecordDates.GetAgeStart(successor, now)
                : bound.Birth.Clock - row.Values[0].Birth.Clock > 1 ? bound.Birth.Time
                : now;
        }

        return await _visitor.VisitAsync(
            _run,
            new PassedObject(bucket, Encoding.UTF8.GetString(row.Name.Span), row.Values)
            {
                Newer = isContinued ? position.Newer : 0,
                Replaced = replaced,
                IsCut = row.IsCut,
                Visited = _engine.Environment.Time.GetUtcNow(),
            },
            stopping);
    }
}
