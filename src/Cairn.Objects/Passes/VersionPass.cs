using System.Globalization;
using Cairn.Drives.Registers;
using Cairn.Objects.Buckets;
using Cairn.Objects.Documents;
using Cairn.Objects.Engine;
using Cairn.Primitives.Ids;
using Cairn.Primitives.Jobs;
using Cairn.Primitives.Scheduling;

namespace Cairn.Objects.Passes;

/// <summary>A pass over all versions of all buckets that a visitor wants, and over their uploads; all nodes share it.</summary>
/// <remarks>
/// Steps: (1) somebody starts the pass, which writes its document and so wakes all nodes; (2) a node takes a share that nobody holds,
/// or whose holder has been silent; (3) it goes through the share and writes down how far it is; (4) the pass ends with its last
/// share.
/// Invariants: two nodes may be at one share when one of them was thought dead, so visits must bear being repeated (IPassVisitor).
/// A node that has an obstacle, such as a wrong clock, writes nothing down, and leaves the share that it holds.
/// Failure: a new process of a node looks for a pass that was not finished. What silence is each node measures by itself, so clocks
/// may differ.
/// Idle: nothing is read or written between two passes.
/// Concurrency: any caller.
/// </remarks>
internal sealed class VersionPass
{
    public const string Folder = "passes/";

    // Each one costs a look through the names of all objects, so few; enough that the nodes end at about the same time.
    private const int SharesOfNode = 2;
    private const int MostShares = 32;

    /// <summary>Nodes that save at the same moment compete for the document, and one of them can lose.</summary>
    private const int MaxSaveAttempts = 3;

    private readonly StoreEngine _engine;
    private readonly DocumentCatalog _documents;
    private readonly BucketCatalog _catalog;
    private readonly IPassVisitor _visitor;
    private readonly PassOptions _options;
    private readonly Job _job;
    private readonly WantedJob _run;
    private readonly string _holder;
    private readonly Dictionary<int, (PassShare Share, long Since)> _watched = [];
    private PassStatus? _status;

    /// <param name="engine">The store.</param>
    /// <param name="documents">Keep the checkpoints.</param>
    /// <param name="catalog">The buckets.</param>
    /// <param name="visitor">What the pass is for.</param>
    /// <param name="options">How the nodes keep in touch.</param>
    public VersionPass(
        StoreEngine engine,
        DocumentCatalog documents,
        BucketCatalog catalog,
        IPassVisitor visitor,
        PassOptions options)
    {
        _engine = engine;
        _documents = documents;
        _catalog = catalog;
        _visitor = visitor;
        _options = options;
        _holder = new VersionId(engine.Clock.Next()).ToString();
        _job = engine.Jobs.Add(visitor.Name);
        _job.Measure = Measure;
        _run = new WantedJob(engine.Background, _job, StepAsync);
    }

    public string Name => _visitor.Name;

    /// <summary>Its document; a change of it by another node is a reason to <see cref="Want"/>.</summary>
    public string Document => Folder + _visitor.Name;

    /// <summary>Looks whether there is a pass to take part in, and does so.</summary>
    public void Want() => _run.Want();

    /// <summary>Starts a pass, unless one goes on or the last one was the same run.</summary>
    /// <param name="run">Tells it apart from earlier ones.</param>
    /// <param name="cancellationToken">It may have been started.</param>
    /// <returns>The pass that there is now; NodesOutdated; or a quorum error.</returns>
    public async ValueTask<ObjectResult<PassStatus>> StartAsync(string run, CancellationToken cancellationToken)
    {
        DateTimeOffset now = _engine.Environment.Time.GetUtcNow();
        VersionId before = new(_engine.Clock.Next());
        int nodes = NodeOrder.OfAll(_engine.Placement).Count;
        int shares = nodes == 1 ? 1 : Math.Min(nodes * SharesOfNode, MostShares);
        DocumentResult written = await BeginAsync(PassCheckpoint.New(run, now, before, shares), cancellationToken);
        if (!written.IsOk)
        {
            return written.Error;
        }

        Want();
        return PassCheckpoint.Decode(written.Document.Content).GetStatus();
    }

    /// <summary>Notes that a pass is left out, unless one goes on or the last one was the same run.</summary>
    /// <returns>As a change of a document.</returns>
    public async ValueTask<ObjectError> SkipAsync(string run, CancellationToken cancellationToken)
    {
        DateTimeOffset now = _engine.Environment.Time.GetUtcNow();
        PassCheckpoint skipped = PassCheckpoint.New(run, now, new VersionId(_engine.Clock.Next()), shares: 1) with
        {
            IsSkipped = true,
            Ended = now,
        };
        return (await BeginAsync(skipped, cancellationToken)).Error;
    }

    /// <summary>The pass that goes on, or the last one.</summary>
    /// <returns>NoSuchDocument when there was none yet, or ReadQuorumLost.</returns>
    public ValueTask<ObjectResult<PassStatus>> ReadStatusAsync(CancellationToken cancellationToken) =>
        ReadStatusAsync(_documents, Name, cancellationToken);

