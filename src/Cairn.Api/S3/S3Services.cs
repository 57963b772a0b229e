using Cairn.Api.Audit;
using Cairn.Api.Events;
using Cairn.Api.Health;
using Cairn.Api.Live;
using Cairn.Api.Metrics;
using Cairn.Api.S3.Authentication;
using Cairn.Api.S3.Routing;
using Cairn.Objects;
using Cairn.Primitives.Checksums;
using Cairn.Primitives.Memory;

namespace Cairn.Api.S3;

/// <summary>What every request needs and none owns.</summary>
internal sealed record S3Services(
    S3Options Options, ObjectStore Store, TimeProvider Time, Authenticator Authenticator, HostStyle Hosts)
{
    /// <summary>Up to this size in bytes, a body is hashed by the thread of its request, and not by those for large ones.</summary>
    private const int SmallBody = 128 << 10;

    private readonly Md5Combiner _small = new();
    private readonly Md5Combiner _large = new() { IsForBulk = true };

    /// <summary>
    /// All bodies that come in at a time share the lanes of the processor's vector registers; but no small one waits for the
    /// pieces of large ones, which are hashed when nobody else needs the processor.
    /// </summary>
    public Md5Combiner GetMd5(long? length) => length <= SmallBody ? _small : _large;

    public BucketListeners Listeners { get; init; } = new(new ServingState(), identities: null);

    public MemoryBudget Memory { get; init; } = MemoryBudget.CreateAmple(Time);

    /// <summary>Counts requests.</summary>
    public RequestMeter Meter { get; } = new(Time);

    /// <summary>Shows requests to whoever watches the trace.</summary>
    public RequestTracer? Tracer { get; init; }

    /// <summary>Null when there is no audit log.</summary>
    public AuditTrail? Audit { get; init; }
}
