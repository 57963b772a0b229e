using Cairn.Primitives.Memory;
using Cairn.TablesApi.Calls;
using Cairn.TablesApi.Postgres.Wire;

namespace Cairn.TablesApi.Postgres.Sessions;

/// <summary>The memory that all sessions share. It is separate from that of S3, so a slow client cannot delay uploads.</summary>
/// <remarks>Invariant: a session never waits for a share in which it already has a lease.</remarks>
internal sealed class PortMemory(MemoryBudget budget, int maxSessions)
{
    private const int HeapFraction = 16;

    /// <summary>A value is in memory as bytes, as UTF-16 text of up to twice the length, and as JSON.</summary>
    private const int Copies = 8;

    /// <summary>An estimate for a listing of a thousand tables and its JSON, because the real size is known only afterward.</summary>
    private const int ListingBytes = 8 << 20;

    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(30);

    private readonly MemoryShare _messages = new(budget.HeapBytes / HeapFraction, maxSessions, TimeProvider.System);
    private readonly MemoryShare _results = new(budget.HeapBytes / HeapFraction, maxSessions, TimeProvider.System);

    /// <summary>For prepared statements and portals. Nobody waits for it, because they can live for days.</summary>
    public MemoryShare Retained { get; } = new(budget.HeapBytes / HeapFraction, maxWaiting: 0, TimeProvider.System);

    public ValueTask<MemoryLease?> ReserveMessageAsync(int sizeBytes, CancellationToken cancellationToken) =>
        ReserveAsync(_messages, Copies * sizeBytes, cancellationToken);

    public ValueTask<MemoryLease?> ReserveRowAsync(int sizeBytes, CancellationToken cancellationToken) =>
        ReserveAsync(_results, Copies * sizeBytes, cancellationToken);

    public ValueTask<MemoryLease?> ReserveListingAsync(CancellationToken cancellationToken) =>
        ReserveAsync(_results, ListingBytes, cancellationToken);

    private static async ValueTask<MemoryLease?> ReserveAsync(MemoryShare share, int bytes, CancellationToken cancellationToken)
    {
        if (bytes <= Copies * TableCalls.UnreservedBodyBytes)
        {
            return null;
        }

        return await share.TryReserveAsync(bytes, MaxWait, cancellationToken) ?? throw new SqlStateException(
            SqlState.InsufficientResources, "Other connections are using the memory of this port. Try again, or add memory.");
    }
}
