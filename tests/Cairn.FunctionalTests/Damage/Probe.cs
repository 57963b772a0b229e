namespace Cairn.FunctionalTests.Damage;

/// <summary>A request that reads a record, and its responses after each write to that record.</summary>
internal sealed record Probe(string Name, StoredRecord Record, Func<StoreClient, Task<Reply>> ReadAsync)
{
    public List<Reply> History { get; } = [];

    /// <summary>Whether it reads a listing, in which a key of a lost range cannot appear.</summary>
    public bool IsListing { get; init; }

    public Reply Expected => History[^1];

    public Outcome Judge(Reply reply)
    {
        if (reply.Matches(Expected))
        {
            return Outcome.Right;
        }

        if (reply.IsError)
        {
            return Expected.Body.AsSpan().StartsWith(reply.Body) ? Outcome.Failed : Outcome.Wrong;
        }

        if (reply.Matches(Reply.Missing) || History.Exists(reply.Matches))
        {
            return Outcome.Outdated;
        }

        // A listing reports a damaged object with the size 0, which no object of this test has.
        return IsListing && reply.Summary.Contains("Size = 0,", StringComparison.Ordinal) ? Outcome.Failed : Outcome.Wrong;
    }
}
