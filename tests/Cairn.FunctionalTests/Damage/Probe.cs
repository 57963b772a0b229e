namespace Cairn.FunctionalTests.Damage;

/// <summary>A request that reads a record, and its responses after each write to that record.</summary>
internal sealed record Probe(string Name, StoredRecord Record, Func<StoreClient, Task<Reply>> ReadAsync)
{
    public List<Reply> History { get; } = [];

    /// <summary>Whether it reads a listing, in which a key of a lost range cannot appear.</summary>
    public bool IsListing { get; init; }

    public Outcome Judge(Reply reply)
    {
        if (reply.Matches(History[^1]))
        {
            return Outcome.Right;
        }

        if (reply.IsError)
        {
            return History[^1].Body.AsSpan().StartsWith(reply.Body) ? Outcome.Failed : Outcome.Wrong;
        }

        return reply.Matches(Reply.Missing) || History.Exists(reply.Matches) ? Outcome.Outdated : Outcome.Wrong;
    }
}
