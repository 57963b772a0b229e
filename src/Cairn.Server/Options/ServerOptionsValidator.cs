using System.Globalization;
using Cairn.Admin.Sites;
using Cairn.Admin.Sts.OpenId;
using Cairn.Cluster.Membership;
using Cairn.Cluster.Topology;
using Cairn.Http.Hosting;
using Cairn.Objects.Engine;
using Cairn.Primitives.Ids;
using Cairn.Security.Keys;
using Cairn.Telemetry.Audit;
using Cairn.Telemetry.Otlp;
using Microsoft.Extensions.Logging;

namespace Cairn.Server.Options;

/// <summary>Checks options and freezes them into a model.</summary>
/// <remarks>
/// Failure: all problems are collected, each naming the setting, what was found and what is accepted: an operator
/// repairs a configuration once, not once per mistake.
/// </remarks>
internal sealed class ServerOptionsValidator
{
    private const int ConsolePort = 9001;
    private const int ConsolePortOfSite = 9003;

    private readonly ServerOptions _options;
    private readonly List<string> _problems = [];

    private ServerOptionsValidator(ServerOptions options) => _options = options;

    /// <summary>Validates.</summary>
    /// <param name="options">As read.</param>
    /// <param name="model">Null when there are problems.</param>
    /// <returns>The problems, as sentences; empty when the model is there.</returns>
    public static IReadOnlyList<string> Validate(ServerOptions options, out ServerModel? model)
    {
        var validator = new ServerOptionsValidator(options);
        validator._problems.AddRange(options.Unreadable);
        ServerModel candidate = validator.Build() with { MinioWarnings = options.Warnings };
        model = validator._problems.Count == 0 ? candidate : null;
        return validator._problems;
    }

    private ServerModel Build()
    {
        ListenAddress address = ReadAddress(ServerSettings.Address);
        ListenAddress? cluster = _options[ServerSettings.ClusterAddress] is null ? null : ReadAddress(ServerSettings.ClusterAddress);
        ClusterTopology? topology = ReadTopology(address.Port, cluster?.Port);
        string[] drives = [.. topology?.AsGiven.Select(endpoint => endpoint.Path) ?? []];
        (int? standard, int? reduced) = ReadParities(drives.Length);
        string credentials = ReadCredentialsFile(drives);
        SiteModel? site = SiteSettings.Read(_options, address, Refuse);
        return new ServerModel
        {
            Topology = topology!, // A model with problems is never given out.
            OwnNode = _options[ServerSettings.OwnNode],
            Zone = ReadZone(),
            ClusterAddress = cluster,
            ClusterSecret = _options[ServerSettings.ClusterSecret],
            HasPlainShards = ReadPlainShards(),
            ClusterCertificates = _options[ServerSettings.ClusterCertificates],
            Membership = ReadMembership(),
            Address = address,
            ServerUrl = ReadServerUrl(),
            Site = site,
            ConsoleAddress = ReadConsoleAddress(address, site?.Listen.Port == ConsolePort ? ConsolePortOfSite : ConsolePort),
            WebsiteAddress = _options[WebsiteSettings.Address] is null ? null : ReadAddress(WebsiteSettings.Address),
            MetricsAddress = _options[ServerSettings.MetricsAddress] is null ? null : ReadAddress(ServerSettings.MetricsAddress),
            AreMetricsOpen = ReadChoice(ServerSettings.MetricsAccess, "token", "jwt", "public") == "public",
            Otlp = ReadOtlp(),
            RootCredential = ReadRootCredential(),
            RootPasswordFile = _options.FileOf(ServerSettings.RootPassword),
            OldRootPassword = _options[ServerSettings.OldRootPassword],
            CredentialsFile = credentials,
            IsCredentialsFileGiven = _options[ServerSettings.CredentialsFile] is not null,
            HasSpareKey = IsOn(ServerSettings.SpareKey),
            Backup = new BackupSettings(_options, drives, Refuse).Read(),
            MasterKey = ReadMasterKey(),
            MasterKeyText = _options[ServerSettings.MasterKey],
            Conversion = ConversionSettings.Read(this),
            MasterKeyFile = ReadMasterKeyFile(drives, credentials),
            IsMasterKeyFileGiven = _options[ServerSettings.MasterKeyFile] is not null,
            StateDirectory = FindStateDirectory(),
            ForgottenStore = ReadForgottenStore(),
            ErasedDrives = ReadErasedDrives(),
            StoreName = _options[ServerSettings.StoreName],
            WalDirectory = ReadWalDirectory(drives),
            StandardParity = standard,
            ReducedParity = reduced,
            Certificate = ReadCertificate(),
            AuthoritiesDirectory = FindAuthorities(),
            S3 = S3Settings.Read(_options, this),
            Image = ImageSettings.Read(_options, this),
            Init = InitSettings.Read(_options, _problems),
            IsRootAllowed = IsOn(ServerSettings.RootAccess),
            HasStartSummary = IsOn(ServerSettings.StartSummary),
            AutoDrainAfter = TimeSpan.FromSeconds(ReadNumber(ServerSettings.AutoDrainSeconds, 0, ServerLimits.MaxScrubSeconds)),
            LeaveTime = ReadLeaveTime(topology),
            DrainTimeout = TimeSpan.FromSeconds(ReadNumber(ServerSettings.DrainSeconds, 0, ServerLimits.MaxDrainSeconds)),
            Memory = MemorySettings.Read(_options, _problems.Add),
            ScrubPeriod = TimeSpan.FromSeconds(1) * FindNumber(ServerSettings.ScrubSeconds, 0, ServerLimits.MaxScrubSeconds),
            ScrubBytesPerSecond = (long?)FindNumber(ServerSettings.ScrubRate, 1, ServerLimits.MaxScrubRate) << 20,
            BackgroundShare = ReadBackgroundShare(),
            WaitPercent = ReadNumber(ServerSettings.WaitPercent, 1, 100),
            Audit = ReadAudit(Path.GetDirectoryName(credentials)!, drives),
            OpenId = [.. _options.FindAll(ServerSettings.OpenId).Select(ReadProvider).OfType<OpenIdOptions>()],
            EventTargets = [.. WebhookSettings.Read(_options, _problems.Add), .. BrokerSettings.Read(_options, _problems.Add)],
            Ldap = LdapSettings.Read(_options, Refuse),
            IsJsonLog = ReadChoice(ServerSettings.LogFormat, "plain", "json") == "json",
            LogLevel = ReadLogLevel(),
        };
    }

