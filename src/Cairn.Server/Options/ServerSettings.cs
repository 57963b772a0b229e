using System.Globalization;
using Cairn.Api.Http;
using Cairn.Api.Sts.OpenId;
using Cairn.Cli.Input;
using Cairn.Security.Keys;
using Cairn.Server.Lifecycle;
using Cairn.TablesApi.Configuration;

namespace Cairn.Server.Options;

/// <summary>The table of everything <c>cairn server</c> can be told.</summary>
internal static class ServerSettings
{
    public static readonly Setting Drives = new(
        "VOLUMES",
        "drives",
        "Directories that hold the data, one per drive, or the drives of all nodes as http://host:port/directory; {1...4} "
            + "stands for a range, and ranges multiply.",
        "directories separated by spaces, with ranges such as /mnt/drive{1...4} or http://node{1...4}:9000/mnt/drive{1...4}")
    {
        IsPositional = true,
        Aliases = ["MINIO_VOLUMES", "RUSTFS_VOLUMES"],
    };

    public static readonly Setting Address = new(
        "ADDRESS", "[host]:port", "Where the S3 API listens; without a host on all interfaces.", ListenAddress.Accepted)
    {
        Default = ":9000",
        Aliases = ["MINIO_ADDRESS", "RUSTFS_ADDRESS"],
    };

    public static readonly Setting ServerUrl = new(
        "SERVER_URL",
        "url",
        "Where people reach the S3 API, by a proxy for example: links to shared objects begin with it. By default this machine's name.",
        "http://... or https://..., without a path")
    {
        Aliases = ["MINIO_SERVER_URL"],
    };

    public static readonly Setting ConsoleAddress = new(
        "CONSOLE_ADDRESS",
        "[host]:port",
        "Where the web console listens; off: there is none. By default port 9001 of the host in --address. Where somebody else has the "
            + "port, the store starts without its console.",
        ListenAddress.Accepted + "; or off")
    {
        Aliases = ["MINIO_CONSOLE_ADDRESS", "RUSTFS_CONSOLE_ADDRESS"],
    };

    public static readonly Setting ConsoleEnable = new("CONSOLE_ENABLE", "on|off", "Whether there is a web console.", "on, off")
    {
        Default = "on",
        Aliases = ["MINIO_BROWSER", "RUSTFS_CONSOLE_ENABLE"],
    };

    public static readonly Setting MetricsAddress = new(
        "METRICS_ADDRESS",
        "[host]:port",
        "Serves metrics for Prometheus at /metrics on a port of their own, too. They are always at /cairn/metrics on the port of the "
            + "S3 API.",
        ListenAddress.Accepted);

    public static readonly Setting MetricsAccess = new(
        "METRICS_ACCESS",
        "token|public",
        "Who may read metrics: those with a token, or with the right admin:Prometheus; or everybody.",
        "token (or jwt), public")
    {
        Default = "token",
        Aliases = ["MINIO_PROMETHEUS_AUTH_TYPE"],
    };

    public static readonly Setting OtlpEndpoint = new(
        "OTLP_ENDPOINT",
        "url",
        "Sends metrics, traces and the log to an OpenTelemetry collector, by OTLP over HTTP.",
        "http://... or https://..., without a password, such as http://collector:4318")
    {
        Aliases = ["RUSTFS_OBS_ENDPOINT"],
    };

    public static readonly Setting OtlpTracePercent = new(
        "OTLP_TRACE_PERCENT", "percent", "The share of requests that the collector gets as spans.", "0 to 100")
    {
        Default = "1",
    };

    public static readonly Setting ClusterAddress = new(
        "CLUSTER_ADDRESS",
        "[host]:port",
        "Where nodes listen for each other, all at the same port; by default the port of the S3 API and two, on the API's "
        + "address if the node's endpoint names it, otherwise on all interfaces.",
        ListenAddress.Accepted);

    public static readonly Setting ClusterSecret = new(
        "CLUSTER_SECRET",
        "secret",
        "What all nodes of a cluster know and nobody else; they prove it to each other and protect what they say with it.",
        "at least 16 characters, the same on all nodes; take random ones")
    {
        IsSecret = true,
    };

