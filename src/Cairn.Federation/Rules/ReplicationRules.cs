using System.Text.Json;
using Cairn.Objects.Buckets.Settings;

namespace Cairn.Federation.Rules;

/// <summary>How the federation, or one bucket, replicates. What a bucket leaves out is as the federation has it.</summary>
public sealed record ReplicationRules
{
    /// <summary>The setting of a bucket that holds its rules.</summary>
    public const string Setting = "sites";

    /// <summary>With less, a run of bytes would wait longer for its turn than its call may take.</summary>
    public const long LeastBytesPerSecond = 64 << 10;

    /// <summary>Characters of the JSON.</summary>
    public const int MostLength = 64 << 10;

    public static ReplicationRules None { get; } = new();

    public ReplicationMode? Mode { get; init; }

    public ConflictStrategy? Strategy { get; init; }

    /// <summary>For the custom strategy.</summary>
    public string? Order { get; init; }

    public ReplicationFilter? Filter { get; init; }

    /// <summary>Names of sites or regions that get the objects; null: all.</summary>
    public IReadOnlyList<string>? Destinations { get; init; }

    /// <summary>What a node sends at most, to all sites together. 0 or null: no limit.</summary>
    public long? BytesPerSecond { get; init; }

    /// <summary>Times of the day with another limit than BytesPerSecond; the first that fits counts.</summary>
    public IReadOnlyList<BandwidthWindow>? Windows { get; init; }

    /// <summary>Of the federation alone: what a node sends at most to each site, by the name of that site or of its region.</summary>
    public IReadOnlyDictionary<string, long>? DestinationLimits { get; init; }

    /// <summary>Of the federation alone; null: between regions.</summary>
    public bool? Compression { get; init; }

    /// <exception cref="FormatException">The message says what is wrong.</exception>
    public static ReplicationRules Parse(string json, bool isOfBucket)
    {
        ArgumentNullException.ThrowIfNull(json);
        try
        {
            ReplicationRules? rules = json.Length > MostLength
                ? null
                : JsonSerializer.Deserialize(json, RulesJson.Default.ReplicationRules);
            return rules is null ? throw new FormatException($"The rules must be a JSON object of at most {MostLength} characters.")
                : rules.FindProblem(isOfBucket) is { } problem ? throw new FormatException(problem)
                : rules;
        }
        catch (JsonException problem)
        {
            throw new FormatException(
                $"The rules cannot be read at {problem.Path} (line {problem.LineNumber + 1}): the field is unknown or has an "
                + "invalid value. Modes are async, quorum and sync. Strategies are last-write-wins, first-write-wins, "
                + "vector-clock-merge, site-priority and custom.",
                problem);
        }
    }

    public static ReplicationRules Of(BucketSettings settings)
    {
        ArgumentNullException.ThrowIfNull(settings);
        return settings.Read(static texts => Read(texts.Find(Setting)));
    }

    public string ToJson() => JsonSerializer.Serialize(this, RulesJson.Default.ReplicationRules);

    /// <exception cref="JsonException">A newer release wrote them.</exception>
    internal static ReplicationRules Read(string? stored) =>
        stored is null ? None : JsonSerializer.Deserialize(stored, RulesJson.Default.ReplicationRules) ?? None;

    /// <summary>These rules of a bucket, completed by those of the federation. Limits are not: each counts by itself.</summary>
    internal ReplicationRules Within(ReplicationRules all) => ReferenceEquals(all, None) ? this : this with
    {
        Mode = Mode ?? all.Mode,
        Strategy = Strategy ?? all.Strategy,
        Order = Strategy is null ? all.Order : Order,
        Filter = Filter ?? all.Filter,
        Destinations = Destinations ?? all.Destinations,
    };

    internal bool Reaches(SiteMember site) => Destinations?.Any(name => name == site.Name || name == site.Region) != false;

    /// <returns>Bytes a second; 0: no limit.</returns>
    internal long LimitAt(DateTimeOffset now) =>
        Windows?.FirstOrDefault(window => TimeOnly.FromDateTime(now.UtcDateTime).IsBetween(window.From, window.To))?.BytesPerSecond
        ?? BytesPerSecond ?? 0;

    private string? FindProblem(bool isOfBucket) =>
        Filter?.HasGaps == true || Windows?.Any(window => window is null) == true || Destinations?.Any(name => name is null) == true
            ? "A list in the rules contains null. Remove the null entry."
        : !Enum.IsDefined(Mode ?? default) || !Enum.IsDefined(Strategy ?? default) ? "Specify the mode and the strategy by name."
        : Strategy == ConflictStrategy.Custom != Order is not null
            ? "The custom strategy requires an order. Other strategies do not accept an order."
        : Order is not null && ConflictOrder.TryParse(Order, _ => 0) is null
            ? "The order must be a list of time, size, priority, tag:NAME or x-amz-meta-NAME, each with asc or desc, "
                + "such as \"x-amz-meta-revision desc, size desc\"."
        : (Windows ?? []).Select(window => window.BytesPerSecond).Concat(DestinationLimits?.Values ?? []).Append(BytesPerSecond ?? 0)
            .Any(limit => limit is not 0 and < LeastBytesPerSecond)
                ? $"A bandwidth limit must be 0 (unlimited) or at least {LeastBytesPerSecond} bytes per second."
        : isOfBucket && (DestinationLimits is not null || Compression is not null)
            ? "destinationLimits and compression can be set only for the whole federation, not for a bucket."
        : null;
}
