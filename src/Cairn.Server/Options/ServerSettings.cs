using System.Globalization;
using Cairn.Admin.Sts.OpenId;
using Cairn.Cli.Input;
using Cairn.Cluster.Topology;
using Cairn.Http.Hosting;
using Cairn.Objects.Engine;
using Cairn.Security.Keys;

namespace Cairn.Server.Options;

/// <summary>The table of everything <c>cairn server</c> can be told.</summary>
internal static class ServerSettings
{
    /// <summary>The variable that names a RocksDB library to use instead of the bundled one.</summary>
    public const string RocksDbVariable = "CAIRN_ROCKSDB_LIBRARY";

    public static readonly Setting Drives = new(
        "VOLUMES",
        "drives",
        "The data directories, one per drive. For a cluster, list the drives of all nodes as http://host:port/directory. {1...4} "
            + "stands for a range, and several ranges expand to all combinations.",
        "directories separated by spaces, with ranges such as /mnt/drive{1...4} or http://node{1...4}:9000/mnt/drive{1...4}")
    {
        IsPositional = true,
        Aliases = ["MINIO_VOLUMES", "RUSTFS_VOLUMES"],
    };

    public static readonly Setting Address = new(
        "ADDRESS", "[host]:port", "The listen address of the S3 API. Without a host, it listens on all interfaces.", ListenAddress.Accepted)
    {
        Default = ":9000",
        Aliases = ["MINIO_ADDRESS", "RUSTFS_ADDRESS"],
    };

    public static readonly Setting ServerUrl = new(
        "SERVER_URL",
        "url",
        "The public URL of the S3 API, such as that of a proxy. Share links begin with it. By default, links use "
            + "the address of the request.",
        "http://... or https://..., without a path")
    {
        Aliases = ["MINIO_SERVER_URL"],
    };

    public static readonly Setting ConsoleAddress = new(
        "CONSOLE_ADDRESS",
        "[host]:port",
        "The listen address of the web console, or off to disable it. The default is port 9001 on the host in --address. If the port "
            + "is in use, the store starts without the console.",
        ListenAddress.Accepted + "; or off")
    {
        Aliases = ["MINIO_CONSOLE_ADDRESS", "RUSTFS_CONSOLE_ADDRESS"],
    };

    public static readonly Setting ConsoleEnable = new("CONSOLE_ENABLE", "on|off", "Whether the web console is enabled.", "on, off")
    {
        Default = "on",
        Aliases = ["MINIO_BROWSER", "RUSTFS_CONSOLE_ENABLE"],
    };

    public static readonly Setting MetricsAddress = new(
        "METRICS_ADDRESS",
        "[host]:port",
        "An additional listen address that serves Prometheus metrics at /metrics. Metrics are always available at /cairn/metrics on "
            + "the S3 API port.",
        ListenAddress.Accepted);

    public static readonly Setting MetricsAccess = new(
        "METRICS_ACCESS",
        "token|public",
        "Controls access to metrics: token requires a token or the admin:Prometheus permission, and public allows anyone.",
        "token (or jwt), public")
    {
        Default = "token",
        Aliases = ["MINIO_PROMETHEUS_AUTH_TYPE"],
    };

    public static readonly Setting OtlpEndpoint = new(
        "OTLP_ENDPOINT",
        "url",
        "The OpenTelemetry collector that receives metrics, traces and logs, using OTLP over HTTP.",
        "http://... or https://..., without a password, such as http://collector:4318")
    {
        Aliases = ["RUSTFS_OBS_ENDPOINT"],
    };

    public static readonly Setting OtlpTracePercent = new(
        "OTLP_TRACE_PERCENT", "percent", "The percentage of requests that are sent to the OpenTelemetry collector as spans.", "0 to 100")
    {
        Default = "1",
    };

    public static readonly Setting ClusterAddress = new(
        "CLUSTER_ADDRESS",
        "[host]:port",
        "The listen address for traffic between nodes. All nodes must use the same port, by default the S3 API port plus 2. By "
            + "default a node listens on the S3 API's address if its endpoint names that address, and otherwise on all interfaces.",
        ListenAddress.Accepted);

    public static readonly Setting ClusterSecret = new(
        "CLUSTER_SECRET",
        "secret",
        "The secret shared by all nodes of a cluster. Nodes use it to authenticate each other and to protect their traffic.",
        "at least 16 random characters, the same on all nodes")
    {
        IsSecret = true,
    };

