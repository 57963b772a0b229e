using Cairn.Primitives.Inventory;
using Cairn.Tables.Catalog;
using Cairn.Tables.Engine;

namespace Cairn.Tables.Inventory;

/// <summary>The inventories and journals that one query reads, as its caller may see them.</summary>
/// <remarks>Invariant: permissions are checked first, so a refusal does not reveal whether a bucket or its tables exist.</remarks>
internal sealed class InventoryPlan
{
    /// <summary>Each reference may load a log and materialize a table.</summary>
    private const int MaxReferences = 8;

    private readonly OrderedDictionary<string, TableScan> _scans = [];
    private readonly List<NamedQuery> _views = [];
    private readonly HashSet<string> _columns = [];

    public List<InventoryRead> Reads { get; } = [];

    public static async Task<InventoryPlan> ResolveAsync(
        InventoryFiles files, Statement statement, TableAccess caller, DateTimeOffset now, CancellationToken cancellationToken)
    {
        if (statement.Inventories.Count > MaxReferences)
        {
            throw TableException.Invalid($"A statement can read at most {MaxReferences} inventories and journals.");
        }

        InventoryPlan plan = new();
        Dictionary<string, InventoryRoot> roots = [];
        foreach (InventoryReference reference in statement.Inventories)
        {
            InventoryAccess access = await AuthorizeAsync(reference, caller, cancellationToken);
            if (access.Model is not { } model || (!reference.IsJournal && model.InventoryId is null))
            {
                throw new TableException(TableError.NotFound, $"The bucket {reference.Bucket} does not exist or does not keep this table. "
                    + $"Run 'cairn admin inventory enable {reference.Bucket}'.");
            }

            InventoryRoot root = roots[model.Id] =
                roots.GetValueOrDefault(model.Id) ?? await files.ReadRootAsync(model.Id, cancellationToken);
            Check(reference, access, root);
            TableScan scan = await files.OpenAsync(model.Id, reference.IsJournal, root.RunsOf(reference.IsJournal), cancellationToken);
            string stored = $"{InventoryReference.Schema}.{scan.TableId}";
            InventoryView view = new(reference, access, root);
            plan._scans[stored] = scan;
            plan._views.Add(view.Define(SqlText.QualifiedName(stored), statement.Columns, now));
            plan._columns.UnionWith(view.StoredColumns);
            plan.Reads.Add(new InventoryRead(reference.Bucket, reference.Prefix, InventoryRead.DigestOf(access)));
        }

        return plan;
    }

    /// <summary>Checks only the caller's permissions. The bucket and its tables need not exist.</summary>
    /// <exception cref="TableException">Forbidden: the caller may not read the inventory or the journal.</exception>
    public static async Task DemandAsync(
        InventoryFiles files, InventoryReference reference, TableAccess caller, CancellationToken cancellationToken)
    {
        InventoryAccess access = await AuthorizeAsync(reference, caller, cancellationToken);
        if (reference.IsJournal && access.Model is { } model)
        {
            DemandVersions(reference, access, await files.ReadRootAsync(model.Id, cancellationToken));
        }
    }

    public QueryJob AddTo(QueryJob job) => Reads.Count == 0 ? job : job with
    {
        Scans = [.. job.Scans, .. _scans.Values],
        Statement = job.Statement with
        {
            Tables = [.. job.Statement.Tables, .. _scans.Keys.Select(view => new TableReference(view, view, null, null, []))],
            Views = [.. _views, .. job.Statement.Views],
            Columns = job.Statement.Columns?.Union(_columns).ToArray(),
        },
    };

    private static async Task<InventoryAccess> AuthorizeAsync(
        InventoryReference reference, TableAccess caller, CancellationToken cancellationToken)
    {
        if (caller.Inventories is not { } find)
        {
            throw new TableException(
                TableError.Forbidden, "Only users of the store can query inventories and journals. Sign in with an access key.");
        }

        // The messages do not name the bucket, because the reference may come from a view.
        InventoryAccess access = await find(reference.Bucket, reference.Prefix, cancellationToken);
        return access.Listing switch
        {
            { Current: null } or { Versions: null } => throw new TableException(TableError.Forbidden, "Your permission to list the "
                + "bucket depends on a pattern in s3:prefix. Pass a prefix that you may list as the second argument."),
            { Current.IsEmpty: true, Versions.IsEmpty: true } => throw new TableException(
                TableError.Forbidden, "You do not have permission to list these keys. Ask for a policy that allows s3:ListBucket."),
            _ => access,
        };
    }

    private static void Check(InventoryReference reference, InventoryAccess access, InventoryRoot root)
    {
        if (reference.IsJournal ? root.Since != access.Model!.Since : !root.HasCompleteInventory(access.Model!))
        {
            throw new TableException(TableError.Conflict, $"The table of {reference.Bucket} is still being created or backfilled. "
                + $"Wait until 'cairn admin inventory status {reference.Bucket}' shows ACTIVE.");
        }

        DemandVersions(reference, access, root);
    }

    private static void DemandVersions(InventoryReference reference, InventoryAccess access, InventoryRoot root)
    {
        if (reference.IsJournal && root.HasVersions && access.Listing.Versions!.IsEmpty)
        {
            throw new TableException(
                TableError.Forbidden, "The journal of a versioned bucket needs s3:ListBucketVersions. Ask for a policy that allows it.");
        }
    }
}