    private AuditOptions? ReadAudit(string stateFolder, string[] drives) =>
        AuditSettings.Read(_options, stateFolder, path => drives.Any(drive => IsInside(path, drive)), _problems);

    private LogLevel ReadLogLevel() => Enum.Parse<LogLevel>(
        ReadChoice(ServerSettings.LogLevel, "information", "trace", "debug", "warning", "error"), ignoreCase: true);

    private ClusterTopology? ReadTopology(int apiPort, int? clusterPort)
    {
        var options = new TopologyOptions
        {
            WorkingDirectory = Environment.CurrentDirectory,
            DefaultPort = apiPort,
            MovedHosts = ReadMovedHosts(),
            // All nodes have the same arguments. Where it lies anyhow it fixes nothing: nodes of one host have their own.
            ClusterPort = clusterPort is 0 || clusterPort == apiPort + TopologyLimits.ClusterPortOffset ? null : clusterPort,
        };
        IReadOnlyList<string> problems = ClusterTopology.Parse(_options.DrivePatterns, options, out ClusterTopology? topology);
        _problems.AddRange(problems
            .Concat(_options.DrivePatterns.Where(IsLikeAnOption).Select(path => $"'{path}' looks like an option; write ./{path}"))
            .Select(problem => $"{ServerSettings.Drives.Key}: {problem}"));
        RefuseUnprotected(topology);
        return topology;
    }

    private static bool IsLikeAnOption(string path) => path.StartsWith('-');

    private string ReadZone()
    {
        string zone = _options[ServerSettings.Zone] ?? "";
        if (zone.Length > 0 && !ZoneName.IsValid(zone))
        {
            Refuse(ServerSettings.Zone, $"'{zone}' is not a valid zone", null);
        }

        return zone;
    }

    // A node alone has nobody to turn to.
    private MovedHosts ReadMovedHosts()
    {
        string text = _options[ServerSettings.MovedHosts] ?? "";
        if (MovedHosts.TryParse(text) is { } moved)
        {
            return moved;
        }

        Refuse(ServerSettings.MovedHosts, $"'{text}' is not a list of hosts that have moved", null);
        return MovedHosts.None;
    }

