namespace Cairn.FunctionalTests.Features.Model;

/// <summary>What a client has seen of a bucket at one time.</summary>
/// <param name="Versions">Sorted by key, and the newest of each key first.</param>
internal sealed record BucketView(SeenVersion[] Versions)
{
    public const string Enabled = "Enabled";
    public const string Suspended = "Suspended";

    public static BucketView Empty { get; } = new([]);

    /// <summary>Enabled, Suspended, or empty.</summary>
    public string Versioning { get; init; } = "";

    public bool HasObjectLock { get; init; }

    public bool HasDefaultRetention { get; init; }

    /// <summary>The bucket has a quota, which the test always sets too low for any write.</summary>
    public bool IsFull { get; init; }

    public SeenVersion[] CurrentObjects => [.. FeatureRun.Keys.Select(FindCurrent).OfType<SeenVersion>()];

    public SeenVersion[] this[string key] => Array.FindAll(Versions, version => version.Key == key);

    /// <summary>Returns what a GET of the key returns, or null.</summary>
    public SeenVersion? FindCurrent(string key) => this[key] is [{ IsMarker: false } current, ..] ? current : null;

    public SeenVersion? Find(SeenVersion version) => Array.Find(Versions, other => other.Listed == version.Listed);

    public string DescribeSettings() => $"{(Versioning, HasObjectLock, HasDefaultRetention, IsFull)}";

    public override string ToString() => $"[{string.Join(", ", Versions.AsEnumerable())}] {Versioning}";
}