    /// <summary>The same of a pass by its name, whether or not this node takes part.</summary>
    public static async ValueTask<ObjectResult<PassStatus>> ReadStatusAsync(
        DocumentCatalog documents, string name, CancellationToken cancellationToken)
    {
        DocumentResult read = await documents.ReadAsync(Folder + name, cancellationToken);
        return read.IsOk ? PassCheckpoint.Decode(read.Document.Content).GetStatus() : read.Error;
    }

    /// <summary>Shows another visitor a part of one bucket now, on this node alone.</summary>
    /// <param name="bucket">The bucket.</param>
    /// <param name="visitor">Has until the end of the call.</param>
    /// <param name="from">Where to begin.</param>
    /// <param name="most">About how many versions to show.</param>
    /// <param name="cancellationToken">Ends it early.</param>
    /// <returns>Where to go on, and whether that is the end.</returns>
    /// <exception cref="IOException">Too few drives answer.</exception>
    public async ValueTask<PassShare> ShowAsync(
        BucketDescription bucket, IPassVisitor visitor, PassPosition from, int most, CancellationToken cancellationToken)
    {
        ShareWalk walk = new(
            _engine, _catalog, visitor, ComputeShare, _job, partitions: null, run: "", new PassShare { Position = from })
        {
            Only = bucket,
        };
        while (!walk.Share.IsDone && walk.Share.Counts.Seen < most)
        {
            await walk.StepAsync(cancellationToken);
        }

        return walk.Share;
    }

    /// <summary>Runs a whole pass for the caller, without checkpoints and without other nodes.</summary>
    /// <exception cref="IOException">Too few drives respond.</exception>
    public async ValueTask<PassCounts> RunAloneAsync(string run, CancellationToken cancellationToken)
    {
        ShareWalk walk = new(_engine, _catalog, _visitor, ComputeShare, _job, partitions: null, run, new PassShare())
        {
            Before = _engine.Clock.Next(),
            Begun = _engine.Environment.Time.GetUtcNow(),
        };
        while (!walk.Share.IsDone)
        {
            await walk.StepAsync(cancellationToken);
        }

        return walk.Share.Counts;
    }

    /// <summary>Writes down a pass, unless one goes on or the last one was the same run.</summary>
    private ValueTask<DocumentResult> BeginAsync(PassCheckpoint pass, CancellationToken cancellationToken) => _documents.UpdateAsync(
        Document,
        present => present is not null
            && PassCheckpoint.Decode(present.Content) is var last
            && (last.Ended is null || last.Run == pass.Run)
                ? null
                : pass.Encode(),
        cancellationToken);

    /// <summary>Returns the share of the pass in percent, which grows with its age.</summary>
    private int ComputeShare()
    {
        int least = _engine.Pace.GetShare(BackgroundKind.Routine);
        double age = _status is { Ended: null } status ? (_engine.Environment.Time.GetUtcNow() - status.Begun) / _options.Patience : 0;

        // Squared: most passes end within the hour, and clients are not to notice those.
        double haste = Math.Pow(Math.Clamp(age, 0, 1), 2);
        return least + (int)((BackgroundScope.MaxShare - least) * haste);
    }

    private JobProgress Measure() => _status is { Ended: null } status
        ? new JobProgress(
            status.Progress,
            null,
            _visitor.Obstacle ?? string.Create(
                CultureInfo.InvariantCulture,
                $"{status.Counts.Seen} versions seen, {status.Counts.Changed} changed, {status.Counts.Failed} failed"))
        : default;

    private async ValueTask<TimeSpan?> StepAsync(CancellationToken stopping)
    {
        DocumentResult read = await _documents.ReadAsync(Document, stopping);
        if (read.Error is not (ObjectError.None or ObjectError.NoSuchDocument))
        {
            throw new IOException($"Cannot read the progress of the background scan: {RecordFormatException.Explain(read.Error)}.");
        }

        PassCheckpoint? pass = read.IsOk ? PassCheckpoint.Decode(read.Document.Content) : null;
        _status = pass?.GetStatus();
        if (pass is not { Ended: null })
        {
            _watched.Clear();
            return null;
        }

        Watch(pass);
        if (_visitor.Obstacle is not null || FindFree(pass) is null || await TakeAsync(stopping) is not { } taken) // (2)
        {
            return _options.Beat;
        }

        await WalkAsync(taken.Pass, taken.Number, stopping); // (3)
        return TimeSpan.Zero;
    }

    private void Watch(PassCheckpoint pass)
    {
        for (int number = 0; number < pass.Shares.Count; number++)
        {
            PassShare share = pass.Shares[number];
            if (!_watched.TryGetValue(number, out (PassShare Share, long Since) known)
                || (known.Share.Holder, known.Share.Beat) != (share.Holder, share.Beat))
            {
                _watched[number] = (share, _engine.Environment.Time.GetTimestamp());
            }
        }
    }