    public static readonly Setting ClusterCertificates = new(
        "CLUSTER_CERTS_DIR",
        "directory",
        "The certificate directory for mutual TLS between nodes, used instead of a cluster secret.",
        "a directory with ca.crt, node.crt and node.key")
    {
        IsProtection = true,
    };

    public static readonly Setting ClusterPlainShards = new(
        "CLUSTER_PLAIN_SHARDS",
        "on|off",
        "Whether this node sends the contents of objects to other nodes unencrypted, which saves CPU time. They are "
            + "still authenticated. Turn this on only in a private storage network.",
        "on, off")
    {
        Default = "off",
    };

    public static readonly Setting OwnNode = new(
        "NODE",
        "host[:port]",
        "Identifies this node among the cluster's nodes, if its host name and addresses are not enough.",
        "a host or host:port that appears in the drive URLs");

    public static readonly Setting Zone = new(
        "ZONE",
        "name",
        "The zone of this node, such as a rack or an availability zone. Shards and voters are spread over the zones. It "
            + "applies when the store is formed or the node is added.",
        ZoneName.Accepted);

    public static readonly Setting MovedHosts = new(
        "MOVED_HOSTS",
        "old=new,...",
        "The new addresses of hosts that the drive URLs name by addresses that they no longer have. Keep the drive URLs unchanged.",
        "pairs of IP addresses or host names without ports, such as 10.0.0.1=10.1.0.1,10.0.0.2=10.1.0.2");

    public static readonly Setting GossipSeconds = new(
        "GOSSIP_SECONDS",
        "seconds",
        "How often a node passes on what it knows about the other nodes (gossip). Whatever this interval is, "
        + "an unresponsive node is detected within about a second.",
        string.Create(CultureInfo.InvariantCulture, $"1 to {ServerLimits.MaxGossipSeconds}, the same on all nodes"))
    {
        Default = "1",
    };

    public static readonly Setting HeartbeatSeconds = new(
        "HEARTBEAT_SECONDS",
        "seconds",
        "How often a node exchanges its full view of the cluster's nodes with one other node.",
        string.Create(
            CultureInfo.InvariantCulture,
            $"1 to {ServerLimits.MaxHeartbeatSeconds}, at least the gossip interval, the same on all nodes"))
    {
        Default = "5",
    };

    public static readonly Setting FailedAfterSeconds = new(
        "FAILED_AFTER_SECONDS",
        "seconds",
        "How long an unresponsive node stays suspected before it is marked as failed. Requests try a suspected node last.",
        string.Create(
            CultureInfo.InvariantCulture,
            $"2 to {ServerLimits.MaxFailedSeconds}, at least the heartbeat interval, the same on all nodes"))
    {
        Default = "15",
    };

    public static readonly Setting AutoDrainSeconds = new(
        "AUTO_DRAIN_SECONDS",
        "seconds",
        "How long a node may stay failed. After this time, its data is rebuilt on the other nodes, and the node is removed permanently. "
        + "0 disables automatic removal.",
        string.Create(CultureInfo.InvariantCulture, $"0 to {ServerLimits.MaxScrubSeconds}"))
    {
        Default = "0",
    };

    public static readonly Setting RootUser = new(
        "ROOT_USER",
        "name",
        "The access key of the root credential. If it is not set, the node generates and saves a credential at its first start.",
        RootCredential.AcceptedUser)
    {
        IsSecret = true,
        Aliases = ["MINIO_ROOT_USER", "MINIO_ACCESS_KEY", "RUSTFS_ROOT_USER", "RUSTFS_ACCESS_KEY"],
    };

    public static readonly Setting RootPassword = new(
        "ROOT_PASSWORD", "secret", "The secret key of the root credential.", RootCredential.AcceptedPassword)
    {
        IsSecret = true,
        Aliases = ["MINIO_ROOT_PASSWORD", "MINIO_SECRET_KEY", "RUSTFS_ROOT_PASSWORD", "RUSTFS_SECRET_KEY"],
    };

