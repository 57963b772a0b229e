namespace Cairn.Drives.Shards;

/// <summary>Finds sealed shards whose accept never came, because their write was interrupted.</summary>
/// <remarks>
/// Purpose: the drive cannot know whether a coordinator is still alive, so it goes by time. Removing a shard too early
/// loses nothing, because the drive then refuses the accept. But the rebuild of a huge multipart object seals all parts
/// before its accept, and could then never end. Shards therefore stay while further ones keep joining them.
/// </remarks>
internal static class AbandonedShards
{
    // A shard that is seen once may belong to an ordinary write. One that is seen twice has waited for a whole period.
    private const int WaitingRounds = 2;

    // Frequent interruptions must not keep the space for more than a week.
    private const int MaxRounds = 7 * 24;

    /// <summary>The time between two rounds. It is far longer than the rebuild of one part takes.</summary>
    public static TimeSpan Period { get; } = TimeSpan.FromHours(1);

    /// <summary>Counts one round for each sealed shard, and returns those that have waited long enough.</summary>
    public static ShardClaim[] CountRound(ShardClaim[] waiting)
    {
        Array.ForEach(waiting, claim => claim.Rounds++);
        int limit = waiting.Any(claim => claim.Rounds == WaitingRounds) ? MaxRounds : WaitingRounds;
        return [.. waiting.Where(claim => claim.Rounds > limit)];
    }
}
