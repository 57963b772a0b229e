using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using Cairn.Tables.Catalog;
using Cairn.Tables.Queries;
using Cairn.Tables.Schemas;

namespace Cairn.TablesApi.Postgres.Catalog;

/// <summary>Everything that the system catalogs show to one statement.</summary>
/// <remarks>
/// Invariant: an OID is a hash of the name. It stays valid from one statement to the next, and reveals nothing about hidden tables.
/// </remarks>
internal sealed class CatalogSnapshot
{
    public const string Database = "cairn";

    /// <summary>Clients choose their catalog queries by this version.</summary>
    public const string ServerVersion = "14.0";

    public const int OwnerOid = 10;

    /// <summary>This is above the OIDs of all system objects.</summary>
    private const int FirstOid = 16_384;

    private readonly HashSet<int> _oids = [];

    /// <param name="listing">The tables and views that the caller may read.</param>
    public CatalogSnapshot(CatalogListing listing)
    {
        Namespaces = listing.Namespaces.Union(listing.Relations.Select(relation => relation.Name.Namespace))
            .Union([TableName.DefaultNamespace])
            .ToDictionary(name => name, name => AssignOid($"{name}."));
        Relations = [.. listing.Relations.Select(relation => (AssignOid(relation.Name.ToString()), relation))];
        Keys =
        [
            .. from item in Relations
               from column in item.Relation.Columns.Index()
               where item.Relation.HasPrimaryKey && column.Item.Name == FixedColumns.Id.Name
               let table = item.Relation.Name
               select (AssignOid($"{table} key"), $"{table.Table}_pkey", item.Oid, table, column.Index + 1),
        ];
    }

    public IReadOnlyDictionary<string, int> Namespaces { get; }

    public IReadOnlyList<(int Oid, Relation Relation)> Relations { get; }

    /// <summary>The primary keys. A key's constraint and its index have the same OID and name.</summary>
    public IReadOnlyList<(int Oid, string Name, int TableOid, TableName Table, int Column)> Keys { get; }

    public required string User { get; init; }

    public required int ProcessId { get; init; }

    public required IReadOnlyDictionary<string, string> Settings { get; init; }

    private int AssignOid(string name)
    {
        // Some drivers hold an OID in a signed integer, so only 30 bits of the hash are used.
        int oid = FirstOid + (BinaryPrimitives.ReadInt32BigEndian(SHA256.HashData(Encoding.UTF8.GetBytes(name))) >>> 2);
        while (!_oids.Add(oid))
        {
            oid++;
        }

        return oid;
    }
}