    public static readonly Setting RootAccess = new(
        "ROOT_ACCESS",
        "on|off",
        "Whether root and its access keys may use the S3 API, the admin API and the console. Create another administrator before you "
            + "turn this off.",
        "on, off")
    {
        Default = "on",
        IsProtection = true,
        Aliases = ["MINIO_API_ROOT_ACCESS"],
    };

    public static readonly Setting OldRootPassword = new(
        "ROOT_PASSWORD_OLD",
        "secret",
        "The previous secret key of root. Set it while you change the secret key, so that data encrypted under the old key becomes "
            + "readable with the new one.",
        RootCredential.AcceptedPassword)
    {
        IsSecret = true,
        Aliases = ["MINIO_ROOT_PASSWORD_OLD", "MINIO_SECRET_KEY_OLD"],
    };

    public static readonly Setting SpareKey = new(
        "SPARE_KEY",
        "on|off",
        "Saves a key that decrypts the users' secret keys, so that the root password can change without the old one. "
            + "The key is next to the credentials file, or on the drives if a container would lose that folder.",
        "on, off")
    {
        Default = "off",
    };

    public static readonly Setting CredentialsFile = new(
        "CREDENTIALS_FILE",
        "file",
        "The file that stores a generated root credential, readable only by its owner. The node keeps a record of its drives next to this "
            + "file. The default is .cairn-credentials in the parent directory of the first drive. If that file does not exist and "
            + "systemd provides a STATE_DIRECTORY, that directory is used instead.",
        "a path in a directory the server may write to");

    public static readonly Setting MasterKey = new(
        "MASTER_KEY",
        "name:key",
        "The master key for encrypted objects, if there is no master key file.",
        MasterKeyText.Accepted)
    {
        IsSecret = true,
        HasFileSetting = true,
        Aliases = ["MINIO_KMS_SECRET_KEY"],
    };

    public static readonly Setting MasterKeyFile = new(
        "MASTER_KEY_FILE",
        "file",
        "The file with the master keys for encrypted objects, one name:key per line. New objects use the first key. The default is "
            + ".cairn-master-keys next to the credentials file; a single node creates it at its first start.",
        "a file outside the drives, the same on all nodes")
    {
        Aliases = ["MINIO_KMS_SECRET_KEY_FILE"],
    };

    public static readonly Setting ForgetStore = new(
        "FORGET_STORE",
        "id",
        "Abandons the store that this node belonged to, and starts a new one on empty drives. Without this option, a node whose drives all "
            + "look empty waits for them, because they are probably not mounted.",
        "the store ID that the node reports while it waits");

    public static readonly Setting EraseDrives = new(
        "ERASE_DRIVES",
        "ids",
        "Erases these drives of this node at startup, so that they can be added as new drives. The node refuses to "
            + "start unless the layout shows that they have left the store. IDs that are not found are ignored.",
        "drive IDs separated by commas");

    public static readonly Setting StoreName = new(
        "STORE_NAME", "text", "The name that the console shows for this store, including on the sign-in page.", "any text")
    {
        Aliases = ["MINIO_SITE_NAME"],
    };

    public static readonly Setting Region = new(
        "REGION", "name", "The region that clients sign requests for. By default any region is accepted, and us-east-1 is reported.",
        "1 to 64 lower-case letters, digits and dashes")
    {
        Aliases = ["MINIO_REGION", "MINIO_REGION_NAME", "MINIO_SITE_REGION", "RUSTFS_REGION"],
    };

    public static readonly Setting Domain = new(
        "DOMAIN",
        "names",
        "The base domains for virtual-hosted-style requests (bucket.domain). Without one, only path-style requests work.",
        "DNS names separated by commas, such as s3.example.com")
    {
        Aliases = ["MINIO_DOMAIN", "RUSTFS_SERVER_DOMAINS"],
    };

    public static readonly Setting WalDirectory = new(
        "WAL_DIR",
        "directory",
        "A directory on a faster device for the write-ahead logs of all drives. By default each drive holds its own log.",
        "a directory outside the drives");

    public static readonly Setting StandardClass = new(
        "STORAGE_CLASS_STANDARD",
        "EC:m",
        "The parity of the STANDARD storage class, as EC:m, where m is the number of parity shards. "
        + "The default is half of the drives that an object is spread over.",
        StorageClassParity.Accepted)
    {
        IsProtection = true,
        Aliases = ["MINIO_STORAGE_CLASS_STANDARD", "RUSTFS_STORAGE_CLASS_STANDARD"],
    };