    private int? FindFree(PassCheckpoint pass)
    {
        for (int number = 0; number < pass.Shares.Count; number++)
        {
            PassShare share = pass.Shares[number];
            bool isFree = share.Holder.Length == 0
                || share.Holder == _holder
                || (_watched.TryGetValue(number, out (PassShare Share, long Since) known)
                    && (known.Share.Holder, known.Share.Beat) == (share.Holder, share.Beat)
                    && _engine.Environment.Time.GetElapsedTime(known.Since) >= _options.Silence);
            if (isFree && !share.IsDone)
            {
                return number;
            }
        }

        return null;
    }

    private async ValueTask<(PassCheckpoint Pass, int Number)?> TakeAsync(CancellationToken stopping)
    {
        int? taken = null;
        DocumentResult written = await _documents.UpdateAsync(
            Document,
            present =>
            {
                PassCheckpoint? pass = present is null ? null : PassCheckpoint.Decode(present.Content);
                taken = pass is { Ended: null } ? FindFree(pass) : null;
                if (taken is not { } number)
                {
                    return null;
                }

                PassShare share = pass!.Shares[number];
                return pass.With(number, share with { Holder = _holder, Beat = share.Beat + 1 }, now: default).Encode();
            },
            stopping);
        return written.IsOk && taken is { } own ? (PassCheckpoint.Decode(written.Document.Content), own) : null;
    }

    private async ValueTask WalkAsync(PassCheckpoint pass, int number, CancellationToken stopping)
    {
        // What visits make must come after it, also where this node's clock is behind.
        Ballot before = VersionId.TryParse(pass.Before, out VersionId begun) ? begun.Birth : default;
        await _engine.FollowAsync(before, stopping);
        int shares = pass.Shares.Count;
        int first = number * PartitionFilter.PartitionCount / shares;
        int behind = (number + 1) * PartitionFilter.PartitionCount / shares;
        ShareWalk walk = new(
            _engine,
            _catalog,
            _visitor,
            ComputeShare,
            _job,
            shares == 1 ? null : PartitionFilter.Of(Enumerable.Range(first, behind - first)),
            pass.Run,
            pass.Shares[number])
        {
            Before = _visitor.SeesYounger ? new Ballot(ulong.MaxValue, 0) : before,
            Begun = pass.Begun,
            IsConcurrent = true,
        };
        using CancellationTokenSource ended = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        Task beating = BeatAsync(pass.Run, number, walk, ended.Token);
        try
        {
            while (!IsLost(walk) && !walk.Share.IsDone)
            {
                await walk.StepAsync(stopping);
                if (walk.IsInsideObject)
                {
                    await SaveAsync(pass.Run, number, walk, stopping);
                }
            }
        }
        finally
        {
            ended.Cancel();
            await beating;
        }

        await SaveAsync(pass.Run, number, walk, stopping); // (4)
    }

    // What must not take part any more leaves its share to others, or takes it again later.
    private bool IsLost(ShareWalk walk)
    {
        walk.IsLost |= _visitor.Obstacle is not null;
        return walk.IsLost;
    }

    private async Task BeatAsync(string run, int number, ShareWalk walk, CancellationToken ended)
    {
        try
        {
            while (true)
            {
                await Task.Delay(_options.Beat, _engine.Environment.Time, ended);
                try
                {
                    await SaveAsync(run, number, walk, ended);
                }
                catch (IOException)
                {
                    // The next beat tries again. If none gets through for long, somebody else takes the share, which does no harm.
                }
            }
        }
        catch (OperationCanceledException) when (ended.IsCancellationRequested)
        {
            // The walk has ended.
        }
    }

    private async ValueTask SaveAsync(string run, int number, ShareWalk walk, CancellationToken cancellationToken)
    {
        ObjectError error = ObjectError.None;
        for (int attempt = 0; attempt < MaxSaveAttempts; attempt++)
        {
            await _engine.Quorum.Settler.PauseAsync(attempt, cancellationToken);
            error = IsLost(walk) ? ObjectError.None : await TrySaveAsync(run, number, walk, cancellationToken);
            if (error == ObjectError.None)
            {
                return;
            }
        }

        throw new IOException($"Cannot save the progress of the background scan. {StoreFailures.Describe(error)}");
    }

    private async ValueTask<ObjectError> TrySaveAsync(
        string run, int number, ShareWalk walk, CancellationToken cancellationToken)
    {
        bool isLost = false;
        DateTimeOffset now = _engine.Environment.Time.GetUtcNow();
        DocumentResult written = await _documents.UpdateAsync(
            Document,
            present =>
            {
                PassCheckpoint? pass = present is null ? null : PassCheckpoint.Decode(present.Content);
                isLost = pass is null || pass.Run != run || pass.Shares[number].Holder != _holder || pass.Shares[number].IsDone;
                return isLost ? null : pass!.With(number, walk.Share with { Beat = pass.Shares[number].Beat + 1 }, now).Encode();
            },
            cancellationToken);
        if (written.Error is not (ObjectError.None or ObjectError.NoSuchDocument))
        {
            return written.Error;
        }

        walk.IsLost |= isLost;
        _status = written.IsOk ? PassCheckpoint.Decode(written.Document.Content).GetStatus() : _status;
        return ObjectError.None;
    }
}
