using Cairn.Primitives.Ids;

namespace Cairn.Objects.Sites;

/// <summary>A row of the transfer queue: a version of which another site has a state that this site has not merged.</summary>
/// <param name="Source">The ID of that site.</param>
/// <param name="Name">The version.</param>
/// <param name="Since">This site lacks no change of the version that was made before this time.</param>
/// <param name="Size">The bytes that may have to be fetched, or 0 if that is unknown.</param>
public sealed record QueuedVersion(ulong Source, SlotName Name, DateTimeOffset Since, long Size)
{
    /// <summary>It changes whenever a further state is queued.</summary>
    internal Ballot Ballot { get; init; }
}
