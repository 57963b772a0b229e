using Cairn.Objects.Buckets;
using Cairn.Objects.Encryption;
using Cairn.Objects.Engine;
using Cairn.Objects.Lifecycle;
using Cairn.Objects.Passes;
using Cairn.Objects.Writes;
using Cairn.Primitives.Jobs;

namespace Cairn.Objects.Store;

/// <summary>Starts and reports the background jobs of a store, including lifecycle runs and master key rotations.</summary>
public sealed class JobControl
{
    private readonly StoreEngine _engine;
    private readonly JobParts _parts;
    private volatile VersionPass[] _passes = [];
    private LifecycleWork? _lifecycle;
    private VersionPass? _rotations;
    private VersionPass? _keySurveys;

    internal JobControl(StoreEngine engine, JobParts parts)
    {
        _engine = engine;
        _parts = parts;
    }

    /// <summary>The list of this node's jobs. Sites and tables run theirs in it, and stop them before the store closes.</summary>
    public JobList All => _engine.Jobs;

    /// <summary>Runs steps in the background until one returns null, or the store is closed.</summary>
    /// <param name="name">The kind of work, in one word for operators and their scripts.</param>
    /// <param name="step">Returns the delay before the next step, or null when done. If it throws, it is retried.</param>
    public Job Start(string name, Func<CancellationToken, ValueTask<TimeSpan?>> step)
    {
        Job job = _engine.Jobs.Add(name);
        _engine.Background.Start(stopping => job.RunAsync(step, stopping));
        return job;
    }

    /// <summary>Runs a step each time a wait ends, until the store is closed. The job is idle while it waits.</summary>
    internal void StartWatch(string name, Func<CancellationToken, Task> wait, Func<CancellationToken, ValueTask> step)
    {
        Job job = _engine.Jobs.Add(name);
        _engine.Background.Start(async stopping =>
        {
            while (true)
            {
                await wait(stopping);
                await job.RunAsync(RunOnceAsync, stopping);
            }
        });

        async ValueTask<TimeSpan?> RunOnceAsync(CancellationToken stopping)
        {
            await step(stopping);
            return null;
        }
    }

    /// <summary>Applies the lifecycle rules of all buckets every day after midnight UTC, until the store is closed.</summary>
    public void StartLifecycle(LifecycleParts parts)
    {
        ArgumentNullException.ThrowIfNull(parts);
        VersionExpiry expiry = new(_parts.Writes, _parts.Buckets)
        {
            Losses = _engine.Losses,
            IsOwedAsync = parts.IsOwedAsync,
            Sites = new SiteGuard(_parts.Writes.Records, parts.Day, _engine.Environment.Time),
        };
        _lifecycle = new LifecycleWork(_engine, parts, _parts.Catalog, _parts.Settings, expiry, _parts.Abort, AddPass);
    }

    /// <summary>Returns, by bucket, the expired bytes that this node has kept in its last pass because a target lacks them.</summary>
    public IReadOnlyDictionary<string, long> GetWaitingBytes() => _lifecycle?.GetWaitingBytes(forSites: false) ?? [];

    /// <summary>Returns the expired bytes that this node has kept in its last pass because this site lacks changes of others.</summary>
    public long GetBytesWaitingForSites() => _lifecycle?.GetWaitingBytes(forSites: true).Values.Sum() ?? 0;

    /// <summary>Reports what the lifecycle rules would delete from a bucket at the next midnight, one page at a time.</summary>
    /// <param name="bucket">The bucket.</param>
    /// <param name="from">The Next value of the previous page; empty for the first page.</param>
    /// <param name="draft">Rules to evaluate instead of the bucket's own rules.</param>
    /// <param name="cancellationToken">Cancels the forecast, which never changes anything.</param>
    /// <exception cref="FormatException">The position was not returned by an earlier page.</exception>
    /// <exception cref="IOException">Too few drives respond.</exception>
    public ValueTask<ObjectResult<LifecycleForecast>> ForecastLifecycleAsync(
        BucketRef bucket, string from, LifecycleRules? draft, CancellationToken cancellationToken) =>
        Lifecycle.ForecastAsync(bucket, from, draft, cancellationToken);

