using Cairn.Backup;
using Cairn.Backup.Files;
using Cairn.Backup.Format;
using Cairn.Client.S3;

namespace Cairn.Server.Options;

/// <summary>Reads the settings for backing up and restoring the whole store.</summary>
internal sealed class BackupSettings(ServerOptions options, string[] drives, Action<Setting, string, string?> refuse)
{
    private const string Places = "a directory outside the drives, or a URL such as https://backup:9000/bucket/prefix without a password";
    private const string Durations = "a duration such as 30s, 5m, 12h or 30d";
    private const string Switch = "on, off, true, false";

    /// <summary>A request to the backup server is tried this often before the whole task fails.</summary>
    private const int MaxAttempts = 6;

    private static readonly Setting To = new(
        "BACKUP_TO",
        "location",
        "Backs up the whole store on a schedule to this directory or S3 URL. Set it on all nodes; off ends the schedule.",
        Places + "; or off")
    {
        IsProtection = true,
    };

    private static readonly Setting Key = new(
        "BACKUP_KEY",
        "key",
        "The key that encrypts the whole-store backup. Keep a copy elsewhere: nothing can be restored without it.",
        "32 bytes in base64; for a new backup, generate them with 'openssl rand -base64 32'")
    {
        IsSecret = true,
    };

    private static readonly Setting Every = new(
        "BACKUP_EVERY",
        "duration",
        "The interval between backup runs. Each run adds a restore point.",
        Durations)
    {
        Default = "1h",
        IsProtection = true,
    };

    private static readonly Setting Keep = new(
        "BACKUP_KEEP",
        "duration",
        "How long restore points are kept.",
        Durations)
    {
        Default = "30d",
        IsProtection = true,
    };

    private static readonly Setting VerifyEvery = new(
        "BACKUP_VERIFY_EVERY",
        "duration",
        "The interval at which the store reads and checks its whole backup.",
        Durations)
    {
        Default = "7d",
    };

    private static readonly Setting AccessKey = new(
        "BACKUP_ACCESS_KEY",
        "key",
        "The access key for the S3 server that holds the backup.",
        "an access key")
    {
        IsSecret = true,
    };

    private static readonly Setting SecretKey = new(
        "BACKUP_SECRET_KEY",
        "secret",
        "The secret key for the S3 server that holds the backup.",
        "a secret key")
    {
        IsSecret = true,
    };

    private static readonly Setting SessionToken = new(
        "BACKUP_SESSION_TOKEN",
        "token",
        "The session token for the S3 server that holds the backup, if its credentials are temporary.",
        "a session token")
    {
        IsSecret = true,
    };

    private static readonly Setting Region = new(
        "BACKUP_REGION",
        "name",
        "The region of the S3 server that holds the backup.",
        "a region")
    {
        Default = "us-east-1",
    };

    private static readonly Setting VirtualHost = new(
        "BACKUP_VIRTUAL_HOST",
        "on|off",
        "Addresses the backup's bucket as BUCKET.HOST, as some providers require.",
        Switch)
    {
        Default = "off",
    };

    private static readonly Setting RestoreFrom = new(
        "RESTORE_FROM",
        "location",
        "Restores a whole-store backup onto empty drives, and then serves it. Set it on all nodes, with CAIRN_BACKUP_KEY.",
        Places)
    {
        IsProtection = true,
    };

    private static readonly Setting RestoreAt = new(
        "RESTORE_AT",
        "time",
        "Restores the last backup run that had ended at this time. The default is the latest run.",
        "a time with a time zone, such as 2030-12-31T18:05Z")
    {
        IsProtection = true,
    };

    private static readonly Setting RestorePartial = new(
        "RESTORE_PARTIAL",
        "on|off",
        "Lets a restore finish even if some objects are damaged or missing in the backup. The log names them.",
        Switch)
    {
        Default = "off",
    };

    public static IReadOnlyList<Setting> All { get; } =
    [
        To, Key, Every, Keep, VerifyEvery, AccessKey, SecretKey, SessionToken, Region, VirtualHost, RestoreFrom, RestoreAt,
        RestorePartial,
    ];

    public BackupModel Read()
    {
        bool isOff = string.Equals(options[To], "off", StringComparison.OrdinalIgnoreCase);
        DateTimeOffset? time = BackupTime.TryParse(options[RestoreAt] ?? "");
        Demand(RestoreAt, options[RestoreAt] is null || time is not null);
        if (time is not null && options[RestoreFrom] is null)
        {
            refuse(RestoreFrom, $"it is required with {RestoreAt.Flag}", null);
        }

        return new BackupModel
        {
            Target = isOff ? null : ReadPlace(To),
            IsTurnedOff = isOff,
            Every = ReadDuration(Every),
            Keep = ReadDuration(Keep),
            VerifyEvery = ReadDuration(VerifyEvery),
            RestoreFrom = ReadPlace(RestoreFrom),
            RestoreAt = time,
            IsPartialRestoreAllowed = ReadSwitch(RestorePartial),
        };
    }

    private BackupPlace? ReadPlace(Setting setting)
    {
        if (options[setting] is not { } text)
        {
            return null;
        }

        if (BackupKey.TryParse(options[Key]) is not { } key)
        {
            string which = setting == RestoreFrom ? "the key that the backup was written with" : "the key";
            string missing = $"it is required with {setting.Flag}. Set CAIRN_BACKUP_KEY_FILE to a file with {which}";
            refuse(Key, options[Key] is null ? missing : "it is not a valid key", null);
            return null;
        }

        if (S3Files.TryParseUrl(text) is { } url)
        {
            return new BackupPlace(url.AbsoluteUri.TrimEnd('/'), key, ReadServer(url));
        }

        if (text.Length == 0 || text.Contains("://", StringComparison.Ordinal))
        {
            // The message omits the value, which may contain a password.
            refuse(setting, "it is neither a directory nor the URL of a bucket", null);
            return null;
        }

        string folder = Path.TrimEndingDirectorySeparator(Path.GetFullPath(text));
        Demand(setting, !drives.Any(drive => (folder + "/").StartsWith(drive.TrimEnd('/') + "/", StringComparison.Ordinal)));
        return new BackupPlace(folder, key, null);
    }

    private S3ClientOptions ReadServer(Uri url)
    {
        foreach (Setting missing in new[] { AccessKey, SecretKey }.Where(setting => options[setting] is null))
        {
            refuse(missing, $"it is required for the backup at {url.Authority}", null);
        }

        return new S3ClientOptions
        {
            Endpoint = url,
            AccessKey = options[AccessKey] ?? "",
            SecretKey = options[SecretKey] ?? "",
            SessionToken = options[SessionToken],
            Region = options[Region]!,
            IsPathStyle = !ReadSwitch(VirtualHost),
            MaxAttempts = MaxAttempts,
        };
    }

    private TimeSpan ReadDuration(Setting setting)
    {
        TimeSpan duration = BackupTime.TryParseDuration(options[setting]!) ?? TimeSpan.Zero;
        Demand(setting, duration > TimeSpan.Zero);
        return duration;
    }

    private bool ReadSwitch(Setting setting)
    {
        string value = options[setting]!.ToUpperInvariant();
        Demand(setting, value is "ON" or "TRUE" or "OFF" or "FALSE");
        return value is "ON" or "TRUE";
    }

    private void Demand(Setting setting, bool isValid)
    {
        if (!isValid)
        {
            refuse(setting, $"'{options[setting]}' is not valid", null);
        }
    }
}