    public static readonly Setting ClusterCertificates = new(
        "CLUSTER_CERTS_DIR",
        "directory",
        "Mutual TLS between the nodes instead of a cluster secret.",
        "a directory with ca.crt, node.crt and node.key")
    {
        IsProtection = true,
    };

    public static readonly Setting OwnNode = new(
        "NODE",
        "host[:port]",
        "Which of the nodes this one is, where its name and addresses do not tell.",
        "a host, or host and port, of the drives' addresses");

    public static readonly Setting GossipSeconds = new(
        "GOSSIP_SECONDS",
        "seconds",
        "How often a node passes on what it has heard of the others. Silence is noticed sooner, within about a second.",
        string.Create(CultureInfo.InvariantCulture, $"1 to {ServerLimits.MaxGossipSeconds}, the same on all nodes"))
    {
        Default = "1",
    };

    public static readonly Setting HeartbeatSeconds = new(
        "HEARTBEAT_SECONDS",
        "seconds",
        "How often a node exchanges all it knows of the others with one of them.",
        string.Create(
            CultureInfo.InvariantCulture, $"1 to {ServerLimits.MaxHeartbeatSeconds}, not below the gossip's, the same on all nodes"))
    {
        Default = "5",
    };

    public static readonly Setting FailedAfterSeconds = new(
        "FAILED_AFTER_SECONDS",
        "seconds",
        "How long a silent node is only suspected before it counts as failed. It is asked last from the suspicion on.",
        string.Create(
            CultureInfo.InvariantCulture, $"2 to {ServerLimits.MaxFailedSeconds}, not below the heartbeat's, the same on all nodes"))
    {
        Default = "15",
    };

    public static readonly Setting AutoDrainSeconds = new(
        "AUTO_DRAIN_SECONDS",
        "seconds",
        "How long a node may be failed before its data is rebuilt on the other nodes and it leaves the cluster for good; 0 for never.",
        string.Create(CultureInfo.InvariantCulture, $"0 to {ServerLimits.MaxScrubSeconds}"))
    {
        Default = "0",
    };

    public static readonly Setting RootUser = new(
        "ROOT_USER",
        "name",
        "Access key of the root credential. Without one the first start generates a credential and keeps it.",
        RootCredential.AcceptedUser)
    {
        IsSecret = true,
        Aliases = ["MINIO_ROOT_USER", "MINIO_ACCESS_KEY", "RUSTFS_ROOT_USER", "RUSTFS_ACCESS_KEY"],
    };

    public static readonly Setting RootPassword = new(
        "ROOT_PASSWORD", "secret", "Secret key of the root credential.", RootCredential.AcceptedPassword)
    {
        IsSecret = true,
        Aliases = ["MINIO_ROOT_PASSWORD", "MINIO_SECRET_KEY", "RUSTFS_ROOT_PASSWORD", "RUSTFS_SECRET_KEY"],
    };

    public static readonly Setting RootAccess = new(
        "ROOT_ACCESS",
        "on|off",
        "Whether root and its access keys may use the S3 API, the admin API and the console. Create another administrator first.",
        "on, off")
    {
        Default = "on",
        IsProtection = true,
        Aliases = ["MINIO_API_ROOT_ACCESS"],
    };

    public static readonly Setting OldRootPassword = new(
        "ROOT_PASSWORD_OLD",
        "secret",
        "The secret key that root had before, while it is being changed: what is encrypted under it is then opened by the new one.",
        RootCredential.AcceptedPassword)
    {
        IsSecret = true,
        Aliases = ["MINIO_ROOT_PASSWORD_OLD", "MINIO_SECRET_KEY_OLD"],
    };

    public static readonly Setting CredentialsFile = new(
        "CREDENTIALS_FILE",
        "file",
        "Where a generated root credential is kept, readable by its owner only. Beside it the node remembers its drives. "
            + "By default beside the first drive: .cairn-credentials in its parent directory; or, where there is none and systemd "
            + "gives the service a directory (STATE_DIRECTORY), there.",
        "a path in a directory the server may write to");

