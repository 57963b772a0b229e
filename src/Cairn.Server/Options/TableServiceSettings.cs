using Cairn.TablesApi.Configuration;

namespace Cairn.Server.Options;

/// <summary>The settings of tables, which cairn server and cairn tables share.</summary>
internal static class TableServiceSettings
{
    private const string Port = "a port, host:port, or off";
    private const string Switch = "on, off, true, false";
    private const string Duration = "seconds, or a number with s, m, h or d";
    private const string Size = "MiB, or a number with MB or GB";
    private const string Keys = "keys of at least 8 visible ASCII characters, separated by commas, or a list in YAML";

    public static readonly Setting Enable = new(
        "TABLES", "on|off", "Whether cairn server serves SQL tables. By default a single node does, and a node of a cluster does not.",
        Switch);

    public static readonly Setting File = new(
        "TABLES_CONFIG", "file", "A YAML file with settings for tables, in MinIODB's format.", "a readable file");

    public static readonly Setting Rest = new("TABLES_ADDRESS", "[host:]port", "The listen address of the tables REST API.", Port)
    {
        Default = "8081", YamlKeys = ["server.rest_port"], UnprefixedAlias = "REST_PORT",
    };

    public static readonly Setting Grpc = new(
        "TABLES_GRPC_ADDRESS", "[host:]port", "The listen address of the tables gRPC API.", Port)
    {
        Default = "8080", YamlKeys = ["server.grpc_port"], UnprefixedAlias = "GRPC_PORT",
    };

    public static readonly Setting Metrics = new(
        "TABLES_METRICS_ADDRESS", "[host:]port",
        "The listen address for the Prometheus metrics of tables. Reading them requires no API key.", Port)
    {
        Default = "9090", YamlKeys = ["server.metrics_port", "metrics.port"],
    };

    public static readonly Setting Postgres = new(
        "TABLES_POSTGRES_ADDRESS", "[host:]port", "The listen address for PostgreSQL clients, such as psql.", Port)
    {
        Default = "off",
    };

    public static readonly Setting PostgresConnections = new(
        "TABLES_POSTGRES_CONNECTIONS", "number", "The maximum number of PostgreSQL connections to this node.", "1 to 10000")
    {
        Default = "100",
    };

    public static readonly Setting PostgresSemantics = new(
        "TABLES_POSTGRES_SEMANTICS",
        "on|off",
        "Whether /, ~, ::numeric and CREATE TABLE have PostgreSQL's meaning on the PostgreSQL port. "
        + "A session can change this with SET cairn.postgres_semantics.",
        Switch)
    {
        Default = "off",
    };

    public static readonly Setting NodeId = new(
        "TABLES_NODE_ID", "name", "The name of this node among the nodes that serve the same tables. The default is its host and port.",
        "1 to 128 letters, digits, '.', '_' and '-'")
    {
        YamlKeys = ["server.node_id"],
    };

    public static readonly Setting Endpoint = new(
        "TABLES_STORE", "host:port",
        "The S3 server that stores the tables. If this is not set, cairn server stores the tables on its own drives.",
        "host:port, http://host:port or https://host:port")
    {
        YamlKeys = ["storage.minio.endpoint", "network.pools.minio.endpoint"], UnprefixedAlias = "MINIO_ENDPOINT",
    };

    public static readonly Setting AccessKey = new(
        "TABLES_STORE_ACCESS_KEY", "key", "The access key for the S3 server that stores the tables.", "any text")
    {
        YamlKeys = ["storage.minio.access_key", "network.pools.minio.access_key_id"],
        UnprefixedAlias = "MINIO_ACCESS_KEY",
        IsSecret = true,
    };

    public static readonly Setting SecretKey = new(
        "TABLES_STORE_SECRET_KEY", "key", "The secret key for the S3 server that stores the tables.", "any text")
    {
        YamlKeys = ["storage.minio.secret_key", "network.pools.minio.secret_access_key"],
        UnprefixedAlias = "MINIO_SECRET_KEY",
        IsSecret = true,
    };

    public static readonly Setting StoreTls = new("", "on|off", "Whether an endpoint without a scheme uses HTTPS.", Switch)
    {
        Default = "off",
        YamlKeys = ["storage.minio.use_ssl", "network.pools.minio.use_ssl"],
        UnprefixedAlias = "MINIO_USE_SSL",
        IsProtection = true,
    };

    public static readonly Setting Region = new(
        "TABLES_STORE_REGION", "name", "The region of the S3 server that stores the tables.", "any text")
    {
        Default = "us-east-1", YamlKeys = ["storage.minio.region", "network.pools.minio.region"],
    };

    public static readonly Setting Bucket = new(
        "TABLES_BUCKET", "name", "The bucket that holds all tables. The first write creates it.", "a valid S3 bucket name")
    {
        Default = "cairn-tables", YamlKeys = ["storage.minio.bucket", "network.pools.minio.bucket"], UnprefixedAlias = "MINIO_BUCKET",
    };