    /// <summary>Applies the lifecycle rules for a past midnight. Unlike the nightly run, it trusts a clock that has jumped.</summary>
    /// <returns>The number of versions and uploads that were examined.</returns>
    public ValueTask<long> ApplyLifecycleAsync(DateTimeOffset midnight, CancellationToken cancellationToken) =>
        Lifecycle.ApplyAsync(midnight, cancellationToken);

    /// <summary>Lets this node work on master key rotations, including one that is already running.</summary>
    public void StartRotations() =>
        _rotations = AddPass(new RotationVisitor(
            _engine.Quorum,
            _parts.Keys,
            new VersionChanger(_parts.Writes, _parts.Buckets),
            _parts.Uploads,
            new ClockGuard(_engine.Environment.Time)));

    /// <summary>Starts re-encrypting all data keys with another master key, unless a rotation is running. It survives restarts.</summary>
    /// <returns>The current rotation, or the error from updating its document.</returns>
    public ValueTask<ObjectResult<PassStatus>> RotateAsync(RotationPlan plan, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(plan);
        return Rotations.StartAsync(plan.ToString(), cancellationToken);
    }

    /// <summary>Reads the running rotation, or the last one. Its Run property holds a RotationPlan.</summary>
    /// <remarks>This also works before StartRotations, because a node checks its master keys first.</remarks>
    /// <returns>NoSuchDocument if there has never been a rotation.</returns>
    public ValueTask<ObjectResult<PassStatus>> ReadRotationAsync(CancellationToken cancellationToken) =>
        VersionPass.ReadStatusAsync(_parts.Documents, RotationVisitor.PassName, cancellationToken);

    /// <summary>Lets this node work on surveys of the master keys that versions need, including a running one.</summary>
    public void StartKeySurveys() => _keySurveys = AddPass(new KeySurveyVisitor(_parts.Keys));

    /// <summary>Starts a survey of master keys, unless one is running or the last one had the same name.</summary>
    /// <returns>The running survey or the last one; or the error from updating its document.</returns>
    public async ValueTask<ObjectResult<PassStatus>> EnsureKeySurveyAsync(
        string run, CancellationToken cancellationToken)
    {
        VersionPass pass = _keySurveys ?? throw new InvalidOperationException("Key surveys were not started.");
        ObjectResult<PassStatus> last = await pass.ReadStatusAsync(cancellationToken);
        if (last is { IsOk: true, Value.Ended: null })
        {
            // The node that started the survey may have died before it notified the others.
            pass.Want();
            return last;
        }

        return last.Value?.Run == run ? last : await pass.StartAsync(run, cancellationToken);
    }

    /// <summary>Returns the status of every background job on this node.</summary>
    public IReadOnlyList<JobStatus> GetStatus() => _engine.Jobs.GetStatus();

    /// <summary>Registers a kind of pass over all versions, and joins one that is already running. Call it during startup.</summary>
    internal VersionPass AddPass(IPassVisitor visitor)
    {
        VersionPass pass = new(_engine, _parts.Documents, _parts.Catalog, visitor, new PassOptions());
        _passes = [.. _passes, pass];
        pass.Want();
        return pass;
    }

    internal IReadOnlyList<VersionPass> Passes => _passes;

    private LifecycleWork Lifecycle => _lifecycle ?? throw new InvalidOperationException("Lifecycle processing was not started.");

    private VersionPass Rotations => _rotations ?? throw new InvalidOperationException("This node does not take part in key rotations.");

    /// <summary>Wakes the pass that keeps its state in a document, after another node has changed that document.</summary>
    internal void OnDocumentChanged(string document) => Passes.FirstOrDefault(pass => pass.Document == document)?.Want();
}
