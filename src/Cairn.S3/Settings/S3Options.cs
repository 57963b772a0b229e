using Cairn.Http.Calls;
using Cairn.Http.Hosting;
using Cairn.Objects.Encryption;
using Cairn.Objects.Lifecycle;
using Cairn.Security.Policies;

namespace Cairn.S3.Settings;

/// <summary>What an operator can set of the S3 API. Immutable; validated by whoever reads the configuration.</summary>
public sealed record S3Options : ApiOptions
{
    /// <summary>The owner of a bucket owns all that is in it.</summary>
    public const string OwnershipEnforced = "BucketOwnerEnforced";

    /// <summary>Base domains: a request to bucket.domain is virtual-host style. Empty: path style only.</summary>
    public IReadOnlyList<string> Domains { get; init; } = [];

    /// <summary>The base domains on the port for static websites.</summary>
    public IReadOnlyList<string> WebsiteDomains { get; init; } = [];

    /// <summary>
    /// Who owns the objects of buckets that do not say so themselves: <see cref="OwnershipEnforced"/>, under which access control
    /// lists are refused, or BucketOwnerPreferred or ObjectWriter, under which they count.
    /// </summary>
    public string ObjectOwnership { get; init; } = OwnershipEnforced;

    /// <summary>
    /// Clients may send keys of their own (SSE-C) without TLS: for a proxy in front that has taken it off.
    /// </summary>
    public bool AcceptsPlainCustomerKeys { get; init; }

    /// <summary>How a new object is encrypted when neither its request nor its bucket says; null: not at all.</summary>
    public EncryptionRequest? DefaultEncryption { get; init; }

    public AwsLabels AwsLabels { get; init; }

    public ConsoleRoot ConsoleRoot { get; init; } = ConsoleRoot.Top;

    public TrustedProxies TrustedProxies { get; init; } = TrustedProxies.None;

    /// <summary>The origins whose pages may use the buckets that have no CORS rules. Each has one wildcard at most.</summary>
    public IReadOnlyList<string> CorsOrigins
    {
        get => DefaultCors?.Rules[0].Origins ?? [];
        init => DefaultCors = CorsRules.AllowAll(value);
    }

    /// <summary>The bucket that holds the tables. No other account may create it.</summary>
    public string TablesBucket { get; init; } = AccessRequest.DefaultTablesBucket;

    /// <summary>The day by which lifecycle rules count.</summary>
    public LifecycleDay LifecycleDay { get; init; } = LifecycleDay.Real;

    /// <summary>How long a request waits for memory before it gets SlowDown. Clients give up after 30 seconds or more.</summary>
    public TimeSpan MemoryWait { get; init; } = TimeSpan.FromSeconds(15);

    /// <summary>
    /// How long a copy or a completion may take before the answer begins with white space, so that proxies and clients
    /// do not give up on it.
    /// </summary>
    public TimeSpan KeepAliveInterval { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// How long ListObjectsV2 passes over delete markers before it ends a page. Most SDKs wait 30 s or more. It is not shorter
    /// because some applications take an empty page for the end, although Amazon S3 also returns such pages.
    /// </summary>
    public TimeSpan ListingTime { get; init; } = TimeSpan.FromSeconds(10);

    internal CorsRules? DefaultCors { get; private init; }
}
