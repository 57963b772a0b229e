using Cairn.Http.Audit;
using Cairn.Http.Authentication;
using Cairn.Http.Calls;
using Cairn.Http.Tables;
using Cairn.Http.Targets;
using Cairn.Http.Tracing;
using Cairn.Objects.Store;
using Cairn.Primitives.Checksums;
using Cairn.Primitives.Memory;
using Cairn.Primitives.Resources;
using Cairn.S3.Settings;
using Cairn.Security.Limits;

namespace Cairn.S3.Requests;

/// <summary>What every request needs and none owns.</summary>
public sealed record S3Services(
    S3Options Options,
    ObjectStore Store,
    NodeSizing Sizing,
    TimeProvider Time,
    Authenticator Authenticator,
    HostStyle Hosts)
{
    /// <summary>Up to this size in bytes, a body is hashed by the thread of its request, and not by those for large ones.</summary>
    private const int SmallBody = 128 << 10;

    // Small bodies are so many that the lock of a single combiner would limit them.
    private readonly Md5Combiner[] _small =
        [.. Enumerable.Range(0, Sizing.CoreGroups).Select(_ => new Md5Combiner())];

    private readonly Md5Combiner _large = new() { IsForBulk = true, MaxCores = Sizing.CoreGroups };
    private readonly Sha256Combiner _sha256 = new() { IsForBulk = true, MaxCores = Sizing.CoreGroups };

    /// <summary>
    /// All bodies that come in at a time share the lanes of the processor's vector registers; but no small one waits for the
    /// pieces of large ones, which are hashed when nobody else needs the processor.
    /// </summary>
    public Md5Combiner GetMd5(long? length) => length <= SmallBody ? NodeSizing.PickForThread(_small) : _large;

    /// <summary>Returns a combiner if processors are short. A body that is alone in one is hashed more slowly.</summary>
    public Sha256Combiner? FindSha256(long length) =>
        length > SmallBody && Sha256Combiner.IsFaster && _large.OpenCount >= Sizing.Cores ? _sha256 : null;

    public BucketListeners Listeners { get; init; } = new(new ServingState(), identities: null);

    public MemoryBudget Memory { get; init; } = MemoryBudget.CreateAmple(Time);

    /// <summary>If it is null, credentials that were vended to a user are refused.</summary>
    public TableNameLookup? FindTableNameAsync { get; init; }

    /// <summary>Counts requests.</summary>
    public RequestMeter Meter { get; init; } = new(Time, []);

    /// <summary>Shows requests to whoever watches the trace.</summary>
    public RequestTracer? Tracer { get; init; }

    /// <summary>Null when there is no audit log.</summary>
    public AuditTrail? Audit { get; init; }

    /// <summary>Null if the store has no identities other than root.</summary>
    public Allowances? Allowances { get; init; }
}