    public static readonly Setting MasterKey = new(
        "MASTER_KEY",
        "name:key",
        "The master key for encrypted objects, where there is no file with master keys.",
        MasterKeyText.Accepted)
    {
        IsSecret = true,
        HasFileSetting = true,
        Aliases = ["MINIO_KMS_SECRET_KEY"],
    };

    public static readonly Setting MasterKeyFile = new(
        "MASTER_KEY_FILE",
        "file",
        "The master keys for encrypted objects, one a line as name:key; new objects take the first one. By default .cairn-master-keys "
            + "beside the credentials file, which a node that runs alone makes at its first start.",
        "a file outside the drives, the same on all nodes")
    {
        Aliases = ["MINIO_KMS_SECRET_KEY_FILE"],
    };

    public static readonly Setting ForgetStore = new(
        "FORGET_STORE",
        "id",
        "Gives up the store that this node had, and begins anew on empty drives. Without it a node whose drives all look empty "
            + "waits for them, since most likely they are not mounted.",
        "the id that the node names while it waits");

    public static readonly Setting StoreName = new(
        "STORE_NAME", "text", "What the console calls this store, also before somebody signs in.", "any text")
    {
        Aliases = ["MINIO_SITE_NAME"],
    };

    public static readonly Setting Region = new(
        "REGION", "name", "The region clients sign for. By default any is accepted, and us-east-1 is shown.",
        "1 to 64 lower-case letters, digits and dashes")
    {
        Aliases = ["MINIO_REGION", "MINIO_REGION_NAME", "MINIO_SITE_REGION", "RUSTFS_REGION"],
    };

    public static readonly Setting Domain = new(
        "DOMAIN",
        "names",
        "Base domains for virtual-host style requests (bucket.domain); without one only path style is understood.",
        "DNS names separated by commas, such as s3.example.com")
    {
        Aliases = ["MINIO_DOMAIN", "RUSTFS_SERVER_DOMAINS"],
    };

    public static readonly Setting WalDirectory = new(
        "WAL_DIR",
        "directory",
        "Keeps the write-ahead logs of all drives on one faster device instead of on the drives themselves.",
        "a directory outside the drives");

    public static readonly Setting StandardClass = new(
        "STORAGE_CLASS_STANDARD",
        "EC:m",
        "Parity of the storage class STANDARD; by default half of the drives an object is spread over.",
        StorageClassParity.Accepted)
    {
        IsProtection = true,
        Aliases = ["MINIO_STORAGE_CLASS_STANDARD", "RUSTFS_STORAGE_CLASS_STANDARD"],
    };

    public static readonly Setting ReducedClass = new(
        "STORAGE_CLASS_RRS",
        "EC:m",
        "Parity of the storage class REDUCED_REDUNDANCY; by default one drive may be lost.",
        StorageClassParity.Accepted)
    {
        IsProtection = true,
        Aliases = ["MINIO_STORAGE_CLASS_RRS", "RUSTFS_STORAGE_CLASS_RRS"],
    };

    public static readonly Setting CertificateDirectory = new(
        "CERTS_DIR",
        "directory",
        "Serves HTTPS with the certificate chain and key found here, in PEM. Webhooks, identity providers and replication targets may "
            + "have certificates of the authorities in its folder CAs.",
        "a directory with public.crt and private.key, or with certificates in CAs/")
    {
        IsProtection = true,
        Aliases = ["MINIO_CERTS_DIR", "RUSTFS_TLS_PATH"],
    };

    public static readonly Setting SignatureV2 = new(
        "SIGNATURE_V2",
        "on|off",
        "Whether the older AWS signature version 2 is accepted; some clients still presign with it.",
        "on, off")
    {
        Default = "on",
    };

    public static readonly Setting PlainCustomerKeys = new(
        "PLAIN_CUSTOMER_KEYS",
        "on|off",
        "Whether clients may send encryption keys of their own (SSE-C) over plain HTTP. Switch it on only behind a proxy that takes "
            + "TLS off: everybody on the way sees the keys.",
        "on, off")
    {
        Default = "off",
    };

