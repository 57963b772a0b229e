using System.Text.Json;
using System.Text.Json.Serialization;
using Cairn.Objects.Backups;
using Cairn.Objects.Changes;
using Cairn.Objects.Documents;
using Cairn.Objects.Versions;

namespace Cairn.Delivery.Replication;

/// <summary>How the copying to a target stands, beside the position of its follower.</summary>
/// <remarks>Invariant: it is saved before the log is confirmed, so a key that was set aside is in one of the two.</remarks>
public sealed record ReplicationCheckpoint
{
    public static readonly ReplicationCheckpoint None = new();

    private const int MaxHeld = 100;
    private const int MaxStops = 32;
    private const int MaxStopsWhileHolding = 256;

    /// <summary>A digest of the rules that all else here is about; empty: there are none.</summary>
    public string Rules { get; init; } = "";

    /// <summary>What was written before counts as existing, and is sent only by rules that say so.</summary>
    public DateTimeOffset RulesSince { get; init; }

    /// <summary>The follower's Since. When that moves, a part of the log is lost.</summary>
    public DateTimeOffset LogSince { get; init; }

    /// <summary>As many of the target's were begun.</summary>
    public int Resyncs { get; init; }

    /// <summary>The listing of the bucket goes on behind this key; null: none is under way.</summary>
    public string? ListedKey { get; init; }

    /// <summary>The same for the listing of the target, which finds what was removed here.</summary>
    public string? ListedTargetKey { get; init; }

    /// <summary>The listing sends what was written from then on, and existing objects where a rule says so.</summary>
    public DateTimeOffset ListedFrom { get; init; }

    /// <summary>All that was written before is at the target, or among the refused.</summary>
    public DateTimeOffset CompleteUntil { get; init; }

    /// <summary>Digests of the versions that arrived last, so that clients need not wait for CompleteUntil.</summary>
    public ulong[] Arrived { get; init; } = [];

    public KeyChange[] Refused { get; init; } = [];

    /// <summary>The present listing replaces newer copies.</summary>
    public bool Overwrites { get; init; }

    /// <summary>The periods of which the store knows no write. Release 0.4.0 omits this and the next six properties.</summary>
    public LostPeriod[] Lost { get => field ?? []; init; }

    /// <summary>The time of the latest change that was read from the log, or of the node's start.</summary>
    public DateTimeOffset KnownUntil { get; init; }

    /// <summary>The keys that are not sent because the target has newer copies.</summary>
    public string[] Held { get => field ?? []; init; }

    /// <summary>More keys are held than the list can name.</summary>
    public bool HasMoreHeld { get; init; }

    /// <summary>A key was held since the last overwrite. It may only have left the list because no rule covers it now.</summary>
    public bool HasHeld { get; init; }

    /// <summary>The search for newer copies goes on behind this key of the target; null: none is under way.</summary>
    public string? CheckedKey { get; init; }

    /// <summary>That search skips the objects that the target dates before this time.</summary>
    public DateTimeOffset CheckedFrom { get; init; }

    public string? Error { get; init; }

    public long SentVersions { get; init; }

    public long SentBytes { get; init; }

    public long SentDeletes { get; init; }

    [JsonIgnore]
    public bool IsListing => ListedKey is not null || ListedTargetKey is not null || CheckedKey is not null;

    [JsonIgnore]
    public bool IsHolding => Held.Length > 0 || HasMoreHeld;

    public static string NameOf(string target) => "replication/state/" + target;

    public static ReplicationCheckpoint Of(Document? document) =>
        document?.Decode(static content => JsonSerializer.Deserialize(content.Span, ReplicationJson.Default.ReplicationCheckpoint)!)
        ?? None;

    /// <summary>Adds the store's restores to a checkpoint that is new, or that release 0.4.0 has saved without them.</summary>
    public ReplicationCheckpoint WithRestores(LostPeriod[] restores) =>
        restores.Length == 0 ? this : (this with { Lost = restores, KnownUntil = restores.Max(period => period.To) }).WithSearch();

    /// <summary>Plans a search for newer copies, which names them again.</summary>
    public ReplicationCheckpoint WithSearch()
    {
        // The target accepts signatures, so its clock differs by at most 15 minutes.
        DateTimeOffset from = HasHeld ? default : Lost.Where(period => period.IsRestore).Min(period => period.From);
        return this with { Held = [], HasMoreHeld = false, CheckedKey = "", CheckedFrom = from == default ? from : from.AddMinutes(-15) };
    }

    /// <summary>Notes the time before a node's start. Only the target can show whether the drives were rolled back in it.</summary>
    public ReplicationCheckpoint AfterStart(DateTimeOffset started)
    {
        DateTimeOffset known = new[] { KnownUntil, CompleteUntil, RulesSince, LogSince }.Max();
        if (known == default || known >= started)
        {
            return this;
        }

        // Starts without a change between them share a period, so that a crash loop pushes no other one out.
        LostPeriod[] stops = Array.FindAll(Lost, period => !period.IsRestore);
        stops = stops is [.. var earlier, var last] && last.To == KnownUntil
            ? [.. earlier, last with { To = started }]
            : [.. stops, new(known, started, IsRestore: false)];
        int kept = IsHolding ? MaxStopsWhileHolding : MaxStops;
        return this with { KnownUntil = started, Lost = [.. Lost.Where(period => period.IsRestore), .. stops.TakeLast(kept)] };
    }

    /// <summary>Shortens those periods, because the store remembers what happened up to a change in its log.</summary>
    public ReplicationCheckpoint AfterReading(IReadOnlyList<ObjectChange> changes) => changes.Count == 0 ? this : this with
    {
        KnownUntil = changes.Select(change => change.Time).Append(KnownUntil).Max(),
        Lost =
        [
            .. Lost.Select(period => period.IsRestore ? period : period with
            {
                From = changes.Select(change => change.Time).Where(time => time <= period.To).Append(period.From).Max(),
            }),
        ],
    };

    public ReplicationCheckpoint WithHeld(string key, bool isHeld) =>
        isHeld == Held.Contains(key) ? this
        : !isHeld ? this with { Held = Array.FindAll(Held, other => other != key) }
        : Held.Length < MaxHeld ? this with { Held = [.. Held, key], HasHeld = true }
        : this with { HasMoreHeld = true };

    public byte[] Encode() => JsonSerializer.SerializeToUtf8Bytes(this, ReplicationJson.Default.ReplicationCheckpoint);

    /// <summary>Whether the listing must send a version, even if no rule sends existing objects.</summary>
    public bool IsDueInListing(ObjectDescription version)
    {
        DateTimeOffset written = version.WrittenByClient > version.Birth.Time ? version.WrittenByClient : version.Birth.Time;

        // A restore writes every version again. Its birth then shows when a client wrote it, unless it is an import.
        if (version.Origin is null && Array.Exists(Lost, period => period.IsRestore && written <= period.To))
        {
            return version.Birth.Time >= ListedFrom;
        }

        // A version that the rules cover anyway may be offered again, which also finds a change by release 0.4.0.
        return (written < RulesSince ? written : version.WrittenAtLatest) >= ListedFrom;
    }
}