    public static readonly Setting AdminKeys = new("TABLES_API_KEYS", "keys", "API keys with full access to tables.", Keys)
    {
        YamlKeys = ["server.api_keys"], IsSecret = true, IsProtection = true,
    };

    public static readonly Setting WriteKeys = new("TABLES_WRITE_KEYS", "keys", "API keys that may read and write rows.", Keys)
    {
        YamlKeys = ["server.write_keys"], IsSecret = true, IsProtection = true,
    };

    public static readonly Setting ReadKeys = new("TABLES_READ_KEYS", "keys", "API keys that may only read.", Keys)
    {
        YamlKeys = ["server.read_keys"], IsSecret = true, IsProtection = true,
    };

    public static readonly Setting Authentication = new(
        "", "on|off",
        "If on, an API key is required even if none is configured. With cairn server, tables can be used without a key only "
            + "if this is off and no keys are configured. If keys are configured, a key is always required.",
        Switch + ", api_key, jwt, disabled")
    {
        YamlKeys = ["server.auth_enabled", "security.mode"], UnprefixedAlias = "AUTH_MODE", IsProtection = true,
    };

    public static readonly Setting TokenSecret = new(
        "TABLES_TOKEN_SECRET", "secret",
        "The secret from which tokens and the generated API key are derived. The default is the store's secret key.",
        "at least 32 characters, the same on all nodes")
    {
        YamlKeys = ["security.jwt_secret"], UnprefixedAlias = "JWT_SECRET", IsSecret = true,
    };

    public static readonly Setting Tls = new(
        "",
        "on|off",
        "Whether REST and gRPC use TLS with the configured certificate. By default they do if a certificate is configured.",
        Switch)
    {
        YamlKeys = ["server.tls_enabled", "security.enable_tls"], IsProtection = true,
    };

    public static readonly Setting Certificate = new(
        "TABLES_CERT_FILE", "file", "The certificate chain for REST and gRPC. Without it, cairn server uses the S3 API's certificate.",
        "a PEM file")
    {
        YamlKeys = ["server.tls_cert_file"], IsProtection = true,
    };

    public static readonly Setting PrivateKey = new(
        "TABLES_KEY_FILE", "file", "The private key of the certificate for REST and gRPC.", "a PEM file")
    {
        YamlKeys = ["server.tls_key_file"], IsProtection = true,
    };

    public static readonly Setting FlushRows = new(
        "TABLES_FOLD_ROWS", "rows", "A table's log is flushed to Parquet when it has this many rows.", "1 to 10000000")
    {
        Default = "10000", YamlKeys = ["buffer.size", "buffer.buffer_size"],
    };

    public static readonly Setting FlushInterval = new(
        "TABLES_FOLD_SECONDS", "seconds", "A table's log is flushed to Parquet when its oldest row is this old.", Duration)
    {
        Default = "60", YamlKeys = ["buffer.flush_interval"],
    };

    public static readonly Setting ResultCache = new(
        "TABLES_RESULT_CACHE", "on|off", "Whether query results are cached. A write invalidates cached results immediately.", Switch)
    {
        Default = "on", YamlKeys = ["query.cache_enabled", "query_optimization.query_cache.enabled"],
    };

    public static readonly Setting SharedCache = new("", "on|off", "Whether nodes share cached results through the store.", Switch)
    {
        Default = "off", YamlKeys = ["query.cache_distributed"],
    };

    public static readonly Setting CacheLife = new("", "seconds", "How long a query result is cached.", Duration)
    {
        Default = "3600", YamlKeys = ["query.cache_ttl", "query_optimization.query_cache.default_ttl"],
    };

    public static readonly Setting Folder = new(
        "TABLES_CACHE_DIR",
        "directory",
        "The directory in which queries cache files. By default it is in the temporary directory.",
        "a directory")
    {
        YamlKeys = ["query.file_cache_dir", "query_optimization.file_cache.cache_dir"],
    };

    public static readonly Setting FolderSize = new("TABLES_CACHE_SIZE", "MiB", "The maximum size of the file cache.", Size)
    {
        YamlKeys = ["query.file_cache_size", "query_optimization.file_cache.max_cache_size"],
    };

    public static readonly Setting EphemeralLimit = new(
        "TABLES_EPHEMERAL_LIMIT",
        "MiB",
        "The pod's limit of ephemeral storage, or 0 for none. Temporary files then stay below it and leave 15% of the "
            + "disk free, so that Kubernetes does not evict the pod. It is ignored if the cache directory is set.",
        Size);

    public static readonly Setting Memory = new("TABLES_QUERY_MEMORY", "MiB", "The memory limit for one SQL statement.", Size)
    {
        YamlKeys = ["query.memory_limit", "query_optimization.duckdb.performance.memory_limit"],
    };

    public static readonly Setting Timeout = new("TABLES_QUERY_SECONDS", "seconds", "The timeout for one SQL statement.", Duration)
    {
        YamlKeys = ["query.timeout"],
    };

