using System.Text.Json;
using System.Text.Json.Serialization;
using Cairn.Objects.Documents;

namespace Cairn.Delivery.Replication;

/// <summary>How the copying to a target stands, beside the position of its follower.</summary>
/// <remarks>Invariant: it is saved before the log is confirmed, so a key that was set aside is in one of the two.</remarks>
public sealed record ReplicationCheckpoint
{
    public static readonly ReplicationCheckpoint None = new();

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

    public string? Error { get; init; }

    public long SentVersions { get; init; }

    public long SentBytes { get; init; }

    public long SentDeletes { get; init; }

    [JsonIgnore]
    public bool IsListing => ListedKey is not null || ListedTargetKey is not null;

    public static string NameOf(string target) => "replication/state/" + target;

    public static ReplicationCheckpoint Of(Document? document) =>
        document?.Decode(static content => JsonSerializer.Deserialize(content.Span, ReplicationJson.Default.ReplicationCheckpoint)!)
        ?? None;

    public byte[] Encode() => JsonSerializer.SerializeToUtf8Bytes(this, ReplicationJson.Default.ReplicationCheckpoint);
}
