namespace Cairn.Objects.Passes;

/// <summary>How the nodes keep in touch over a pass.</summary>
public sealed record PassOptions
{
    /// <summary>How often a node writes down how far its share is. What came after is repeated when it dies.</summary>
    public TimeSpan Beat { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// A node whose share stands still for so long has lost it to the next one that is free. Several beats, since one that waits for a
    /// quorum is late.
    /// </summary>
    public TimeSpan Silence { get; init; } = TimeSpan.FromSeconds(20);

    /// <summary>
    /// A pass that comes to nothing beside clients takes more of the time from them the older it is. After so long it takes all that it
    /// can use, so that one that is for a day ends within it.
    /// </summary>
    public TimeSpan Patience { get; init; } = TimeSpan.FromHours(12);
}