    public static readonly Setting Workers = new(
        "TABLES_WORKERS", "count", "The maximum number of concurrent SQL statements.", "1 to 256")
    {
        YamlKeys = ["query.workers", "query_optimization.duckdb.pool_size"],
    };

    public static readonly Setting Backup = new("TABLES_BACKUP", "on|off", "Whether the catalog is backed up regularly.", Switch)
    {
        Default = "on", YamlKeys = ["metadata.backup_enabled", "backup.metadata.enabled"],
    };

    public static readonly Setting BackupInterval = new(
        "TABLES_BACKUP_SECONDS", "seconds", "The time between catalog backups.", Duration)
    {
        Default = "3600", YamlKeys = ["metadata.backup_interval", "backup.metadata.interval"],
    };

    public static readonly Setting BackupDays = new("TABLES_BACKUP_DAYS", "days", "How long catalog backups are kept.", "1 to 3650")
    {
        Default = "30", YamlKeys = ["metadata.backup_retention_days", "backup.metadata.retention_days"],
    };

    // HAProxy's default health checks remove a server within six seconds, and Docker kills a container after ten.
    public static readonly Setting Leave = new(
        "LEAVE_SECONDS", "seconds", "How long the node keeps serving after SIGTERM, while it reports itself unhealthy.", "0 to 86400")
    {
        Default = "9", IsForTablesCommand = true,
    };

    public static readonly Setting LogFormat = new("LOG_FORMAT", "plain|json", "The format of the log.", "plain, json")
    {
        Default = "plain", YamlKeys = ["log.format"], IsForTablesCommand = true,
    };

    public static readonly Setting LogLevel = new(
        "LOG_LEVEL", "level", "The minimum level of the entries that are logged.", "trace, debug, information, warning, error")
    {
        Default = "information", YamlKeys = ["log.level"], IsForTablesCommand = true,
    };

    /// <summary>All rows, in the order of the help text and of the reference page.</summary>
    public static IReadOnlyList<Setting> All { get; } =
    [
        Enable, File, Rest, Grpc, Metrics, Postgres, PostgresConnections, PostgresSemantics,
        NodeId, Endpoint, AccessKey, SecretKey, StoreTls, Region, Bucket, AdminKeys, WriteKeys, ReadKeys,
        Authentication, TokenSecret, Tls, Certificate, PrivateKey, FlushRows, FlushInterval, ResultCache, SharedCache, CacheLife, Folder,
        FolderSize, EphemeralLimit, Memory, Timeout, Workers, Backup, BackupInterval, BackupDays,
        Leave, LogFormat, LogLevel,
    ];

    /// <summary>The CAIRN_ variables that cairn server reads for tables, and whether each one affects their protection.</summary>
    public static IEnumerable<(string Name, bool IsProtection)> Variables =>
        from setting in Of(isOwnProcess: false)
        from name in setting.EnvironmentNames.Concat(setting.FileNames)
        where name.StartsWith(Setting.Prefix, StringComparison.Ordinal)
        select (name, setting.IsProtection);

    /// <summary>Returns the rows that a command reads.</summary>
    /// <param name="isOwnProcess">True for cairn tables, false for cairn server.</param>
    public static IEnumerable<Setting> Of(bool isOwnProcess) =>
        All.Where(setting => isOwnProcess ? setting != Enable : !setting.IsForTablesCommand);

    /// <summary>Reads and validates the settings of tables.</summary>
    /// <param name="flag">Returns the value of a setting's flag, or null if the flag was not given.</param>
    /// <param name="variables">The environment.</param>
    /// <param name="isOwnProcess">True for cairn tables, false for cairn server.</param>
    /// <param name="problems">The reasons not to start. If there are any, the model must not be used to serve tables.</param>
    public static ServiceModel Read(
        Func<Setting, string?> flag, IReadOnlyDictionary<string, string> variables, bool isOwnProcess, out IReadOnlyList<string> problems)
    {
        SettingValues values = new(flag, name => variables.GetValueOrDefault(name)) { ReadsUnprefixedAliases = isOwnProcess };
        values.LoadYaml(File);
        values.Resolve(Of(isOwnProcess));
        problems = values.Problems;
        return new TableServiceValidator(values, new MinIODBConfiguration(values, variables), isOwnProcess).Build();
    }

    /// <summary>Reads the settings for cairn tables key, which has to infer whether the node runs cairn tables or cairn server.</summary>
    /// <remarks>It assumes cairn tables if the secret key of a store is set, and neither a root password nor a credentials file.</remarks>
    public static ServiceModel ReadForKey(
        Func<Setting, string?> flag, IReadOnlyDictionary<string, string> variables, out IReadOnlyList<string> problems)
    {
        bool isOwnProcess = flag(ServerSettings.CredentialsFile) is null
            && !variables.Keys.Any(name => name.StartsWith(ServerSettings.RootPassword.EnvironmentName, StringComparison.Ordinal))
            && Read(flag, variables, isOwnProcess: true, out _).Store is { SecretKey.Length: > 0 };
        return Read(flag, variables, isOwnProcess, out problems);
    }
}