    public static readonly Setting ReducedClass = new(
        "STORAGE_CLASS_RRS",
        "EC:m",
        "The parity of the REDUCED_REDUNDANCY storage class, as EC:m, where m is the number of parity shards. "
        + "The default is half the standard parity, but at least one shard if that has any.",
        StorageClassParity.Accepted)
    {
        IsProtection = true,
        Aliases = ["MINIO_STORAGE_CLASS_RRS", "RUSTFS_STORAGE_CLASS_RRS"],
    };

    public static readonly Setting CertificateDirectory = new(
        "CERTS_DIR",
        "directory",
        "The directory with the PEM certificate chain and key for serving HTTPS. Certificate authorities in its CAs subdirectory are "
            + "trusted for webhooks, identity providers and replication targets.",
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
        "Whether clients may send their own encryption keys (SSE-C) over plain HTTP. Turn this on only behind a proxy that "
            + "terminates TLS, because anyone on the network path can read the keys.",
        "on, off")
    {
        Default = "off",
    };

    public static readonly Setting ObjectOwnership = new(
        "OBJECT_OWNERSHIP",
        "value",
        "The object ownership for buckets that do not set their own. ACLs, which older software sends for its buckets, apply only "
            + "with ObjectWriter and BucketOwnerPreferred.",
        "BucketOwnerEnforced, BucketOwnerPreferred, ObjectWriter")
    {
        Default = "BucketOwnerEnforced",
    };

    public static readonly Setting LeaveSeconds = new(
        "LEAVE_SECONDS",
        "seconds",
        "How long a stopping server keeps accepting requests after it reports not ready, so that load balancers can switch to other "
            + "nodes. The default is 3 in a cluster and 0 on a single node.",
        string.Create(CultureInfo.InvariantCulture, $"0 to {ServerLimits.MaxDrainSeconds}"));

    public static readonly Setting DrainSeconds = new(
        "DRAIN_SECONDS",
        "seconds",
        "How long a stopping server waits for requests in flight to finish.",
        string.Create(CultureInfo.InvariantCulture, $"0 to {ServerLimits.MaxDrainSeconds}"))
    {
        Default = "30",
    };

    public static readonly Setting ScrubSeconds = new(
        "SCRUB_SECONDS",
        "seconds",
        "The time between the end of one scrub (a complete check of a drive) and the start of the next; 0 disables "
        + "scrubbing. By default it is 7 days, or 30 days if the last scrub found the drive as slow as a hard disk.",
        string.Create(CultureInfo.InvariantCulture, $"0 to {ServerLimits.MaxScrubSeconds}"));

    public static readonly Setting ScrubRate = new(
        "SCRUB_RATE",
        "MiB/s",
        "The highest read rate of a scrub, per drive. By default, a scrub takes what clients leave.",
        string.Create(CultureInfo.InvariantCulture, $"1 to {ServerLimits.MaxScrubRate}"));

    public static readonly Setting BackgroundShare = new(
        "BACKGROUND_SHARE",
        "percent",
        "The share of a busy node that rebuilds, moves, re-encoding and scrubs get. It doubles for repairs while one "
        + "more failure would lose data. 'cairn admin set' changes it while the store runs.",
        string.Join(", ", ShareSetting.Choices))
    {
        Default = ShareSetting.Default.ToString(CultureInfo.InvariantCulture),
    };

    public static readonly Setting LifecycleDay = new(
        "LIFECYCLE_DAY_SECONDS",
        "seconds",
        "For testing only: the length of a day for bucket lifecycle rules. A shorter day deletes data sooner than the rules specify.",
        string.Create(CultureInfo.InvariantCulture, $"1 to {ServerLimits.MaxLifecycleDaySeconds}, the same on all nodes"))
    {
        Default = "86400",
    };

    public static readonly Setting WaitPercent = new(
        "WAIT_PERCENT",
        "percent",
        "For tests only: scales the timeout of drive operations. "
        + "It also scales the minute that a replaced drive waits before it counts toward quorums.",
        "1 to 100, the same on all nodes")
    {
        Default = "100",
        IsHidden = true,
    };

