using System.Collections.Concurrent;

namespace Cairn.Security.Identities;

/// <summary>Remembers when each long-lived access key last signed a request on this node, in memory only.</summary>
/// <remarks>
/// Cost: a signer keeps its cell, so a request makes no look-up, and stores at most one number a second.
/// Concurrency: any thread. Of two uses within a second either may be the one that is kept.
/// </remarks>
public sealed class KeyUses(TimeProvider time)
{
    /// <summary>Each shared link has a key. At this many keys the record begins anew, so that it fits into one message.</summary>
    private const int MostKeys = 50_000;

    private readonly long _second = time.TimestampFrequency;
    private volatile Period _period = new(time.GetUtcNow());

    /// <param name="signer">Has proved that it knows the secret.</param>
    /// <param name="timestamp">Of the time provider.</param>
    public void Note(Signer? signer, long timestamp)
    {
        if (signer is not { Credential.SessionToken: null })
        {
            return;
        }

        if (signer.Use is not { } cell || cell.Period != _period)
        {
            if (_period.Cells.Count >= MostKeys)
            {
                _period = new Period(time.GetUtcNow());
            }

            Period period = _period;
            signer.Use = cell = period.Cells.GetOrAdd(signer.Credential.AccessKey, new Cell(period) { Timestamp = timestamp });
        }

        if (timestamp - cell.Timestamp > _second)
        {
            cell.Timestamp = timestamp;
        }
    }

    /// <returns>The last use of each key, and the moment from which on all uses are known.</returns>
    public (Dictionary<string, DateTimeOffset> LastUsed, DateTimeOffset Since) GetAll()
    {
        Period period = _period;
        DateTimeOffset now = time.GetUtcNow();
        return (period.Cells.ToDictionary(pair => pair.Key, pair => now - time.GetElapsedTime(pair.Value.Timestamp)), period.Since);
    }

    internal sealed class Period(DateTimeOffset since)
    {
        public DateTimeOffset Since => since;

        public ConcurrentDictionary<string, Cell> Cells { get; } = new(StringComparer.Ordinal);
    }

    internal sealed class Cell(Period period)
    {
        public Period Period => period;

        public long Timestamp { get; set; }
    }
}
