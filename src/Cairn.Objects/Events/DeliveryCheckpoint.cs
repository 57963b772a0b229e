using System.Text.Json;
using Cairn.Objects.Documents;

namespace Cairn.Objects.Events;

/// <summary>How the delivery to a target went. The position in the log is kept with the follower.</summary>
/// <param name="Sent">Events that the target has taken.</param>
/// <param name="LastSent">When it took the last one.</param>
/// <param name="Error">Why the last attempt failed; null: it did not.</param>
/// <param name="FailingSince">Of the first failure in a row.</param>
public sealed record DeliveryCheckpoint(long Sent, DateTimeOffset? LastSent, string? Error, DateTimeOffset? FailingSince)
{
    /// <summary>The events that the target has refused; null if there are none.</summary>
    public IReadOnlyList<QuarantinedEvent>? Quarantined { get; init; }

    internal static string NameOf(string target) => "events/" + target;

    internal static DeliveryCheckpoint Of(Document? document) => document is null
        ? new DeliveryCheckpoint(0, null, null, null)
        : JsonSerializer.Deserialize(document.Content.Span, EventJson.Default.DeliveryCheckpoint)!;

    internal byte[] Encode() => JsonSerializer.SerializeToUtf8Bytes(this, EventJson.Default.DeliveryCheckpoint);
}
