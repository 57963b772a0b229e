using System.Globalization;
using Cairn.Client.S3;
using Cairn.Http.Hosting;
using Cairn.Http.Tables;
using Cairn.Http.Targets;
using Cairn.Sql.Pool;
using Cairn.Tables;
using Cairn.TablesApi.Configuration;
using Microsoft.Extensions.Logging;

namespace Cairn.Server.Options;

/// <summary>Validates the settings of tables and builds their model.</summary>
/// <remarks>
/// Purpose: these settings accept MinIODB's syntax, such as "yes" for a switch and "15s" for a duration, which the other settings of
/// the server reject. A message names a setting as the user wrote it, because it may be a YAML key.
/// </remarks>
/// <param name="values">The resolved settings. Every problem is added to their problems.</param>
/// <param name="miniodb">The parts of a MinIODB configuration that are not values of single settings.</param>
/// <param name="isOwnProcess">True for cairn tables, false for cairn server.</param>
internal sealed class TableServiceValidator(SettingValues values, MinIODBConfiguration miniodb, bool isOwnProcess)
{
    private const int MinKeyLength = 8;
    private const int MinSecretLength = 32;
    private const long Year = 365 * 86_400;

    private static readonly Dictionary<string, long> Seconds = new() { [""] = 1, ["S"] = 1, ["M"] = 60, ["H"] = 3_600, ["D"] = 86_400 };
    private static readonly Dictionary<string, long> Mebibytes = new() { [""] = 1, ["MB"] = 1, ["MIB"] = 1, ["GB"] = 1024, ["GIB"] = 1024 };
    private static readonly Dictionary<string, long> Things = new() { [""] = 1 };

    public ServiceModel Build()
    {
        List<ApiKey> keys = ReadKeys();
        bool? asksForKeys = ReadSwitch(TableServiceSettings.Authentication);

        // With cairn server, a configuration without keys does not open the tables. The operator must turn authentication off.
        bool mayBeOpen = isOwnProcess ? asksForKeys != true : asksForKeys == false;
        bool isOpen = miniodb.IsUsed && keys.Count == 0 && !miniodb.MentionsKeys && mayBeOpen;
        if (asksForKeys == false && !isOpen)
        {
            miniodb.Ignored.Add($"{values.NameOf(TableServiceSettings.Authentication)} has no effect: tables require an API key");
        }

        bool? isTls = ReadSwitch(TableServiceSettings.Tls);
        return new ServiceModel
        {
            IsEnabled = ReadSwitch(TableServiceSettings.Enable),
            Rest = ReadAddress(TableServiceSettings.Rest),
            Grpc = ReadAddress(TableServiceSettings.Grpc),
            Metrics = ReadAddress(TableServiceSettings.Metrics),
            RestSetting = Describe(TableServiceSettings.Rest),
            GrpcSetting = Describe(TableServiceSettings.Grpc),
            MetricsSetting = Describe(TableServiceSettings.Metrics),
            Postgres = ReadAddress(TableServiceSettings.Postgres),
            PostgresSetting = TableServiceSettings.Postgres.Flag,
            PostgresConnections = (int)(ReadNumber(TableServiceSettings.PostgresConnections, Things, 1, 10_000) ?? 1),
            HasPostgresSemantics = ReadSwitch(TableServiceSettings.PostgresSemantics) == true,
            Store = ReadStore(),
            File = values[TableServiceSettings.File] is { Length: > 0 } file ? Path.GetFullPath(file) : null,
            Bucket = ReadText(TableServiceSettings.Bucket, BucketName.IsValid)!,
            Keys = keys,
            IsOpen = isOpen,
            TokenSecret = ReadText(TableServiceSettings.TokenSecret, secret => secret.Length >= MinSecretLength),
            Certificate = isTls == false ? null : ReadCertificate(isNeeded: isTls == true && isOwnProcess),
            NeedsTls = isTls == true,
            Tables = ReadTables(),
            Engine = ReadEngine(),
            LeaveTime = TimeSpan.FromSeconds(ReadNumber(TableServiceSettings.Leave, Things, 0, 86_400) ?? 0),
            IsJsonLog = ReadText(TableServiceSettings.LogFormat, format => format is "plain" or "json" or "text" or "console") == "json",
            LogLevel = ReadLogLevel(),
            Ignored = miniodb.Ignored,
            Notes = miniodb.Notes,
        };
    }

    private static string Describe(Setting setting) => $"{setting.Flag} ({setting.MinIODBName})";