    private TimeSpan ReadLeaveTime(ClusterTopology? topology) => _options[ServerSettings.LeaveSeconds] is not null
        ? TimeSpan.FromSeconds(ReadNumber(ServerSettings.LeaveSeconds, 0, ServerLimits.MaxDrainSeconds))
        : topology is { IsDistributed: true } ? ServerLimits.ClusterLeaveTime : TimeSpan.Zero;

    private MembershipOptions ReadMembership()
    {
        MembershipOptions membership = new()
        {
            GossipPeriod = TimeSpan.FromSeconds(ReadNumber(ServerSettings.GossipSeconds, 1, ServerLimits.MaxGossipSeconds)),
            HeartbeatPeriod = TimeSpan.FromSeconds(
                ReadNumber(ServerSettings.HeartbeatSeconds, 1, ServerLimits.MaxHeartbeatSeconds)),
            FailedAfter = TimeSpan.FromSeconds(ReadNumber(ServerSettings.FailedAfterSeconds, 2, ServerLimits.MaxFailedSeconds)),
        };
        if (membership.HeartbeatPeriod < membership.GossipPeriod)
        {
            Refuse(ServerSettings.HeartbeatSeconds, "is shorter than the gossip interval", null);
        }

        if (membership.FailedAfter < membership.HeartbeatPeriod)
        {
            Refuse(ServerSettings.FailedAfterSeconds, "is shorter than the heartbeat interval", null);
        }

        return membership;
    }

    private void RefuseUnprotected(ClusterTopology? topology)
    {
        if (topology is not { IsDistributed: true })
        {
            return;
        }

        if (_options[ServerSettings.ClusterSecret] is null && _options[ServerSettings.ClusterCertificates] is null)
        {
            Refuse(
                ServerSettings.ClusterSecret,
                "is missing, and the nodes of a cluster must authenticate each other",
                $"{ServerSettings.ClusterSecret.Accepted}; or {ServerSettings.ClusterCertificates.Key}");
        }

        if (_options[ServerSettings.RootUser] is null)
        {
            Refuse(
                ServerSettings.RootUser,
                "all nodes need the same root credential, so it cannot be generated; if a single node becomes a cluster, "
                    + "use the credential from its credentials file",
                ServerSettings.RootUser.Accepted);
        }
    }

    private static bool IsInside(string path, string directory) =>
        path.StartsWith(Path.EndsInDirectorySeparator(directory) ? directory : directory + '/', StringComparison.Ordinal)
        && path != directory;

    private ListenAddress ReadAddress(Setting setting)
    {
        if (!ListenAddress.TryParse(_options[setting]!, out ListenAddress address))
        {
            string problem = address.Name is null
                ? "is not a valid address"
                : "has a name that does not resolve to an address of this machine";
            Refuse(setting, $"'{_options[setting]}' {problem}", setting.Accepted);
        }

        return address;
    }

    // Whoever has the S3 API on one address alone does not expect that the console opens the store on others.
    private ListenAddress? ReadConsoleAddress(ListenAddress api, int port) =>
        !IsOn(ServerSettings.ConsoleEnable) || _options[ServerSettings.ConsoleAddress] is "" or "off" ? null
        : _options[ServerSettings.ConsoleAddress] is null ? new ListenAddress(api.Host, port)
        : ReadAddress(ServerSettings.ConsoleAddress);

    private Uri? ReadServerUrl()
    {
        if (_options[ServerSettings.ServerUrl] is not { } text)
        {
            return null;
        }

        if (!Uri.TryCreate(text, UriKind.Absolute, out Uri? url) || url.Scheme is not ("http" or "https") || url.PathAndQuery != "/")
        {
            Refuse(ServerSettings.ServerUrl, $"'{text}' is not a valid address", ServerSettings.ServerUrl.Accepted);
        }

        return url;
    }

    private RootCredential? ReadRootCredential()
    {
        string? user = _options[ServerSettings.RootUser];
        string? password = _options[ServerSettings.RootPassword];
        if (user is null && password is null)
        {
            return null;
        }

        if (user is null || password is null)
        {
            Setting missing = user is null ? ServerSettings.RootUser : ServerSettings.RootPassword;
            Refuse(missing, "is missing; set the root user and the root password together", missing.Accepted);
            return null;
        }

        if (!RootCredential.IsValidUser(user))
        {
            Refuse(ServerSettings.RootUser, $"'{user}' is not a valid access key", ServerSettings.RootUser.Accepted);
        }

        if (!RootCredential.IsValidPassword(password))
        {
            Refuse(ServerSettings.RootPassword, "the secret key is not valid", ServerSettings.RootPassword.Accepted);
        }

        return new RootCredential(user, password);
    }

