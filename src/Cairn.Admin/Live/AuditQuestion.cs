using Cairn.Http.Tracing;

namespace Cairn.Admin.Live;

/// <summary>Asks a node to search its audit files, from new to old.</summary>
/// <param name="Filter">Selects records.</param>
/// <param name="Limit">The most records to answer with.</param>
internal sealed record AuditQuestion(RequestFilter Filter, int Limit)
{
    public DateTimeOffset? Since { get; init; }

    /// <summary>Only records before this time.</summary>
    public DateTimeOffset? Until { get; init; }

    /// <summary>Where each node goes on. A node that is not named begins with its newest record.</summary>
    public Dictionary<string, AuditPosition>? From { get; init; }

    /// <summary>False if an older node asks, which would drop the positions in the overflow from its pages.</summary>
    public bool KnowsOverflow { get; init; }
}
