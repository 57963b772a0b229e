using System.Text.Json.Nodes;
using Cairn.Tables.Catalog;
using Cairn.Tables.Core;
using Cairn.Tables.Definitions;
using Cairn.Tables.Iceberg;
using Cairn.Tables.Log;
using Cairn.Tables.Storage;

namespace Cairn.Tables.IcebergRest;

/// <summary>Refuses metadata that a node could not read, or that would keep Cairn from writing to one of its own tables.</summary>
internal sealed class CommitValidation(TableCore core)
{
    public async Task RunAsync(TableState? before, TableMetadata after, CancellationToken cancellationToken)
    {
        if (after.Columns.Count is 0 or > TableLimits.Columns + 1
            || after.Columns.DistinctBy(column => column.Name, StringComparer.OrdinalIgnoreCase).Count() < after.Columns.Count)
        {
            throw TableException.Invalid($"A table must have 1 to {TableLimits.Columns} columns with unique names, ignoring case.");
        }

        if (before is { Outline.IsExact: true })
        {
            ExactTables.CheckCommit(before.Metadata, after);
        }
        else if (before is { IsManaged: true } && !(after.IsPartitionedByDay
            && after.Columns.Where(column => column.IsRequired).ToHashSet()
                .SetEquals(before.Metadata.Columns.Where(column => column.IsRequired))
            && after.Columns.Except(before.Metadata.Columns).All(SchemaPlan.CanBeWritten)))
        {
            throw TableException.Invalid(
                "Cairn writes to this table, so the table must keep the columns id and timestamp, keep its NOT NULL columns, and stay "
                + "partitioned by day. All other columns must be optional, have lowercase names and use types that Cairn can write.");
        }

        if (before is { IsManaged: true } && before.Metadata.Schemas.Keys.Except(after.Schemas.Keys).Any())
        {
            throw TableException.Invalid(
                "Schemas cannot be removed from this table. Cairn writes to the table and needs the earlier schemas for rows that are not "
                + "flushed yet.");
        }

        // A node of an earlier release matches the fields of a structure by name, and would read old files wrongly.
        (int Id, string Name)[] nested =
            [.. after.Schemas.Values.SelectMany(columns => columns).Where(column => column.Type.StartsWith('{'))
            .SelectMany(column => NestedFields(JsonNode.Parse(column.Type), $"{column.Id}")).Distinct()];
        if (nested.DistinctBy(field => field.Id).DistinctBy(field => field.Name).Count() < nested.Length
            && await core.Parts.AllowWiderTablesAsync("a nested field that was renamed", cancellationToken) is { } obstacle)
        {
            throw TableException.Invalid(obstacle);
        }

        if (before is null && after.FormatVersion == 1)
        {
            await core.Parts.RequireFullCatalogAsync("a table of format version 1", cancellationToken);
        }

        await ColumnDefaults.CheckAsync(before, after, core.Parts, cancellationToken);
        await CheckSnapshotsAsync(before, after, cancellationToken);
    }

    private static IEnumerable<(int Id, string Name)> NestedFields(JsonNode? type, string parent) => type is not JsonObject nested ? [] :
    [
        .. nested.Items("fields").SelectMany(field =>
            NestedFields(field["type"], $"{field["id"]}").Prepend(((int)field.Field("id"), $"{parent}.{field.Text("name")}"))),
        .. NestedFields(nested["element"], parent), .. NestedFields(nested["key"], $"{parent} key"),
            .. NestedFields(nested["value"], parent),
    ];

    /// <summary>A purge deletes the files that no snapshot names, including those that an engine is about to commit.</summary>
    private async Task CheckAfterPurgeAsync(TableState table, Snapshot snapshot, SnapshotFiles files, CancellationToken cancellationToken)
    {
        if (table.IsPurging)
        {
            throw new TableException(TableError.Conflict, $"The table {table.Name} is being purged. Try again when that has finished.");
        }

        await StoreCalls.MapAsync(
            files.Live.Where(entry => entry.Status == EntryStatus.Added && entry.SnapshotId == snapshot.Id),
            async entry => (await core.Store.ListAsync(entry.File.Key, "", cancellationToken)).Objects.Count > 0
                ? entry
                : throw TableException.Invalid(
                    $"The file {entry.File.Path} does not exist. A purge may have deleted it, so write it again."));
    }

    private async Task CheckSnapshotsAsync(TableState? before, TableMetadata after, CancellationToken cancellationToken)
    {
        try
        {
            foreach (Snapshot snapshot in after.Snapshots.Where(snapshot => before?.Metadata.FindSnapshot(snapshot.Id) is null))
            {
                SnapshotFiles files = await core.Snapshots.ReadAsync(after, snapshot, cancellationToken);
                if (files.Manifests.Any(manifest => manifest.Entries.Any(entry => entry.File.IsEqualityDeletes)))
                {
                    await core.Parts.RequireFullCatalogAsync("an equality delete file", cancellationToken);
                }

                await (before?.PurgeFence is null ? Task.CompletedTask : CheckAfterPurgeAsync(before, snapshot, files, cancellationToken));
                if (before is { Settings.HasUniqueIds: true } && snapshot.Operation != "replace"
                    && files.Live.Any(entry => entry is { Status: EntryStatus.Added, File.IsDeletes: false }
                        && entry.SnapshotId == snapshot.Id))
                {
                    throw TableException.Invalid(
                        "Other engines cannot add rows to a table with unique_id, because they could create duplicate IDs. Write "
                        + "rows through Cairn's API. Other engines can read the table, compact it and delete rows.");
                }
            }
        }
        catch (Exception failure) when (failure is FileGoneException or TableException { Error: TableError.Damaged })
        {
            throw TableException.Invalid(failure.Message);
        }
    }
}
