using System.Security.Cryptography;
using System.Text;

namespace Cairn.Cluster.Topology;

/// <summary>
/// The arguments that must be the same on every node: the endpoints, and the settings that define the store.
/// </summary>
/// <remarks>
/// Purpose: nodes compare fingerprints, which are cheap to send. If those differ, the nodes exchange the full arguments
/// and report the difference. The arguments must not contain secrets, but send them only over authenticated links
/// anyway.
/// </remarks>
public sealed class ClusterArguments
{
    private readonly SortedDictionary<string, string> _settings;

    /// <param name="topology">The endpoints.</param>
    /// <param name="settings">
    /// The settings that all nodes must agree on, with the names and values that users know.
    /// </param>
    public ClusterArguments(ClusterTopology topology, IEnumerable<KeyValuePair<string, string>> settings)
        : this([.. topology.Endpoints.Select(endpoint => endpoint.ToString())], settings)
    {
    }

    /// <param name="endpoints">The endpoints that another node sent.</param>
    /// <param name="settings">The settings that another node sent. If a name is repeated, the last value wins.</param>
    public ClusterArguments(IReadOnlyList<string> endpoints, IEnumerable<KeyValuePair<string, string>> settings)
    {
        ArgumentNullException.ThrowIfNull(settings);
        Endpoints = [.. endpoints.Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal)];
        _settings = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach ((string name, string value) in settings)
        {
            _settings[name] = value;
        }

        Fingerprint = ComputeFingerprint();
    }

    /// <summary>The endpoints in their canonical notation, sorted.</summary>
    public IReadOnlyList<string> Endpoints { get; }

    public IReadOnlyDictionary<string, string> Settings => _settings;

    /// <summary>
    /// A hash of the endpoints and settings, as 64 lowercase hexadecimal digits. Equal fingerprints mean equal
    /// arguments.
    /// </summary>
    public string Fingerprint { get; }

    /// <summary>Describes how another node's arguments differ from these.</summary>
    /// <param name="other">The arguments of another node.</param>
    /// <param name="name">The name of this node.</param>
    /// <param name="otherName">The name of the other node.</param>
    /// <returns>One sentence for each difference. The list is empty if there is none.</returns>
    public IReadOnlyList<string> FindDifferences(ClusterArguments other, string name, string otherName)
    {
        ArgumentNullException.ThrowIfNull(other);
        IEnumerable<string> names = _settings.Keys.Union(other._settings.Keys).Order(StringComparer.Ordinal);
        return
        [
            .. Endpoints.Except(other.Endpoints, StringComparer.Ordinal)
                .Select(endpoint => $"{endpoint} is given on {name} and not on {otherName}."),
            .. other.Endpoints.Except(Endpoints, StringComparer.Ordinal)
                .Select(endpoint => $"{endpoint} is given on {otherName} and not on {name}."),
            .. names
                .Where(key => _settings.GetValueOrDefault(key) != other._settings.GetValueOrDefault(key))
                .Select(key => $"{key} is {Show(key)} on {name} and {other.Show(key)} on {otherName}."),
        ];
    }

    /// <summary>
    /// Returns whether the endpoints of one node include all those of the other. If so, the difference is a proposal to
    /// change the layout, and not a conflict. Schemes are ignored, because TLS is turned on one node at a time.
    /// </summary>
    /// <param name="other">The arguments of another node.</param>
    /// <param name="isSetAside">Selects the endpoints to ignore in the comparison.</param>
    public bool AreNested(ClusterArguments other, Func<string, bool> isSetAside)
    {
        ArgumentNullException.ThrowIfNull(other);
        HashSet<string> own = [.. Endpoints.Where(endpoint => !isSetAside(endpoint)).Select(RemoveScheme)];
        HashSet<string> others = [.. other.Endpoints.Where(endpoint => !isSetAside(endpoint)).Select(RemoveScheme)];
        return own.IsSubsetOf(others) || others.IsSubsetOf(own);
    }

    /// <summary>
    /// Returns these settings with the endpoints of another node, to find out whether anything else differs.
    /// </summary>
    public ClusterArguments WithEndpointsOf(ClusterArguments other)
    {
        ArgumentNullException.ThrowIfNull(other);
        return new ClusterArguments(other.Endpoints, _settings);
    }

    /// <summary>Returns these arguments without the settings whose names begin with a prefix.</summary>
    public ClusterArguments WithoutSettings(string prefix) =>
        new(Endpoints, _settings.Where(setting => !setting.Key.StartsWith(prefix, StringComparison.Ordinal)));

    private static string RemoveScheme(string endpoint) => endpoint.Split("://", 2)[^1];

    private string Show(string key) => _settings.TryGetValue(key, out string? value) ? $"'{value}'" : "not set";

    private string ComputeFingerprint()
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        foreach (string endpoint in Endpoints)
        {
            Append("endpoint", endpoint);
        }

        foreach ((string key, string value) in _settings)
        {
            Append(key, value);
        }

        return Convert.ToHexStringLower(hash.GetHashAndReset());

        // Each string is prefixed with its length, so that two different lists cannot produce the same bytes.
        void Append(string key, string value) =>
            hash.AppendData(Encoding.UTF8.GetBytes($"{key.Length}:{key}={value.Length}:{value}\n"));
    }
}