    public static readonly Setting StartSummary = new(
        "START_SUMMARY",
        "on|off",
        "Whether the node prints its addresses and drives at startup. A generated credential is always shown.",
        "on, off")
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
        "The minimum level of the entries that are logged.",
        "trace, debug, information, warning, error")
    {
        Default = "information",
    };

    /// <summary>What there is to say of an identity provider.</summary>
    public static IReadOnlyList<Setting> OpenId { get; } =
    [
        OfProvider(
            OpenIdSettings.Configuration, "url",
            "The discovery URL of an OpenID Connect identity provider whose users can get temporary credentials.",
            "https://.../.well-known/openid-configuration"),
        OfProvider(
            OpenIdSettings.Clients, "names", "The client IDs that the provider's tokens must be issued for.", "names separated by commas"),
        OfProvider(
            OpenIdSettings.ClientSecret, "secret",
            "The client secret for the first client ID, used for signing in to the console.",
            "any text")
            with { IsSecret = true },
        OfProvider(
            OpenIdSettings.Scopes, "names", "The scopes that the console requests in addition to openid.", "names separated by commas"),
        OfProvider(OpenIdSettings.DisplayName, "text", "The provider's name on the console's sign-in page.", "any text"),
        OfProvider(OpenIdSettings.PolicyClaim, "claim", "The claim that lists a user's policies.", "a name", "policy"),
        OfProvider(
            OpenIdSettings.GroupsClaim, "claim",
            "The claim that lists a user's groups. The policies of the store's groups with the same names apply. By default no "
                + "groups apply.",
            "a name"),
        OfProvider(
            OpenIdSettings.RolePolicy,
            "policies",
            "The policies for all users of the provider. If this is set, the claims in a user's token grant no permissions.",
            "policy names separated by commas"),
        OfProvider(
            OpenIdSettings.TokenPath,
            "file",
            "The file with a bearer token for the discovery URL, as Kubernetes requires. No other server gets it.",
            "a path") with { Aliases = [] },
        OfProvider(
            OpenIdSettings.Enable, "on|off", "Whether the provider is used. By default it is used if its discovery URL is set.", "on, off"),
    ];

    /// <summary>In the order of the help text and of the reference page.</summary>
    public static IReadOnlyList<Setting> All { get; } =
    [
        Drives, Address, ServerUrl, ConsoleAddress, ConsoleEnable, MetricsAddress, MetricsAccess, OtlpEndpoint, OtlpTracePercent,
        WebsiteSettings.Address, WebsiteSettings.Domain,
        ClusterAddress, ClusterSecret, ClusterCertificates, ClusterPlainShards, OwnNode, Zone, MovedHosts,
        GossipSeconds, HeartbeatSeconds, FailedAfterSeconds, AutoDrainSeconds,
        RootUser, RootPassword, RootAccess, OldRootPassword, SpareKey, CredentialsFile, InitSettings.Buckets, InitSettings.File,
        MasterKeyFile, MasterKey, ForgetStore, EraseDrives, StoreName, Region, Domain, WalDirectory, ConversionSettings.Mode,
        StandardClass, ReducedClass, CertificateDirectory, SignatureV2, PlainCustomerKeys, ObjectOwnership, LeaveSeconds, DrainSeconds,
        S3Settings.Proxies, S3Settings.CorsOrigins, S3Settings.ConsolePath, S3Settings.AutoEncryption,
        S3Settings.Labels, ImageSettings.RunAs, ImageSettings.FolderBuckets, MinioMode.Enable,
        .. BackupSettings.All,
        MemorySettings.Memory, ScrubSeconds, ScrubRate, BackgroundShare,
        LifecycleDay, .. AuditSettings.All, .. OpenId, .. LdapSettings.All,
        .. WebhookSettings.All, .. SiteSettings.All, .. BrokerSettings.All, WaitPercent, StartSummary, LogFormat, LogLevel,
    ];

    /// <summary>Every variable that is read, and whether it decides how well data is protected.</summary>
    public static IReadOnlyDictionary<string, bool> Variables { get; } = All
        .SelectMany(setting => setting.EnvironmentNames.Concat(setting.FileNames), (setting, name) => (name, setting.IsProtection))
        .Append((RocksDbVariable, false))
        .Append((MinioStart.FileVariable, true))
        .Append((MinioStart.OptionsVariable, false))
        .Concat(TableServiceSettings.Variables)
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
