using System.Collections.Immutable;
using Cairn.Primitives.Clocks;
using Cairn.Tables.Catalog;
using Cairn.Tables.Iceberg;
using Cairn.Tables.Storage;

namespace Cairn.Tables.Core.Drafts;

/// <summary>Keeps the roots of the temporary and the uncommitted tables of this node's sessions.</summary>
/// <remarks>
/// Purpose: such a root has no name and counts as dropped, so nobody else can reach the table. The node renews it while
/// the session needs it. After a crash the renewals stop, and maintenance deletes the root with all files.
/// Concurrency: any thread.
/// </remarks>
internal sealed class StagedTables(TableEnvironment parts, TableRoots roots)
{
    /// <summary>
    /// Nodes of earlier releases must be able to parse the name, which rules out that of a temporary table.
    /// </summary>
    private const string Placeholder = "uncommitted";

    /// <summary>This is also the least time for which a node of an earlier release keeps a dropped table.</summary>
    private static readonly TimeSpan Life = TimeSpan.FromDays(1);

    private static readonly TimeSpan RenewalInterval = TimeSpan.FromHours(1);

    private ImmutableSortedSet<string> _kept = ImmutableSortedSet.Create<string>(StringComparer.Ordinal);

    public static MetadataEdit Mark(MetadataEdit edit) =>
        edit.SetProperty(TableProperties.Dropped, $"{edit.NowMs}").SetProperty(StagedProperties.Staged, "true");

    public bool IsAbandoned(TableState table) => table.IsStaged && table.Dropped < parts.Time.GetExpiryTime() - Life;

    public Task<TableState> CreateAsync(string id, TableMetadata metadata, CancellationToken cancellationToken)
    {
        ImmutableInterlocked.Update(ref _kept, kept => kept.Add(id));
        MetadataEdit edit = Mark(new MetadataEdit(metadata, parts.Time));
        return roots.CreateAsync(id, edit.SetProperty(TableProperties.Name, Placeholder), cancellationToken);
    }

    /// <summary>Stops the renewals.</summary>
    public void Forget(string id) => ImmutableInterlocked.Update(ref _kept, kept => kept.Remove(id));

    /// <summary>Lets the next maintenance delete a table that will never be committed.</summary>
    public async Task DiscardAsync(string id)
    {
        Forget(id);
        try
        {
            await roots.EditAsync(
                id,
                table => table.IsStaged ? roots.Edit(table).SetProperty(TableProperties.Purged, "true") : null,
                CancellationToken.None);
        }
        catch (TableException)
        {
            // Maintenance deletes the table when it is abandoned.
        }
    }

    public async Task RenewAsync(CancellationToken cancellationToken)
    {
        foreach (string id in _kept)
        {
            try
            {
                await roots.EditAsync(id, Renew, cancellationToken);
            }
            catch (TableException failure) when (failure.Error == TableError.NotFound)
            {
                // The root is being created, or its session has just discarded it.
            }
        }

        MetadataEdit? Renew(TableState table) =>
            table is { IsStaged: true, IsPurged: false } && table.Dropped < parts.Time.GetUtcNow() - RenewalInterval
                ? Mark(roots.Edit(table))
                : null;
    }
}