    private string ReadCredentialsFile(string[] drives)
    {
        if (_options[ServerSettings.CredentialsFile] is { } given)
        {
            return Path.GetFullPath(given);
        }

        const string name = ".cairn-credentials";
        string beside = Path.Combine(drives.Length == 0 ? "/" : Path.GetDirectoryName(drives[0]) ?? "/", name);
        // Clients go on to use the credential of a store that was started by hand before it became a service.
        return _options.ServiceFolder is { } folder && !File.Exists(beside) ? Path.Combine(folder, name) : beside;
    }

    private MasterKey? ReadMasterKey()
    {
        if (_options[ServerSettings.MasterKey] is not { } text)
        {
            return null;
        }

        if (_options[ServerSettings.MasterKeyFile] is not null)
        {
            Refuse(ServerSettings.MasterKey, "is set together with a master key file; move the key into the file", "one of the two");
            return null;
        }

        try
        {
            IReadOnlyList<MasterKey> keys = MasterKeyText.Parse(text);
            return keys.Count == 1 ? keys[0] : throw new InvalidDataException("it contains several keys; use a master key file");
        }
        catch (InvalidDataException problem)
        {
            string names = string.Join(" or ", ServerSettings.MasterKey.EnvironmentNames);
            Refuse(ServerSettings.MasterKey, $"{problem.Message} (it was read from {names})", null);
            return null;
        }
    }

    private string ReadMasterKeyFile(string[] drives, string credentials)
    {
        if (_options[ServerSettings.MasterKeyFile] is not { } given)
        {
            return Path.Combine(Path.GetDirectoryName(credentials)!, ".cairn-master-keys");
        }

        string path = Path.GetFullPath(given);
        if (drives.Any(drive => IsInside(path, drive)))
        {
            Refuse(ServerSettings.MasterKeyFile, $"{path} is on a data drive, so anyone who takes the drive also gets the key", null);
        }

        return path;
    }

    private DeploymentId? ReadForgottenStore()
    {
        if (_options[ServerSettings.ForgetStore] is not { } given)
        {
            return null;
        }

        if (!Guid.TryParseExact(given, "N", out Guid store))
        {
            Refuse(ServerSettings.ForgetStore, $"'{given}' is not a valid store ID", ServerSettings.ForgetStore.Accepted);
        }

        return new DeploymentId(store);
    }

    private List<DriveId> ReadErasedDrives()
    {
        List<DriveId> drives = [];
        foreach (string given in _options[ServerSettings.EraseDrives]?.Split(',') ?? [])
        {
            if (!Guid.TryParseExact(given, "N", out Guid drive))
            {
                Refuse(ServerSettings.EraseDrives, $"'{given}' is not a valid drive ID", ServerSettings.EraseDrives.Accepted);
            }

            drives.Add(new DriveId(drive));
        }

        return drives;
    }

    private string? ReadWalDirectory(string[] drives)
    {
        if (_options[ServerSettings.WalDirectory] is not { } given)
        {
            return null;
        }

        string path = Path.TrimEndingDirectorySeparator(Path.GetFullPath(given));
        if (drives.Any(drive => drive == path || IsInside(path, drive)))
        {
            Refuse(ServerSettings.WalDirectory, $"{path} is on a data drive", ServerSettings.WalDirectory.Accepted);
        }

        return path;
    }

    private int? ReadParity(Setting setting, int driveCount)
    {
        if (_options[setting] is not { } text)
        {
            return null;
        }

        if (!StorageClassParity.TryParse(text, out int parity))
        {
            Refuse(setting, $"'{text}' is not a valid parity", setting.Accepted);
        }
        else if (parity > driveCount / 2)
        {
            Refuse(setting, $"EC:{parity} is more than half of {driveCount} drives", setting.Accepted);
        }

        return parity;
    }

    private CertificateFiles? ReadCertificate()
    {
        if (_options[ServerSettings.CertificateDirectory] is not { } directory)
        {
            return null;
        }

        var files = new CertificateFiles(
            Path.GetFullPath(Path.Combine(directory, "public.crt")),
            Path.GetFullPath(Path.Combine(directory, "private.key")));
        string[] missing = [.. new[] { files.ChainPath, files.KeyPath }.Where(path => !File.Exists(path))];
        if (missing.Length == 2 && FindAuthorities() is not null)
        {
            return null;
        }

        Array.ForEach(missing, path => Refuse(ServerSettings.CertificateDirectory, $"{path} does not exist", null));
        return files;
    }

