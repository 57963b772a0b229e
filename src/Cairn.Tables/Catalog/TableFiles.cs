using System.Text;
using System.Text.RegularExpressions;
using Cairn.Tables.Iceberg;
using Cairn.Tables.Storage;

namespace Cairn.Tables.Catalog;

/// <summary>Knows the folders that hold the files of a table.</summary>
internal static partial class TableFiles
{
    public const string OwnerFile = "_owner";

    public static async Task<List<ListedObject>> ListAsync(ITableStore store, TableState table, CancellationToken cancellationToken)
    {
        List<ListedObject> files = await store.ListAllAsync(StoreKeys.FolderOf(table.Id), cancellationToken);
        foreach (string location in table.Metadata.MoreLocations)
        {
            files.AddRange(await store.ListAllAsync(StoreKeys.KeyOf(location) + "/", cancellationToken));
        }

        return files;
    }

    /// <summary>Lists the files that Cairn may delete. Another catalog may still use the files that a table was registered with.</summary>
    public static async Task<List<ListedObject>> ListOwnedAsync(ITableStore store, TableState table, CancellationToken cancellationToken) =>
        (await ListAsync(store, table, cancellationToken)).FindAll(file => !StoreKeys.IsExternal(file.Key));

    public static string OwnerKeyOf(string location) => $"{StoreKeys.KeyOf(location)}/{OwnerFile}";

    /// <summary>Adds a location that Trino has chosen beside the table's own. Its name is random, and never the id of a table.</summary>
    /// <returns>False for any other location.</returns>
    public static bool TryAddLocation(MetadataEdit edit, string location)
    {
        string own = (string)edit["location"]!;
        string parent = own[..(own.LastIndexOf('/') + 1)];
        if (!location.StartsWith(parent, StringComparison.Ordinal) || !UniqueFolder().IsMatch(location.AsSpan(parent.Length)))
        {
            return false;
        }

        string[] present = ((string?)edit["properties"]![TableMetadata.MoreLocationsProperty])?.Split(' ') ?? [];
        edit.SetProperty(TableMetadata.MoreLocationsProperty, string.Join(' ', present.Union([location])));
        return true;
    }

    /// <summary>Marks a further location as the table's, so that no other table can purge it.</summary>
    /// <exception cref="TableException">Another table has it, or a node could not read such a table yet.</exception>
    public static async Task ClaimAsync(TableEnvironment parts, TableMetadata table, string location, CancellationToken cancellationToken)
    {
        if (await parts.AllowWiderTablesAsync("a replaced table", cancellationToken) is { } obstacle)
        {
            throw TableException.Invalid(obstacle);
        }

        string key = OwnerKeyOf(location);
        byte[] owner = Encoding.UTF8.GetBytes(table.Location);
        await parts.Store.PutAsync(key, owner, PutCondition.Absent, cancellationToken);
        if (await parts.Store.ReadAsync(key, cancellationToken) is not { } claim || !owner.AsSpan().SequenceEqual(claim.Content))
        {
            throw TableException.Invalid($"The location {location} belongs to another table.");
        }
    }

    [GeneratedRegex(@"^[a-zA-Z0-9_-]{1,64}-[0-9a-f]{32}\z")]
    private static partial Regex UniqueFolder();
}
