namespace Cairn.Federation.Formats;

/// <summary>Heads every request and every answer between sites, so each of them is a heartbeat.</summary>
/// <param name="From">The sender.</param>
/// <param name="Standing">Its standing, read after all else in the message.</param>
/// <param name="Items">Changes when one of its shared items does.</param>
/// <param name="Now">Its clock.</param>
/// <param name="Version">Of its program.</param>
internal sealed record Greeting(SiteMember From, Standing Standing, string Items, DateTimeOffset Now, string Version)
{
    /// <summary>The site that is meant; 0: whoever answers.</summary>
    public ulong To { get; init; }

    /// <summary>The sender is about to stop.</summary>
    public bool IsLeaving { get; init; }

    /// <summary>The sender has not compared with all other sites yet.</summary>
    public bool IsJoining { get; init; }

    /// <summary>The sender knows the receiver as removed or replaced.</summary>
    public bool IsOut { get; init; }

    /// <summary>Only in heartbeats and pulls.</summary>
    public Receipt? Receipt { get; init; }

    /// <summary>In an answer: why there is nothing else in it.</summary>
    public string? Refusal { get; init; }
}
