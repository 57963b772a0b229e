using Cairn.Cluster.Transport;
using Cairn.Drives.Bays;
using Cairn.Drives.Registers;
using Cairn.Objects.Buckets;
using Cairn.Objects.Buckets.Settings;
using Cairn.Objects.Checks;
using Cairn.Objects.Documents;
using Cairn.Objects.Encryption;
using Cairn.Objects.Engine;
using Cairn.Objects.Layout;
using Cairn.Objects.Lifecycle;
using Cairn.Objects.Passes;
using Cairn.Objects.Scanning;
using Cairn.Objects.Scrub;
using Cairn.Objects.Usage;
using Cairn.Objects.Writes;
using Cairn.Primitives.Ids;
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

    internal JobControl(StoreEngine engine, JobParts parts)
    {
        _engine = engine;
        _parts = parts;
    }

    /// <summary>Does steps in the background until one finds nothing left, or the store is closed.</summary>
    /// <param name="name">The kind of work, in one word for operators and their scripts.</param>
    /// <param name="step">Returns the pause before the next step; null: nothing is left. What it throws has it tried again.</param>
    public void Start(string name, Func<CancellationToken, ValueTask<TimeSpan?>> step)
    {
        Job job = _engine.Jobs.Add(name);
        _engine.Background.Start(stopping => job.RunAsync(step, stopping));
    }

    /// <summary>Does a step each time a wait ends, until the store is closed. The job is idle while it waits.</summary>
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

    /// <summary>Lets objects go by the rules of their buckets, every day after midnight UTC, until the store is closed.</summary>
    public void StartLifecycle(LifecycleParts parts)
    {
        ArgumentNullException.ThrowIfNull(parts);
        VersionExpiry expiry = new(_parts.Writes, _parts.Buckets);
        _lifecycle = new LifecycleWork(_engine, parts, _parts.Catalog, _parts.Settings, expiry, _parts.Abort, AddPass);
    }

    /// <summary>Tells what would go from a bucket at the next midnight, a part of the bucket at a time.</summary>
    /// <param name="bucket">The bucket.</param>
    /// <param name="from">The Next of the last part; empty for the first one.</param>
    /// <param name="draft">Rules to judge by instead of the bucket's own, which stay as they are.</param>
    /// <param name="cancellationToken">Nothing is changed in any case.</param>
    /// <exception cref="FormatException">That was the Next of no part.</exception>
    /// <exception cref="IOException">Too few drives answer.</exception>
    public ValueTask<ObjectResult<LifecycleForecast>> ForecastLifecycleAsync(
        BucketRef bucket, string from, LifecycleRules? draft, CancellationToken cancellationToken) => _lifecycle is { } lifecycle
            ? lifecycle.ForecastAsync(bucket, from, draft, cancellationToken)
            : throw new InvalidOperationException("Lifecycle processing was not started.");

    /// <summary>Takes part in rotations of master keys, also in one that goes on, until the store is closed.</summary>
    /// <param name="clockDeviation">As LifecycleParts.ClockDeviation.</param>
    public void StartRotations(Func<TimeSpan?>? clockDeviation = null) =>
        _rotations = AddPass(new RotationVisitor(
            _parts.Keys, new VersionChanger(_parts.Writes, _parts.Buckets), _parts.Uploads, new ClockGuard(_engine, clockDeviation)));

    /// <summary>Has all nodes encrypt data keys with another master key, unless a rotation goes on. It ends whoever is killed.</summary>
    /// <returns>The rotation that there is now; or as a change of a document.</returns>
    public ValueTask<ObjectResult<PassStatus>> RotateAsync(RotationPlan plan, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(plan);
        return Rotations.StartAsync(plan.ToString(), cancellationToken);
    }

    /// <summary>The rotation that goes on, or the last one; its Run is a RotationPlan.</summary>
    /// <remarks>Also before this node takes part: it looks at its master keys first.</remarks>
    /// <returns>Also NoSuchDocument: there was none.</returns>
    public ValueTask<ObjectResult<PassStatus>> ReadRotationAsync(CancellationToken cancellationToken) =>
        VersionPass.ReadStatusAsync(_parts.Documents, RotationVisitor.PassName, cancellationToken);

    /// <summary>Everything that goes on in the background on this node, and how it stands.</summary>
    public IReadOnlyList<JobStatus> GetStatus() => _engine.Jobs.GetStatus();

    /// <summary>Lets this node take part in the passes of a kind, also in one that goes on. Called while the store is composed.</summary>
    internal VersionPass AddPass(IPassVisitor visitor)
    {
        VersionPass pass = new(_engine, _parts.Documents, _parts.Catalog, visitor, new PassPace(), _parts.HealPace);
        _passes = [.. _passes, pass];
        pass.Want();
        return pass;
    }

    internal VersionPass? FindPass(string name) => Array.Find(_passes, pass => pass.Name == name);

    private VersionPass Rotations => _rotations ?? throw new InvalidOperationException("This node does not take part in key rotations.");

    /// <summary>Wakes the pass that keeps its state in a document, after another node has changed that document.</summary>
    internal void OnDocumentChanged(string document) => Array.Find(_passes, pass => pass.Document == document)?.Want();
}
