using System.Globalization;
using Cairn.Admin.Sites;
using Cairn.Cluster.Transport;
using Cairn.Federation;
using Cairn.Hosting;
using Cairn.Http.Hosting;
using Cairn.Primitives.Settings;

namespace Cairn.Server.Options;

/// <summary>The settings that make a store one site of several.</summary>
internal static class SiteSettings
{
    public const int DefaultPort = 9001;

    private const string Names = "1 to 64 letters, digits, dots, dashes and underscores";
    private const string Addresses = "one or more host:port, separated by commas";
    private const int LeastSecret = 16;

    private static readonly Setting Enable = new(
        "FEDERATION",
        "on|off",
        "Makes this store a site in a federation: it accepts writes and exchanges them with the other sites.",
        "on, off, true, false")
    {
        Default = "off", Aliases = ["RS3GW_CLUSTER_ENABLED"], IsProtection = true,
    };

    private static readonly Setting Name = new(
        "SITE", "name", "The name of this site. By default a name is generated once and saved.", Names)
    {
        Aliases = ["RS3GW_CLUSTER_NODE_ID"],
    };

    private static readonly Setting Address = new(
        "SITE_ADDRESS",
        "host:port",
        "The address at which other sites reach this one. For a cluster, list several nodes, and use the same list on every node. "
            + "The default is 127.0.0.1 with the site port.",
        Addresses)
    {
        Aliases = ["RS3GW_CLUSTER_ADVERTISE_ADDR"],
    };

    private static readonly Setting Port = new(
        "SITE_PORT",
        "port",
        "The port on which this node listens for other sites. The default is the port in --site-address, or 9001. If sites use 9001, the "
            + "console moves to 9003.",
        "1 to 65535")
    {
        Aliases = ["RS3GW_CLUSTER_PORT"],
    };

    private static readonly Setting Seeds =
        new("SITE_SEEDS", "host:port", "The sites to contact first. This site discovers all other sites through them.", Addresses)
    {
        Aliases = ["RS3GW_CLUSTER_SEED_NODES"],
    };

    private static readonly Setting Region =
        new("SITE_REGION", "name", "The region of this site. Writes wait only for sites in the same region.", Names);

    private static readonly Setting Priority = new(
        "SITE_PRIORITY",
        "number",
        "The priority of this site. Under the site-priority conflict strategy, the site with the lowest number wins.",
        "0 to 65535")
    {
        Default = "100",
    };

    private static readonly Setting Secret = new(
        "SITE_SECRET",
        "secret",
        "The secret shared by all sites. Without a secret or certificates, all sites need the same root credential.",
        $"at least {LeastSecret} random characters, the same on all sites")
    {
        IsSecret = true,
    };

    private static readonly Setting Certificates = new(
        "SITE_CERTS_DIR",
        "directory",
        "The directory with ca.crt, node.crt and node.key for mutual TLS between sites, used instead of a secret.",
        "a directory");

    private static readonly Setting Mode = new(
        "REPLICATION_MODE",
        "mode",
        "Where a write must be stored before it is acknowledged: on this site (async), on a majority of the "
            + "region's sites (quorum), or on all of the region's sites (sync). A replication rule can override this setting.",
        "async, quorum, sync")
    {
        Default = "async", Aliases = ["RS3GW_REPLICATION_MODE"], IsProtection = true,
    };

    private static readonly Setting Factor = new(
        "REPLICATION_FACTOR",
        "number",
        "The number of sites to assume when computing a quorum. Until this many are known, seeds that have never responded count as "
            + "sites. This setting does not limit the number of copies; every site stores all data.",
        "1 to 64")
    {
        Default = "2", Aliases = ["RS3GW_REPLICATION_FACTOR"],
    };

    private static readonly Setting Heartbeat = new(
        "SITE_HEARTBEAT_SECONDS",
        "seconds",
        "How often this site sends a heartbeat to each other site.",
        "1 to 10; above 5, also raise --site-failed-after-seconds")
    {
        Default = "1",
    };

    private static readonly Setting FailedAfter = new(
        "SITE_FAILED_AFTER_SECONDS",
        "seconds",
        "How long another site may be unresponsive before it is shown as failed.",
        "5 to 300, and at least three heartbeats")
    {
        Default = "15",
    };

    public static IReadOnlyList<Setting> All { get; } =
        [Enable, Name, Address, Port, Seeds, Region, Priority, Secret, Certificates, Mode, Factor, Heartbeat, FailedAfter];