    public static readonly Setting ObjectOwnership = new(
        "OBJECT_OWNERSHIP",
        "value",
        "Who owns the objects of buckets that do not say so themselves. Only ObjectWriter and BucketOwnerPreferred let access control "
            + "lists count, which older software sends for its buckets.",
        "BucketOwnerEnforced, BucketOwnerPreferred, ObjectWriter")
    {
        Default = "BucketOwnerEnforced",
    };

    public static readonly Setting LeaveSeconds = new(
        "LEAVE_SECONDS",
        "seconds",
        "How long a stopping server, no longer ready, goes on taking requests, so that balancers can turn to the others; "
            + "by default 3 in a cluster and 0 alone.",
        string.Create(CultureInfo.InvariantCulture, $"0 to {ServerLimits.MaxDrainSeconds}"));

    public static readonly Setting DrainSeconds = new(
        "DRAIN_SECONDS",
        "seconds",
        "How long a stopping server lets requests in flight finish.",
        string.Create(CultureInfo.InvariantCulture, $"0 to {ServerLimits.MaxDrainSeconds}"))
    {
        Default = "30",
    };

    public static readonly Setting ScrubSeconds = new(
        "SCRUB_SECONDS",
        "seconds",
        "How long after a complete check of a drive the next one begins; 0 for no checks.",
        string.Create(CultureInfo.InvariantCulture, $"0 to {ServerLimits.MaxScrubSeconds}"))
    {
        // A week.
        Default = "604800",
    };

    public static readonly Setting ScrubRate = new(
        "SCRUB_RATE",
        "MiB/s",
        "How fast a check reads, for each drive.",
        string.Create(CultureInfo.InvariantCulture, $"1 to {ServerLimits.MaxScrubRate}"))
    {
        Default = "32",
    };

    public static readonly Setting LifecycleDay = new(
        "LIFECYCLE_DAY_SECONDS",
        "seconds",
        "For tests alone: how long a day is for the lifecycle rules of buckets. Shorter days delete data sooner than the rules say.",
        string.Create(CultureInfo.InvariantCulture, $"1 to {ServerLimits.MaxLifecycleDaySeconds}, the same on all nodes"))
    {
        Default = "86400",
    };

    public static readonly Setting WaitPercent = new(
        "WAIT_PERCENT",
        "percent",
        "For tests only: scales the deadline of drive operations, and with it the minute that a replaced drive waits before it votes.",
        "1 to 100, the same on all nodes")
    {
        Default = "100",
        IsHidden = true,
    };

    public static readonly Setting StartSummary = new(
        "START_SUMMARY", "on|off", "Whether the node prints its addresses and drives. A generated credential is always shown.", "on, off")
    {
        Default = "on",
    };

    public static readonly Setting LogFormat = new(
        "LOG_FORMAT", "plain|json", "The format of the log on standard error.", "plain, json")
    {
        Default = "plain",
    };

    public static readonly Setting LogLevel = new(
        "LOG_LEVEL",
        "level",
        "The least severe log entries to write.",
        "trace, debug, information, warning, error")
    {
        Default = "information",
    };

    /// <summary>What there is to say of an identity provider.</summary>
    public static IReadOnlyList<Setting> OpenId { get; } =
    [
        OfProvider(
            OpenIdSettings.Configuration, "url",
            "The discovery document of an identity provider (OpenID Connect) whose users may have temporary keys.",
            "https://.../.well-known/openid-configuration"),
        OfProvider(
            OpenIdSettings.Clients, "names", "The clients of the provider for which its tokens must be.", "names separated by commas"),
        OfProvider(OpenIdSettings.ClientSecret, "secret", "The secret of the first client, for signing in to the console.", "any text")
            with { IsSecret = true },
        OfProvider(OpenIdSettings.Scopes, "names", "The scopes that the console asks for beside openid.", "names separated by commas"),
        OfProvider(OpenIdSettings.DisplayName, "text", "What the console's sign-in page calls the provider.", "any text"),
        OfProvider(OpenIdSettings.PolicyClaim, "claim", "The claim that names the policies of a user.", "a name", "policy"),
        OfProvider(
            OpenIdSettings.GroupsClaim, "claim",
            "The claim that names groups of a user. The policies of the store's groups of the same names count; by default none do.",
            "a name"),
        OfProvider(
            OpenIdSettings.RolePolicy, "policies", "What all users of the provider may do. Its claims give no rights then.",
            "names of policies separated by commas"),
        OfProvider(OpenIdSettings.Enable, "on|off", "Whether the provider is used; by default if it has an address.", "on, off"),
    ];