    private TableOptions ReadTables() => new()
    {
        NodeId = ReadText(TableServiceSettings.NodeId, id => id.Length is > 0 and <= 128 && id.All(IsOfName)) ?? "",
        FlushRows = (int)(ReadNumber(TableServiceSettings.FlushRows, Things, 1, 10_000_000) ?? 1),
        FlushInterval = ReadDuration(TableServiceSettings.FlushInterval) ?? default,
        IsResultCacheEnabled = ReadSwitch(TableServiceSettings.ResultCache) == true,
        IsResultCacheShared = ReadSwitch(TableServiceSettings.SharedCache) == true,
        ResultCacheLife = ReadDuration(TableServiceSettings.CacheLife) ?? default,
        BackupInterval = ReadSwitch(TableServiceSettings.Backup) == true
            ? ReadDuration(TableServiceSettings.BackupInterval)
            : null,
        BackupRetentionDays = (int)(ReadNumber(TableServiceSettings.BackupDays, Things, 1, 3_650) ?? 1),
    };

    private static bool IsOfName(char letter) => char.IsAsciiLetterOrDigit(letter) || letter is '.' or '_' or '-';

    private SqlEngineOptions ReadEngine()
    {
        SqlEngineOptions standard = new();
        return standard with
        {
            Folder = values[TableServiceSettings.Folder] is { Length: > 0 } folder ? Path.GetFullPath(folder) : standard.Folder,
            DumpFolder = CrashDumps.FindFolder(),
            CacheBytes = (ReadNumber(TableServiceSettings.FolderSize, Mebibytes, 16, 1 << 30) << 20) ?? standard.CacheBytes,
            EphemeralLimitBytes = values[TableServiceSettings.Folder] is { Length: > 0 }
                ? null
                : ReadNumber(TableServiceSettings.EphemeralLimit, Mebibytes, 0, int.MaxValue) << 20,
            MemoryBytes = (ReadNumber(TableServiceSettings.Memory, Mebibytes, 64, 1 << 30) << 20) ?? standard.MemoryBytes,
            QueryTimeout = ReadNumber(TableServiceSettings.Timeout, Seconds, 1, 86_400) is { } seconds
                ? TimeSpan.FromSeconds(seconds)
                : standard.QueryTimeout,
            Workers = (int?)ReadNumber(TableServiceSettings.Workers, Things, 1, 256) ?? standard.Workers,
        };
    }

    private S3ClientOptions? ReadStore()
    {
        string scheme = ReadSwitch(TableServiceSettings.StoreTls) == true ? "https" : "http";
        if (values[TableServiceSettings.Endpoint] is not { } text)
        {
            if (isOwnProcess)
            {
                Refuse(TableServiceSettings.Endpoint, "is missing; only cairn server can store tables on its own drives");
            }

            return null;
        }

        bool hasScheme = text.Contains("://", StringComparison.Ordinal);
        if (!Uri.TryCreate(hasScheme ? text : $"{scheme}://{text}", UriKind.Absolute, out Uri? endpoint)
            || endpoint is not { Scheme: "http" or "https", PathAndQuery: "/", UserInfo: "" })
        {
            Refuse(TableServiceSettings.Endpoint, "is not a valid address");
        }
        else if (scheme == "https" && endpoint.Scheme == "http")
        {
            Refuse(TableServiceSettings.Endpoint, $"begins with http://, but {values.NameOf(TableServiceSettings.StoreTls)} requires TLS");
        }

        return new S3ClientOptions
        {
            Endpoint = endpoint!,
            AccessKey = Demand(TableServiceSettings.AccessKey),
            SecretKey = Demand(TableServiceSettings.SecretKey),
            Region = values[TableServiceSettings.Region]!,
        };
    }

