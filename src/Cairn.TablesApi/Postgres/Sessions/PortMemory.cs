using Cairn.Primitives.Memory;
using Cairn.Tables.Engine;
using Cairn.TablesApi.Calls;
using Cairn.TablesApi.Postgres.Wire;

namespace Cairn.TablesApi.Postgres.Sessions;

/// <summary>The memory and file space that all sessions share. S3 has its own, so a slow client cannot delay uploads.</summary>
/// <remarks>Invariant: a session never waits for a share in which it already has a lease.</remarks>
internal sealed class PortMemory(MemoryBudget budget, int maxSessions, long fileBytes)
{
    private const int HeapFraction = 16;

    /// <summary>A value is in memory as bytes, as UTF-16 text of up to twice the length, and as JSON.</summary>
    private const int Copies = 8;

    /// <summary>An estimate for a listing of a thousand tables and its JSON, because the real size is known only afterward.</summary>
    private const int ListingBytes = 8 << 20;

    /// <summary>A result of up to this size is not counted, so that one client cannot make all other queries fail.</summary>
    private const int SmallFileBytes = 64 << 10;

    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(30);

    private readonly MemoryShare _files = new(fileBytes, maxWaiting: 0, TimeProvider.System);
    private readonly MemoryShare _messages = new(budget.HeapBytes / HeapFraction, maxSessions, TimeProvider.System);
    private readonly MemoryShare _results = new(budget.HeapBytes / HeapFraction, maxSessions, TimeProvider.System);
    private readonly MemoryShare _copies = new(budget.HeapBytes / HeapFraction, maxSessions, TimeProvider.System);

    /// <summary>For prepared statements and portals. Nobody waits for it, because they can live for days.</summary>
    public MemoryShare Retained { get; } = new(budget.HeapBytes / HeapFraction, maxWaiting: 0, TimeProvider.System);

    /// <summary>The size at which a worker stops writing a new result.</summary>
    public long FreeFileBytes => Math.Max(SmallFileBytes, _files.CapacityBytes - _files.UsedBytes);

    public MemoryLease? ReserveFile(QueryOutput result)
    {
        if (result is { IsCut: false, Content.Length: <= SmallFileBytes })
        {
            return null;
        }

        MemoryLease? space = result.IsCut ? null : _files.TryReserve(result.Content.Length);
        return space ?? throw new SqlStateException(
            SqlState.InsufficientResources,
            $"The open results of this node's connections would exceed {_files.CapacityBytes >> 20} MiB. Select fewer rows, close "
            + "unused cursors, or raise --tables-cache-size.");
    }

    public ValueTask<MemoryLease?> ReserveMessageAsync(int sizeBytes, CancellationToken cancellationToken) =>
        ReserveAsync(_messages, Copies * sizeBytes, cancellationToken);

    public ValueTask<MemoryLease?> ReserveRowAsync(int sizeBytes, CancellationToken cancellationToken) =>
        ReserveAsync(_results, Copies * sizeBytes, cancellationToken);

    public ValueTask<MemoryLease?> ReserveListingAsync(CancellationToken cancellationToken) =>
        ReserveAsync(_results, ListingBytes, cancellationToken);

    /// <summary>
    /// A COPY FROM keeps its buffers while its client sends, so it must not use the memory of other statements.
    /// </summary>
    public async ValueTask<MemoryLease> ReserveCopyAsync(int sizeBytes, CancellationToken cancellationToken) =>
        await _copies.TryReserveAsync(sizeBytes, MaxWait, cancellationToken) ?? throw Exhausted();

    /// <summary>Adds to the memory of a running COPY, which therefore must not wait.</summary>
    public MemoryLease GrowCopy(int sizeBytes) => _copies.TryReserve(sizeBytes) ?? throw Exhausted();

    private static SqlStateException Exhausted() => new(
        SqlState.InsufficientResources,
        "Other connections are using the memory of this port. Try again, or add memory.");

    private static async ValueTask<MemoryLease?> ReserveAsync(MemoryShare share, int bytes, CancellationToken cancellationToken)
    {
        if (bytes <= Copies * TableCalls.UnreservedBodyBytes)
        {
            return null;
        }

        return await share.TryReserveAsync(bytes, MaxWait, cancellationToken) ?? throw Exhausted();
    }
}
