using Cairn.Primitives.Ids;

namespace Cairn.Objects.Sites.Intents;

/// <summary>A site that was given a vote for an intent.</summary>
/// <param name="Site">Its id.</param>
/// <param name="Deadline">It commits only under a lower ballot. So what it shows under a higher promise is its last word.</param>
public readonly record struct IntentClaim(ulong Site, Ballot Deadline);
