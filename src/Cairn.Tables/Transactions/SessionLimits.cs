using Cairn.Primitives.Memory;
using Cairn.Tables.Catalog;
using Cairn.Tables.Core.Drafts;

namespace Cairn.Tables.Transactions;

/// <summary>
/// Bounds what the transaction and the temporary tables of one session hold, and reserves its memory.
/// </summary>
/// <param name="share">The memory of all sessions of the node.</param>
internal sealed class SessionLimits(MemoryShare share) : IDisposable
{
    public const int MaxTemporaryTables = 100;

    /// <summary>Nothing compacts these files, and every query of their table opens them.</summary>
    public const int MaxFiles = 10_000;

    public const long MaxTemporaryBytes = 16L << 30;

    /// <summary>
    /// The files of an expired snapshot stay for at least six hours, and uncommitted files for three days, so
    /// maintenance deletes nothing that a transaction needs.
    /// </summary>
    public static readonly TimeSpan MaxDuration = TimeSpan.FromHours(1);

    /// <summary>An estimate for the bounds and counts of one column in one file.</summary>
    private const int ColumnBytes = 208;

    private const int FileBytes = 800;

    private MemoryLease? _lease;

    /// <summary>Refuses a state that is too large, and otherwise adjusts the reservation to it.</summary>
    /// <param name="drafts">The session's current tables.</param>
    /// <param name="saved">The states that a rollback can bring back.</param>
    public void Reserve(TableDrafts drafts, IEnumerable<TableState> saved)
    {
        TableState[] temporary = [.. drafts.Tables.Where(table => table.Name.IsTemporary && table.Dropped is null)];
        if (temporary.Length > MaxTemporaryTables
            || temporary.SelectMany(table => table.Draft!.Files).Sum(file => file.SizeBytes) > MaxTemporaryBytes)
        {
            throw TableException.LimitExceeded($"A session can have {MaxTemporaryTables} temporary tables with "
                + $"{MaxTemporaryBytes >> 30} GiB in total. Drop some of them, or use ordinary tables.");
        }

        long sizeBytes = Measure(drafts, saved);
        if (IsTooLarge(drafts, sizeBytes))
        {
            throw TableException.LimitExceeded("The transaction and the temporary tables of this session hold too many "
                + "files or savepoints. Commit more often, change more rows with each statement, "
                + "or drop temporary tables.");
        }

        if (!TryResize(sizeBytes))
        {
            throw new TableException(
                TableError.Busy, "Other transactions are using the memory of this node. Try again, or add memory.");
        }
    }

    /// <summary>Returns whether the session exceeds its own limit of files or of memory.</summary>
    public bool IsTooLarge(TableDrafts drafts, IEnumerable<TableState> saved) =>
        IsTooLarge(drafts, Measure(drafts, saved));

    /// <summary>Releases the memory of a transaction that has ended.</summary>
    public void Shrink(TableDrafts drafts) => TryResize(Measure(drafts, []));

    public void Dispose() => _lease?.Dispose();

    private static long Measure(TableDrafts drafts, IEnumerable<TableState> saved) =>
        drafts.Files.All.Sum(file => FileBytes + ((long)ColumnBytes * file.LowerBounds.Count))
        + drafts.Tables.Concat(saved)
            .SelectMany(table => new[] { table, table.Draft?.Base ?? table })
            .Distinct()
            .Sum(table => table.SizeBytes);

    private bool IsTooLarge(TableDrafts drafts, long sizeBytes) =>
        drafts.Files.All.Count > MaxFiles || sizeBytes > share.CapacityBytes / 2;

    private bool TryResize(long sizeBytes)
    {
        long heldBytes = _lease?.Bytes ?? 0;
        if (sizeBytes == heldBytes)
        {
            return true;
        }

        _lease?.Dispose();
        MemoryLease? resized = share.TryReserve(sizeBytes);
        _lease = resized ?? share.TryReserve(heldBytes);
        return resized is not null;
    }
}
