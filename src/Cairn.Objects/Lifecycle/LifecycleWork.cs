using System.Text.Json;
using Cairn.Objects.Buckets;
using Cairn.Objects.Buckets.Settings;
using Cairn.Objects.Engine;
using Cairn.Objects.Multipart;
using Cairn.Objects.Passes;

namespace Cairn.Objects.Lifecycle;

/// <summary>The lifecycle of objects on this node, put together.</summary>
internal sealed class LifecycleWork
{
    /// <summary>Whoever asks is to see that it goes on; and an answer, which may name all of them, is held in memory.</summary>
    private const int ForecastSize = 5_000;

    private readonly StoreEngine _engine;
    private readonly LifecycleParts _parts;
    private readonly BucketCatalog _catalog;
    private readonly BucketSettingsCatalog _settings;
    private readonly VersionPass _pass;
    private readonly VersionExpiry _expiry;

    public LifecycleWork(
        StoreEngine engine,
        LifecycleParts parts,
        BucketCatalog catalog,
        BucketSettingsCatalog settings,
        VersionExpiry expiry,
        UploadAbort uploads,
        Func<IPassVisitor, VersionPass> addPass)
    {
        _engine = engine;
        _parts = parts;
        _catalog = catalog;
        _settings = settings;
        _expiry = expiry;
        RulesCatalog rules = new(parts, settings, engine.Environment.Time);
        ClockGuard clock = new(engine.Environment.Time);
        _pass = addPass(new LifecycleVisitor(parts.Day, rules, expiry, uploads, clock, engine.Environment.Time));
        if (parts.IsScheduled)
        {
            _ = new LifecycleCalendar(engine, parts.Day, _pass, catalog, rules, clock);
        }
    }

    /// <summary>Returns the bytes that the last pass has kept for replication. No pass runs once all rules are gone.</summary>
    public Dictionary<string, long> GetWaitingBytes(bool forSites) =>
        (forSites ? _expiry.Sites.Waiting : _expiry.Waiting).Read(_engine.Environment.Time.GetUtcNow() - (2 * _parts.Day.Length));

    /// <returns>The number of versions and uploads that were examined.</returns>
    public async ValueTask<long> ApplyAsync(DateTimeOffset midnight, CancellationToken cancellationToken) =>
        (await _pass.RunAloneAsync(LifecycleVisitor.RunOf(midnight), cancellationToken)).Seen;

    /// <param name="bucket">The bucket.</param>
    /// <param name="from">What the last part said; empty for the first one.</param>
    /// <param name="draft">Rules to judge by instead of the bucket's own.</param>
    /// <param name="cancellationToken">Nothing is changed in any case.</param>
    /// <exception cref="FormatException">No part has said that.</exception>
    /// <exception cref="IOException">Too few drives answer.</exception>
    public async ValueTask<ObjectResult<LifecycleForecast>> ForecastAsync(
        BucketRef bucket, string from, LifecycleRules? draft, CancellationToken cancellationToken)
    {
        PassPosition? position = from.Length == 0 ? new PassPosition { Bucket = bucket.Name } : Read(from);
        if (position?.Bucket != bucket.Name)
        {
            throw new FormatException("The position does not belong to this bucket.");
        }

        ObjectResult<BucketDescription> found = await _catalog.FindAsync(bucket, cancellationToken);
        if (!found.IsOk)
        {
            return found.Error;
        }

        ObjectResult<BucketSettings> settings = await _settings.FindAsync(found.Value, cancellationToken);
        if (!settings.IsOk)
        {
            return settings.Error;
        }

        DateTimeOffset midnight = _parts.Day.BeginOf(_engine.Environment.Time.GetUtcNow()) + _parts.Day.Length;
        if ((draft ?? _parts.Read(settings.Value)) is not { AreOff: false } rules)
        {
            return new LifecycleForecast(midnight, [], 0, null);
        }

        LifecycleTrial trial = new(rules, midnight, _parts.Day);
        PassShare seen = await _pass.ShowAsync(found.Value, trial, position, ForecastSize, cancellationToken);
        bool isEnd = seen.IsDone || seen.Position.Bucket != bucket;
        return new LifecycleForecast(midnight, trial.Losses, seen.Counts.Seen, isEnd ? null : Write(seen.Position));
    }

    private static string Write(PassPosition position) =>
        Convert.ToBase64String(JsonSerializer.SerializeToUtf8Bytes(position, PassJson.Default.PassPosition));

    private static PassPosition? Read(string text)
    {
        try
        {
            return JsonSerializer.Deserialize(Convert.FromBase64String(text), PassJson.Default.PassPosition);
        }
        catch (JsonException problem)
        {
            throw new FormatException(problem.Message);
        }
    }
}
