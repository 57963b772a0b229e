namespace Cairn.Client.Admin;

/// <summary>Somebody for whom the change log is kept.</summary>
public sealed record FollowerReport
{
    public required string Name { get; init; }

    /// <summary>It was taken in by this request: it is told of nothing that happened before.</summary>
    public bool IsNew { get; init; }

    /// <summary>What it has confirmed.</summary>
    public required long Position { get; init; }

    /// <summary>About when it was last heard of. After 7 days of silence it is given up.</summary>
    /// <remarks>For the store's own followers, this is the time of the last confirmation, and that limit does not apply.</remarks>
    public required DateTimeOffset Seen { get; init; }
}
