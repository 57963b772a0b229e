using Microsoft.Extensions.Logging;

namespace Cairn.Admin.Status;

/// <summary>Asks a node for the latest entries of its log that match.</summary>
/// <param name="Limit">The most entries to answer with.</param>
/// <param name="Level">The least severe level.</param>
internal sealed record LogQuestion(int Limit, LogLevel Level)
{
    public string? Text { get; init; }

    public DateTimeOffset? Since { get; init; }

    /// <summary>Only entries before this time.</summary>
    public DateTimeOffset? Until { get; init; }

    /// <summary>By node, the last sequence number that a follower has seen.</summary>
    public Dictionary<string, long>? After { get; init; }
}