    // MinIO creates this folder by itself, so an empty one says nothing.
    private string? FindAuthorities() => _options[ServerSettings.CertificateDirectory] is { } directory
        && Path.GetFullPath(Path.Combine(directory, "CAs")) is var folder && Directory.Exists(folder)
        && Directory.EnumerateFiles(folder, "*", new EnumerationOptions()).Any() ? folder : null;

    private OpenIdOptions? ReadProvider(IGrouping<string, (Setting Setting, string Value)> provider) => new OpenIdSettings(provider.Key)
    {
        Values = provider.ToDictionary(pair => pair.Setting.Name["IDENTITY_OPENID_".Length..], pair => pair.Value),
    }.Read((name, found) =>
    {
        Setting setting = ServerSettings.OpenId.Single(setting => setting.Name.EndsWith(name, StringComparison.Ordinal));
        string key = provider.Key.Length == 0 ? setting.Key : setting.EnvironmentName + provider.Key;
        _problems.Add(setting.FormatProblem(found, key));
    });

    private (int? Standard, int? Reduced) ReadParities(int driveCount)
    {
        int? standard = ReadParity(ServerSettings.StandardClass, driveCount);
        int? reduced = ReadParity(ServerSettings.ReducedClass, driveCount);
        if (reduced > standard)
        {
            Refuse(
                ServerSettings.ReducedClass,
                $"EC:{reduced} is higher than STANDARD's EC:{standard}",
                "at most the parity of STANDARD");
        }

        return (standard, reduced);
    }

    private OtlpOptions? ReadOtlp() => _options[ServerSettings.OtlpEndpoint] is null
        ? null
        : new OtlpOptions(ReadReceiver(ServerSettings.OtlpEndpoint), ReadNumber(ServerSettings.OtlpTracePercent, 0, 100));

    private Uri ReadReceiver(Setting setting)
    {
        if (!AuditWebhookOptions.TryParseAddress(_options[setting]!, out Uri? uri))
        {
            Refuse(setting, "the address is not valid", null);
        }

        return uri!;
    }

    private string? FindStateDirectory() => _options[ServerSettings.CredentialsFile] is { } file
        ? Path.GetDirectoryName(Path.GetFullPath(file))
        : _options.ServiceFolder;

    private bool ReadPlainShards()
    {
        bool isOn = IsOn(ServerSettings.ClusterPlainShards);
        if (isOn && _options[ServerSettings.ClusterCertificates] is not null)
        {
            Refuse(
                ServerSettings.ClusterPlainShards,
                $"cannot be on with {ServerSettings.ClusterCertificates.Key}, because TLS encrypts all traffic",
                $"off, or on with {ServerSettings.ClusterSecret.Key} instead of certificates");
        }

        return isOn;
    }

    public bool IsOn(Setting setting) => ReadChoice(setting, "on", "off", "true", "false") is "on" or "true";

    public int ReadNumber(Setting setting, int smallest, int largest)
    {
        string text = _options[setting]!;
        if (int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out int number)
            && number >= smallest
            && number <= largest)
        {
            return number;
        }

        Refuse(setting, $"'{text}' is out of range", setting.Accepted);
        return smallest;
    }

    private int? FindNumber(Setting setting, int smallest, int largest) =>
        _options[setting] is null ? null : ReadNumber(setting, smallest, largest);

    private int ReadBackgroundShare() =>
        int.Parse(ReadChoice(ServerSettings.BackgroundShare, [.. ShareSetting.Choices]), CultureInfo.InvariantCulture);

    public string ReadChoice(Setting setting, params string[] choices)
    {
        string text = _options[setting]!;
        if (Array.Find(choices, choice => choice.Equals(text, StringComparison.OrdinalIgnoreCase)) is { } chosen)
        {
            return chosen;
        }

        Refuse(setting, $"'{text}' is not a valid choice", setting.Accepted);
        return choices[0];
    }

    public void Refuse(Setting setting, string found, string? accepted)
    {
        // The user has to find the line, which may have another product's name for the setting.
        string name = _options.NameOf(setting);
        string source = setting.Aliases.Contains(name) ? $" (set as {name})" : "";
        _problems.Add(setting.FormatProblem(found + source, accepted: accepted));
    }
}
