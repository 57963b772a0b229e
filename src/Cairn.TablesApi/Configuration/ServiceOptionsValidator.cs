using System.Globalization;
using Cairn.Client.S3;
using Cairn.Http.Hosting;
using Cairn.Http.Tables;
using Cairn.Http.Targets;
using Cairn.Sql.Workers;
using Cairn.Tables;
using Microsoft.Extensions.Logging;

namespace Cairn.TablesApi.Configuration;

/// <summary>Checks the options of tables and freezes them into a model. It adds all problems to those of the options.</summary>
internal sealed class ServiceOptionsValidator(ServiceOptions options)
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
        bool? asksForKeys = ReadSwitch(ServiceSettings.Authentication);

        // Beside a store, a file without keys is not enough to open the tables: the operator has to say so.
        bool mayBeOpen = options.IsOwnProcess ? asksForKeys != true : asksForKeys == false;
        bool isOpen = options.IsOfMinIODB && keys.Count == 0 && !options.MentionsKeys && mayBeOpen;
        if (asksForKeys == false && !isOpen)
        {
            options.Ignored.Add($"{options.OriginOf(ServiceSettings.Authentication)} has no effect: tables require an API key");
        }

        bool? isTls = ReadSwitch(ServiceSettings.Tls);
        return new ServiceModel
        {
            IsEnabled = ReadSwitch(ServiceSettings.Enable),
            Rest = ReadAddress(ServiceSettings.Rest),
            Grpc = ReadAddress(ServiceSettings.Grpc),
            Metrics = ReadAddress(ServiceSettings.Metrics),
            Store = ReadStore(),
            File = options[ServiceSettings.File] is { Length: > 0 } file ? Path.GetFullPath(file) : null,
            Bucket = ReadText(ServiceSettings.Bucket, BucketName.IsValid)!,
            Keys = keys,
            IsOpen = isOpen,
            TokenSecret = ReadText(ServiceSettings.TokenSecret, secret => secret.Length >= MinSecretLength),
            Certificate = isTls == false ? null : ReadCertificate(isNeeded: isTls == true && options.IsOwnProcess),
            NeedsTls = isTls == true,
            Tables = ReadTables(),
            Engine = ReadEngine(),
            LeaveTime = TimeSpan.FromSeconds(ReadNumber(ServiceSettings.Leave, Things, 0, 86_400) ?? 0),
            IsJsonLog = ReadText(ServiceSettings.LogFormat, format => format is "plain" or "json" or "text" or "console") == "json",
            LogLevel = ReadLogLevel(),
            Ignored = options.Ignored,
            Notes = options.Notes,
        };
    }

    private TableOptions ReadTables() => new()
    {
        NodeId = ReadText(ServiceSettings.NodeId, id => id.Length is > 0 and <= 128 && id.All(IsOfName)) ?? "",
        FoldRows = (int)(ReadNumber(ServiceSettings.FoldRows, Things, 1, 10_000_000) ?? 1),
        FoldInterval = ReadDuration(ServiceSettings.FoldInterval) ?? default,
        IsResultCacheEnabled = ReadSwitch(ServiceSettings.ResultCache) == true,
        IsResultCacheShared = ReadSwitch(ServiceSettings.SharedCache) == true,
        ResultCacheLife = ReadDuration(ServiceSettings.CacheLife) ?? default,
        BackupInterval = ReadSwitch(ServiceSettings.Backup) == true ? ReadDuration(ServiceSettings.BackupInterval) : null,
        BackupRetentionDays = (int)(ReadNumber(ServiceSettings.BackupDays, Things, 1, 3_650) ?? 1),
    };

    private static bool IsOfName(char letter) => char.IsAsciiLetterOrDigit(letter) || letter is '.' or '_' or '-';

    private SqlEngineOptions ReadEngine()
    {
        SqlEngineOptions standard = new();
        return standard with
        {
            Folder = options[ServiceSettings.Folder] is { Length: > 0 } folder ? Path.GetFullPath(folder) : standard.Folder,
            CacheBytes = (ReadNumber(ServiceSettings.FolderSize, Mebibytes, 16, 1 << 30) << 20) ?? standard.CacheBytes,
            MemoryBytes = (ReadNumber(ServiceSettings.Memory, Mebibytes, 64, 1 << 30) << 20) ?? standard.MemoryBytes,
            QueryTimeout = ReadNumber(ServiceSettings.Timeout, Seconds, 1, 86_400) is { } seconds
                ? TimeSpan.FromSeconds(seconds)
                : standard.QueryTimeout,
            Workers = (int?)ReadNumber(ServiceSettings.Workers, Things, 1, 256) ?? standard.Workers,
        };
    }

    private S3ClientOptions? ReadStore()
    {
        string scheme = ReadSwitch(ServiceSettings.StoreTls) == true ? "https" : "http";
        if (options[ServiceSettings.Endpoint] is not { } text)
        {
            if (options.IsOwnProcess)
            {
                Refuse(ServiceSettings.Endpoint, "is missing; only cairn server can store tables on its own drives");
            }

            return null;
        }

        bool hasScheme = text.Contains("://", StringComparison.Ordinal);
        if (!Uri.TryCreate(hasScheme ? text : $"{scheme}://{text}", UriKind.Absolute, out Uri? endpoint)
            || endpoint is not { Scheme: "http" or "https", PathAndQuery: "/", UserInfo: "" })
        {
            Refuse(ServiceSettings.Endpoint, "is not a valid address");
        }
        else if (scheme == "https" && endpoint.Scheme == "http")
        {
            Refuse(ServiceSettings.Endpoint, $"begins with http://, but {options.OriginOf(ServiceSettings.StoreTls)} requires TLS");
        }

        return new S3ClientOptions
        {
            Endpoint = endpoint!,
            AccessKey = Demand(ServiceSettings.AccessKey),
            SecretKey = Demand(ServiceSettings.SecretKey),
            Region = options[ServiceSettings.Region]!,
        };
    }

    private List<ApiKey> ReadKeys()
    {
        List<ApiKey> keys = [];
        foreach ((ServiceSetting setting, TableRight right) in new[]
        {
            (ServiceSettings.AdminKeys, TableRight.Manage), (ServiceSettings.WriteKeys, TableRight.Write),
            (ServiceSettings.ReadKeys, TableRight.Read),
        })
        {
            string text = options[setting] ?? "";
            string[] given = text.Split(
                text.Contains('\n') ? '\n' : ',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
            keys.AddRange(given.Select(key => new ApiKey(key, right)));
            if (!given.All(IsKey))
            {
                Refuse(setting, "contains an invalid key");
            }
        }

        foreach (Dictionary<string, string> pair in options.ReadPairs())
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
                options.Problems.Add($"{ServiceOptions.Pairs}: an item is not valid; accepted: key, secret (at least {MinKeyLength} "
                    + "visible ASCII characters), role (admin, writer or viewer) and display_name");
            }
        }

        if (keys.DistinctBy(key => key.Name).Count() < keys.Count)
        {
            options.Problems.Add("An API key for tables is listed twice; give each key one role");
        }

        return keys;
    }

    private static bool IsKey(string key) => key.Length >= MinKeyLength && key.All(letter => letter is > ' ' and <= '~');

    private CertificateFiles? ReadCertificate(bool isNeeded) =>
        isNeeded || (options[ServiceSettings.Certificate] ?? options[ServiceSettings.PrivateKey]) is not null
            ? new CertificateFiles(DemandFile(ServiceSettings.Certificate), DemandFile(ServiceSettings.PrivateKey))
            : null;

    private string DemandFile(ServiceSetting setting) =>
        Demand(setting).Length > 0 ? Path.GetFullPath(ReadText(setting, File.Exists)!) : "";

    private string Demand(ServiceSetting setting)
    {
        if (string.IsNullOrEmpty(options[setting]))
        {
            Refuse(setting, "is missing");
        }

        return options[setting] ?? "";
    }

    private ListenAddress? ReadAddress(ServiceSetting setting)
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
        return levels.GetValueOrDefault(ReadText(ServiceSettings.LogLevel, levels.ContainsKey)!);
    }

    private bool? ReadSwitch(ServiceSetting setting)
    {
        bool? value = options[setting]?.ToUpperInvariant() switch
        {
            "ON" or "TRUE" or "YES" or "1" => true,
            "API_KEY" or "JWT" when setting == ServiceSettings.Authentication => true,
            "OFF" or "FALSE" or "NO" or "0" or "DISABLED" => false,
            _ => null,
        };
        ReadText(setting, _ => value is not null);
        return value;
    }

    private TimeSpan? ReadDuration(ServiceSetting setting) =>
        ReadNumber(setting, Seconds, 1, Year) is { } seconds ? TimeSpan.FromSeconds(seconds) : null;

    private long? ReadNumber(ServiceSetting setting, Dictionary<string, long> units, long smallest, long largest)
    {
        string text = options[setting] ?? "";
        int digits = text.TakeWhile(char.IsAsciiDigit).Count();
        long? value = int.TryParse(text.AsSpan(0, digits), CultureInfo.InvariantCulture, out int number)
            && units.TryGetValue(text[digits..].Trim().ToUpperInvariant(), out long unit) ? number * unit : null;
        bool isValid = value >= smallest && value <= largest;
        if (!isValid && options[setting] is not null)
        {
            string range = units == Things ? "" : $" ({smallest} to {largest} {setting.ValueName})";
            Refuse(setting, $"'{text}' is out of range{range}");
        }

        return isValid ? value : null;
    }

    private string? ReadText(ServiceSetting setting, Func<string, bool> isValid)
    {
        if (options[setting] is { } text && !isValid(text))
        {
            Refuse(setting, setting.IsSecret ? "is not valid" : $"'{text}' is not valid");
        }

        return options[setting];
    }

    private void Refuse(ServiceSetting setting, string found) =>
        options.Problems.Add($"{options.OriginOf(setting)}: {found}; accepted: {setting.Accepted}");
}
