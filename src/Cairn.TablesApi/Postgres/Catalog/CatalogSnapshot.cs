using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using Cairn.Tables.Catalog;
using Cairn.Tables.Queries;
using Cairn.TablesApi.Postgres.Sessions;

namespace Cairn.TablesApi.Postgres.Catalog;

/// <summary>Everything that the system catalogs show to one statement.</summary>
/// <remarks>
/// Invariant: an OID is a hash of the name. It stays valid from one statement to the next, and reveals nothing about hidden tables.
/// </remarks>
internal sealed class CatalogSnapshot
{
    public const string Database = TableName.CatalogName;

    /// <summary>Clients choose their catalog queries by this version.</summary>
    public const string ServerVersion = "14.0";

    public const int OwnerOid = 10;
    public const int CatalogOid = 11;
    public const int UserOid = FirstOid - 1;

    /// <summary>This is above the OIDs of all system objects.</summary>
    private const int FirstOid = 16_384;

    private readonly HashSet<int> _oids = [];
    private readonly Dictionary<TableName, int> _oidsByName;

    /// <param name="listing">The tables and views that the caller may read.</param>
    /// <param name="path">The namespaces of the search path that exist.</param>
    public CatalogSnapshot(CatalogListing listing, IReadOnlyList<string> path)
    {
        Path = path;
        NamespaceComments = listing.Comments;
        Namespaces = listing.Namespaces.Union(listing.Relations.Select(relation => relation.Name.Namespace))
            .Union([TableName.DefaultNamespace, .. path])
            .ToDictionary(name => name, name => AssignOid($"{name}."));
        Relations = [.. listing.Relations.Select(relation => (AssignOid(relation.Name.ToString()), relation))];
        _oidsByName = Relations.ToDictionary(item => item.Relation.Name, item => item.Oid);
        Keys =
        [
            .. from item in Relations
               where item.Relation.PrimaryKey.Count > 0
               select new CatalogKey(AssignOid($"{item.Relation.Name} key"), item.Oid, item.Relation),
        ];
        Rules =
        [
            .. from item in Relations
               where item.Relation.ViewSql is not null
               select (AssignOid($"{item.Relation.Name} rule"), item.Oid, item.Relation),
        ];
    }

    public IReadOnlyList<string> Path { get; }

    public IReadOnlyDictionary<string, int> Namespaces { get; }

    public IReadOnlyDictionary<string, string> NamespaceComments { get; }

    public IReadOnlyList<(int Oid, Relation Relation)> Relations { get; }

    public IEnumerable<(int Oid, Relation Relation)> Tables => Relations.Where(item => item.Relation.ViewSql is null);

    public IReadOnlyList<CatalogKey> Keys { get; }

    /// <summary>
    /// PostgreSQL stores the query of a view as a rule, and records the view's dependencies for that rule.
    /// </summary>
    public IReadOnlyList<(int Oid, int ViewOid, Relation View)> Rules { get; }

    public required TableAccess Access { get; init; }

    public required int ProcessId { get; init; }

    public required SessionSettings Settings { get; init; }

    /// <summary>The statement's calls of set_config.</summary>
    public required IReadOnlyList<SettingAssignment> Assignments { get; init; }

    /// <summary>The constants that the statement passes to functions such as has_table_privilege.</summary>
    public required IReadOnlyCollection<string> AskedNames { get; init; }

    public string User => Settings.Get("session_authorization");

    public int? FindOid(TableName name) => _oidsByName.TryGetValue(name, out int oid) ? oid : null;

    /// <summary>Whether a statement reaches this table by its name alone.</summary>
    public bool IsVisible(TableName name) =>
        Path.Prepend(TableName.TemporaryNamespace)
            .FirstOrDefault(space => _oidsByName.ContainsKey(TableName.Of(space, name.Table))) == name.Namespace;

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
