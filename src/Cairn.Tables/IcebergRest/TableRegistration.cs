using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Cairn.Tables.Backups;
using Cairn.Tables.Catalog;
using Cairn.Tables.Core;
using Cairn.Tables.Iceberg;
using Cairn.Tables.Storage;

namespace Cairn.Tables.IcebergRest;

/// <summary>Adds a table to the catalog from an existing metadata file.</summary>
/// <remarks>
/// Invariant: all files belong to a table name, and registering them needs the same permissions as renaming that table. The files of a
/// dropped table belong to its last name. The files in external/NAMESPACE/TABLE/ belong to the name in that path, and also to the table
/// that was last registered from them. No other file is ever read.
/// Concurrency: two authorized callers can register the same external files at the same time. Neither table changes those files.
/// </remarks>
internal sealed class TableRegistration(TableCore core, TableAccess access)
{
    private const int MaxMetadataBytes = 16 << 20;

    public async Task RunAsync(TableName name, string address, CancellationToken cancellationToken)
    {
        if (await core.Names.IsTakenAsync(name, cancellationToken))
        {
            throw TableNames.Taken(name);
        }

        string key = StoreKeys.KeyOf(address);
        bool isRegistered = (IsInBucket(address) ? key.Split('/') : []) switch
        {
            ["tables", var id, "metadata", _] when Guid.TryParseExact(id, "D", out _) =>
                await ReviveAsync(name, id, key, cancellationToken),
            ["external", var space, var table, "metadata", _] => await AdoptAsync(name, space, table, key, cancellationToken),
            _ => throw TableException.Invalid(
                $"The metadata file must be in {core.Roots.AddressOf(StoreKeys.External)}NAMESPACE/TABLE/metadata/, or belong to a table "
                + "that was dropped from this catalog. To import a table from another place, copy it with CREATE TABLE AS."),
        };
        if (!isRegistered)
        {
            throw TableNames.Taken(name);
        }
    }

    /// <summary>The message reveals neither the name of the table nor whether it exists.</summary>
    private static TableException Refuse() => new(
        TableError.Forbidden, "To register these files, you need permission to read and to drop the table that they belong to.");

    private static TableException Missing(string key) => TableException.Invalid($"The metadata file {key} does not exist.");

    private static HashSet<KeyValuePair<string, long>> RefsOf(TableMetadata table) =>
        [.. table.Refs.Where(named => !BackupName.IsTag(named.Key))];

    private bool IsInBucket(string address) =>
        address.Split('/') is ["s3:" or "s3a:" or "s3n:", "", var bucket, ..] && bucket == core.Store.Bucket;

    private void DemandOwner(TableName owner)
    {
        if (!access.May(TableAction.Read, owner) || !access.May(TableAction.Drop, owner))
        {
            throw Refuse();
        }
    }

    private void DemandDropped(TableState owner)
    {
        if (owner.IsStaged)
        {
            // An uncommitted or temporary table only looks dropped, and its name is a placeholder.
            throw Refuse();
        }

        DemandOwner(owner.Name);
        if (owner.Dropped is null)
        {
            throw new TableException(TableError.Exists, $"These files belong to the table {owner.Name}. Rename or drop that table.");
        }
    }

    private async Task<bool> ReviveAsync(TableName name, string id, string key, CancellationToken cancellationToken)
    {
        DemandDropped(await core.Roots.ReadAsync(id, cancellationToken) ?? throw Refuse());
        TableMetadata wanted = new(await ReadAsync(key, cancellationToken));
        return await core.Names.NameIfAsync(id, name, readers: null, state =>
        {
            DemandDropped(state);
            if (state.IsPurged)
            {
                throw TableException.Invalid("The table was dropped with purge, so its files are being deleted.");
            }

            if (wanted.SchemaId != state.Metadata.SchemaId || !RefsOf(wanted).SetEquals(RefsOf(state.Metadata)))
            {
                throw TableException.Invalid(
                    $"The table changed after this file was written. Register {core.Roots.AddressOf(state.Root.Metadata)} instead.");
            }
        }, cancellationToken);
    }

    private async Task<bool> AdoptAsync(TableName name, string space, string table, string key, CancellationToken cancellationToken)
    {
        DemandOwner(TableName.Of(space, table));
        string location = core.Roots.AddressOf($"{StoreKeys.External}{space}/{table}"), ownerKey = TableFiles.OwnerKeyOf(location);
        StoredObject? claim = await core.Store.ReadAsync(ownerKey, cancellationToken);
        if (claim is not null
            && await core.Roots.ReadAsync(Encoding.UTF8.GetString(claim.Content).Split('/')[^1], cancellationToken) is { } owner)
        {
            DemandDropped(owner);
        }

        string id = core.Parts.NewId();
        MetadataEdit edit = core.Roots.Begin(id).SetProperty(TableMetadata.MoreLocationsProperty, location);
        JsonObject file = JsonNode.Parse(await ReadAsync(key, cancellationToken))?.AsObject() ?? throw new JsonException("It is null.");
        string declared = file.Text("location").TrimEnd('/');
        if (!IsInBucket(declared) || StoreKeys.KeyOf(declared) != StoreKeys.KeyOf(location))
        {
            throw TableException.Invalid($"The location in the metadata file must be {location}. Rewrite the paths of a copied table.");
        }

        ExternalMetadata.CopyTo(edit, file);
        TableMetadata metadata = edit.Preview();
        await new CommitValidation(core).RunAsync(null, metadata, cancellationToken);
        await core.Parts.RequireFullCatalogAsync("a registered table", cancellationToken);
        byte[] mark = Encoding.UTF8.GetBytes(metadata.Location);
        if (await core.Store.PutAsync(ownerKey, mark, PutCondition.Unchanged(claim?.ETag), cancellationToken) is null)
        {
            throw new TableException(TableError.Conflict, "Another request is registering the same files.");
        }

        return (await core.Names.CreateAsync(name, id, edit, cancellationToken)).Id == id;
    }

    private async Task<byte[]> ReadAsync(string key, CancellationToken cancellationToken)
    {
        if ((await core.Store.ListAsync(key, "", cancellationToken)).Objects is not [var listed, ..] || listed.Key != key)
        {
            throw Missing(key);
        }

        if (listed.SizeBytes > MaxMetadataBytes)
        {
            throw TableException.Invalid($"The metadata file is larger than {MaxMetadataBytes >> 20} MiB. Expire snapshots first.");
        }

        byte[] content = (await core.Store.ReadAsync(key, cancellationToken) ?? throw Missing(key)).Content;
        return content is [0x1F, 0x8B, ..]
            ? throw TableException.Invalid("The metadata file is compressed. Register an uncompressed copy from the same prefix.")
            : content;
    }
}
