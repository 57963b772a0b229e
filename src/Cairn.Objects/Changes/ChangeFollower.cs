using System.Text.Json.Serialization;

namespace Cairn.Objects.Changes;

/// <summary>Somebody who reads the change log.</summary>
/// <param name="Name">Chosen by the follower.</param>
/// <param name="Position">The follower has dealt with the log up to here, and never asks for it again.</param>
/// <param name="Seen">When it was last heard of, to the hour. For the store's own followers, only confirmations count.</param>
public sealed record ChangeFollower(string Name, long Position, DateTimeOffset Seen)
{
    /// <summary>It was taken in just now: there is nothing that it was told before.</summary>
    [JsonIgnore]
    public bool IsNew { get; init; }

    /// <summary>Only for the store's own followers: the log has all changes for it from this time on.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public DateTimeOffset Since { get; init; }

    /// <summary>One of the store's own followers fell too far behind, and has missed changes before Since.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasGap { get; init; }
}