    private List<ApiKey> ReadKeys()
    {
        List<ApiKey> keys = [];
        foreach ((Setting setting, TableRight right) in new[]
        {
            (TableServiceSettings.AdminKeys, TableRight.Manage), (TableServiceSettings.WriteKeys, TableRight.Write),
            (TableServiceSettings.ReadKeys, TableRight.Read),
        })
        {
            string text = values[setting] ?? "";
            string[] given = text.Split(
                text.Contains('\n') ? '\n' : ',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
            keys.AddRange(given.Select(key => new ApiKey(key, right)));
            if (!given.All(IsKey))
            {
                Refuse(setting, "contains an invalid key");
            }
        }

        foreach (Dictionary<string, string> pair in miniodb.ReadPairs())
        {
            TableRight? right = pair.GetValueOrDefault("role", "") switch
            {
                "" or "admin" or "root" => TableRight.Manage,
                "write" or "writer" => TableRight.Write,
                "read" or "reader" or "viewer" => TableRight.Read,
                _ => null,
            };
            (string name, string secret) = (pair.GetValueOrDefault("key", ""), pair.GetValueOrDefault("secret", ""));
            keys.Add(new ApiKey($"{name}:{secret}", right ?? TableRight.Read));
            if (right is null || name.Length == 0 || !IsKey(secret) || pair.Keys.Except(["key", "secret", "role", "display_name"]).Any())
            {
                values.Problems.Add($"{MinIODBConfiguration.Pairs}: an item is not valid; accepted: key, secret (at least {MinKeyLength} "
                    + "visible ASCII characters), role (admin, writer or viewer) and display_name");
            }
        }

        if (keys.DistinctBy(key => key.Name).Count() < keys.Count)
        {
            values.Problems.Add("An API key for tables is listed twice; give each key one role");
        }

        return keys;
    }

    private static bool IsKey(string key) => key.Length >= MinKeyLength && key.All(letter => letter is > ' ' and <= '~');

    private CertificateFiles? ReadCertificate(bool isNeeded) =>
        isNeeded || (values[TableServiceSettings.Certificate] ?? values[TableServiceSettings.PrivateKey]) is not null
            ? new CertificateFiles(DemandFile(TableServiceSettings.Certificate), DemandFile(TableServiceSettings.PrivateKey))
            : null;

    private string DemandFile(Setting setting) =>
        Demand(setting).Length > 0 ? Path.GetFullPath(ReadText(setting, File.Exists)!) : "";

    private string Demand(Setting setting)
    {
        if (string.IsNullOrEmpty(values[setting]))
        {
            Refuse(setting, "is missing");
        }

        return values[setting] ?? "";
    }

    private ListenAddress? ReadAddress(Setting setting)
    {
        ListenAddress? address = null;
        ReadText(setting, text => text == "off" || ListenAddress.TryParse(text.Contains(':') ? text : ":" + text, out address));
        return address;
    }

    private LogLevel ReadLogLevel()
    {
        Dictionary<string, LogLevel> levels = new(StringComparer.OrdinalIgnoreCase)
        {
            ["trace"] = LogLevel.Trace, ["debug"] = LogLevel.Debug, ["info"] = LogLevel.Information, ["information"] = LogLevel.Information,
            ["warn"] = LogLevel.Warning, ["warning"] = LogLevel.Warning, ["error"] = LogLevel.Error,
        };
        return levels.GetValueOrDefault(ReadText(TableServiceSettings.LogLevel, levels.ContainsKey)!);
    }

    private bool? ReadSwitch(Setting setting)
    {
        bool? value = values[setting]?.ToUpperInvariant() switch
        {
            "ON" or "TRUE" or "YES" or "1" => true,
            "API_KEY" or "JWT" when setting == TableServiceSettings.Authentication => true,
            "OFF" or "FALSE" or "NO" or "0" or "DISABLED" => false,
            _ => null,
        };
        ReadText(setting, _ => value is not null);
        return value;
    }

    private TimeSpan? ReadDuration(Setting setting) =>
        ReadNumber(setting, Seconds, 1, Year) is { } seconds ? TimeSpan.FromSeconds(seconds) : null;

    private long? ReadNumber(Setting setting, Dictionary<string, long> units, long smallest, long largest)
    {
        string text = values[setting] ?? "";
        int digits = text.TakeWhile(char.IsAsciiDigit).Count();
        long? value = int.TryParse(text.AsSpan(0, digits), CultureInfo.InvariantCulture, out int number)
            && units.TryGetValue(text[digits..].Trim().ToUpperInvariant(), out long unit) ? number * unit : null;
        bool isValid = value >= smallest && value <= largest;
        if (!isValid && values[setting] is not null)
        {
            string range = units == Things ? "" : $" ({smallest} to {largest} {setting.ValueName})";
            Refuse(setting, $"'{text}' is out of range{range}");
        }

        return isValid ? value : null;
    }

    private string? ReadText(Setting setting, Func<string, bool> isValid)
    {
        if (values[setting] is { } text && !isValid(text))
        {
            Refuse(setting, setting.IsSecret ? "is not valid" : $"'{text}' is not valid");
        }

        return values[setting];
    }

    private void Refuse(Setting setting, string found) => values.Problems.Add(setting.FormatProblem(found, values.NameOf(setting)));
}