    /// <summary>In the order of the help text and of the reference page.</summary>
    public static IReadOnlyList<Setting> All { get; } =
    [
        Drives, Address, ServerUrl, ConsoleAddress, ConsoleEnable, MetricsAddress, MetricsAccess, OtlpEndpoint, OtlpTracePercent,
        ClusterAddress, ClusterSecret, ClusterCertificates, OwnNode,
        GossipSeconds, HeartbeatSeconds, FailedAfterSeconds, AutoDrainSeconds,
        RootUser, RootPassword, RootAccess, OldRootPassword, CredentialsFile,
        MasterKeyFile, MasterKey, ForgetStore, StoreName, Region, Domain, WalDirectory,
        StandardClass, ReducedClass, CertificateDirectory, SignatureV2, PlainCustomerKeys, ObjectOwnership, LeaveSeconds, DrainSeconds,
        S3Settings.Proxies, S3Settings.CorsOrigins, S3Settings.ConsolePath, S3Settings.AutoEncryption,
        MemorySettings.Memory, ScrubSeconds, ScrubRate, LifecycleDay, .. AuditSettings.All, .. OpenId, .. LdapSettings.All,
        .. WebhookSettings.All, .. SiteSettings.All, .. BrokerSettings.All, WaitPercent, StartSummary, LogFormat, LogLevel,
    ];

    /// <summary>Every variable that is read, and whether it decides how well data is protected.</summary>
    public static IReadOnlyDictionary<string, bool> Variables { get; } = All
        .SelectMany(setting => setting.EnvironmentNames.Concat(setting.FileNames), (setting, name) => (name, setting.IsProtection))
        .Append((NativeLibraries.RocksDbVariable, false))
        .Append((MinioStart.FileVariable, true))
        .Append((MinioStart.OptionsVariable, false))
        .Concat(ServiceFlags.Variables)
        .ToDictionary();

    /// <summary>Finds, among the names of all variables, those that are about a further one of what there can be several of.</summary>
    public static IEnumerable<(string Name, Setting Setting, string Ending)> FindFurther(IReadOnlyCollection<string> variables) =>
        from setting in All
        where setting.IsRepeatable
        from known in setting.EnvironmentNames
        from name in variables
        where name.StartsWith(known + "_", StringComparison.Ordinal) && name.Length > known.Length + 1 && !Variables.ContainsKey(name)
        // The longest name counts: ..._SASL_PASSWORD_A is not about ..._SASL.
        where !Variables.Keys.Any(other => other.Length > known.Length && name.StartsWith(other + "_", StringComparison.Ordinal)
            && other != known + "_FILE")
        select (name, setting, name[known.Length..]);

    /// <summary>As <see cref="Variables"/>, with those that are about a further one of something.</summary>
    public static IReadOnlyDictionary<string, bool> FindKnown(IReadOnlyCollection<string> variables) => Variables
        .Concat(FindFurther(variables).Select(further => KeyValuePair.Create(further.Name, false)))
        .ToDictionary();

    private static Setting OfProvider(string name, string valueName, string description, string accepted, string? standard = null) =>
        new("IDENTITY_OPENID_" + name, valueName, description, accepted)
        {
            IsRepeatable = true,
            Default = standard,
            Aliases = ["MINIO_IDENTITY_OPENID_" + name, "RUSTFS_IDENTITY_OPENID_" + name],
        };
}
