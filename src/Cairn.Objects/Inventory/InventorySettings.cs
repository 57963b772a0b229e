using System.Text.Json;
using Cairn.Objects.Changes;
using Cairn.Objects.Documents;
using Cairn.Primitives.Ids;
using Cairn.Primitives.Inventory;

namespace Cairn.Objects.Inventory;

/// <summary>The document that switches on the journal and the inventory of one bucket. See <see cref="InventoryModel"/>.</summary>
internal sealed record InventorySettings(int Format, string Id, string Bucket, string? InventoryId, int? ExpiryDays)
{
    public const int CurrentFormat = 1;

    /// <summary>The tables have been stored once. If they are missing afterwards, records were lost.</summary>
    public bool IsStarted { get; init; }

    /// <summary>Why the feed is failing; null while it works.</summary>
    public string? Error { get; init; }

    public static string NameOf(BucketId bucket) => $"inventory/{bucket}";

    public static InventorySettings? Of(Document? document) => document?.Decode(static content =>
        JsonSerializer.Deserialize(content.Span, InventoryJson.Default.InventorySettings) is { Format: CurrentFormat } settings
            ? settings
            : throw new InvalidDataException("A newer release wrote the bucket's metadata configuration. Upgrade this node."));

    public byte[] Encode() => JsonSerializer.SerializeToUtf8Bytes(this, InventoryJson.Default.InventorySettings);

    public InventoryModel ToModel(ChangeFollower follower) => new(Id, InventoryId, ExpiryDays, follower.Since);
}