    /// <returns>Null: the store is no site.</returns>
    public static SiteModel? Read(ServerOptions options, ListenAddress api, Action<Setting, string, string?> refuse)
    {
        string enable = options[Enable]!.ToUpperInvariant();
        if (enable is not ("ON" or "TRUE"))
        {
            Demand(Enable, enable is "OFF" or "FALSE");
            return null;
        }

        NodeAddress[] own = ReadAddresses(Address);
        int port = options[Port] is not null ? ReadNumber(Port, 1, ushort.MaxValue) : own is [var only] ? only.Port : DefaultPort;
        Demand(Secret, options[Secret] is not { } secret || secret.Trim().Length >= LeastSecret);
        Demand(Mode, Enum.TryParse(options[Mode], ignoreCase: true, out ReplicationMode mode) && options[Mode]!.All(char.IsAsciiLetter));
        int beat = ReadNumber(Heartbeat, 1, 10);
        SiteOptions site = new()
        {
            Name = ReadName(Name),
            Addresses = own.Length > 0 ? own : [new NodeAddress("127.0.0.1", port)],
            Seeds = ReadAddresses(Seeds),
            Region = ReadName(Region) ?? "",
            Priority = ReadNumber(Priority, 0, ushort.MaxValue),
            Mode = mode,
            Factor = ReadNumber(Factor, 1, 64),
            Heartbeat = TimeSpan.FromSeconds(beat),
            FailureAfter = TimeSpan.FromSeconds(ReadNumber(FailedAfter, Math.Clamp(3 * beat, 5, 30), 300)),
            Version = ProgramVersion.Text,
        };
        return new SiteModel(site, new ListenAddress(site.Addresses.All(address => address.Host == $"{api.Host}") ? api.Host : null, port))
        {
            Secret = options[Secret],
            Certificates = options[Certificates],
            IsStatusOpen = options.Reports.Exists(report => report.Source == Enable.Aliases[0]),
        };

        void Demand(Setting setting, bool holds)
        {
            if (!holds)
            {
                refuse(setting, setting.IsSecret ? "it is too short" : $"'{options[setting]}' is not valid", setting.Accepted);
            }
        }

        int ReadNumber(Setting setting, int least, int most)
        {
            Demand(
                setting, int.TryParse(options[setting], CultureInfo.InvariantCulture, out int number) && number >= least && number <= most);
            return number;
        }

        string? ReadName(Setting setting)
        {
            Demand(setting, options[setting] is not { } name || (name.Length is > 0 and <= 64 && name.All(IsOfName)));
            return options[setting];
        }

        NodeAddress[] ReadAddresses(Setting setting)
        {
            NodeAddress?[] read = [.. (options[setting] ?? "").Split(',', StringSplitOptions.RemoveEmptyEntries).Select(ParseAddress)];
            Demand(setting, !read.Contains(null));
            return [.. read.OfType<NodeAddress>().Distinct()];
        }
    }

    /// <summary>What a person has to know at the start, in sentences.</summary>
    public static IEnumerable<string> Warn(SiteModel site, bool isRootGiven) =>
    [
        .. site is { Secret: null, Certificates: null } && !isRootGiven
            ? [$"No other site will trust this one: its root credential was generated. Give all sites the same {Secret.EnvironmentName}"]
            : (string[])[],
        .. site.IsStatusOpen
            ? [$"Anyone can read /api/cluster/status, nodes and replication. Set {Enable.EnvironmentName}=on to require signed requests"]
            : (string[])[],
    ];

    /// <summary>Names the given settings of sites, and the variables of rs3gw, that do not have the expected effect.</summary>
    public static IEnumerable<string> FindIneffective(
        ServerOptions options, IReadOnlyDictionary<string, string> variables, bool isSite)
    {
        foreach (Setting setting in All.Where(setting => setting != Enable))
        {
            string? source = options.Reports.Find(report => report.Name == setting.EnvironmentName)?.Source;
            if (source is not null && !isSite)
            {
                yield return $"{source} has no effect, because this store is not a site. Set {Enable.EnvironmentName}=on";
            }
            else if (source == Factor.Aliases[0])
            {
                yield return $"{source} has no effect on the number of copies: every site stores all data. It only sets "
                    + "how many sites a quorum assumes until the seeds have responded";
            }
        }

        HashSet<string> known = [.. All.SelectMany(setting => setting.EnvironmentNames.Concat(setting.FileNames))];
        foreach ((string name, string value) in variables.OrderBy(variable => variable.Key, StringComparer.Ordinal))
        {
            bool isOfGateway = name.StartsWith("RS3GW_", StringComparison.Ordinal);
            if (isOfGateway && !known.Contains(name) && !UnknownVariables.IsOfKubernetes(name, value))
            {
                yield return $"{name} is not known and has no effect";
            }
        }
    }

    private static bool IsOfName(char character) => char.IsAsciiLetterOrDigit(character) || character is '.' or '-' or '_';

    private static NodeAddress? ParseAddress(string text) =>
        Uri.TryCreate("site://" + text.Trim(), UriKind.Absolute, out Uri? url) && url is { Port: > 0, PathAndQuery: "/", UserInfo: "" }
            && url.Host is not ("" or "0.0.0.0" or "[::]")
            ? new NodeAddress(url.DnsSafeHost, url.Port)
            : null;
}
