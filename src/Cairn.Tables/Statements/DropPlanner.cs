using Cairn.Tables.Catalog;
using Cairn.Tables.Core;
using Cairn.Tables.Queries;
using Cairn.Tables.Storage;
using Cairn.Tables.Syntax;

namespace Cairn.Tables.Statements;

/// <summary>Finds everything that a DROP with several names or with CASCADE drops, and in which order.</summary>
/// <remarks>
/// Invariants: a statement that is refused has dropped nothing. The names in the statement are dropped last, so
/// repeating an interrupted statement finds the remaining dependents. No message contains a name that a listing would
/// hide from the caller.
/// Concurrency: nothing is locked. A view that is created meanwhile stays, and its queries fail.
/// </remarks>
internal sealed class DropPlanner(TableCore core, TableAccess access, SqlDialect dialect)
{
    /// <summary>The plan is held in memory, and each drop takes several writes.</summary>
    private const int MaxCascadedDrops = 10_000;

    public async Task<List<DropStep>> PlanAsync(CompoundCommand.DropList list, CancellationToken cancellationToken)
    {
        List<bool> areFound = await StoreCalls.MapAsync(list.Parts, drop => CanDropAsync(drop, cancellationToken));
        ILookup<bool, Command> byFound = list.Parts.Zip(areFound).ToLookup(pair => pair.Second, pair => pair.First);
        Command.DropSchema[] schemas = [.. byFound[true].OfType<Command.DropSchema>()];
        Command[] named = [.. byFound[true].Except(schemas)];
        List<Entry> cascaded = await ListMembersAsync(schemas, list.Cascades, cancellationToken);

        // In DuckDB, a view never prevents a drop.
        if ((list.Cascades || (list.Restricts && dialect.IsPostgres)) && byFound[true].Any())
        {
            HashSet<TableName> dropped = [.. named.Select(NameOf), .. cascaded.Select(entry => entry.Name)];
            cascaded.InsertRange(0, await FindDependentsAsync(dropped, cancellationToken));
        }

        if (list.Restricts && cascaded.Count > 0)
        {
            throw NotEmpty("Other views depend on what the statement would drop. Drop them first, or use CASCADE.");
        }

        if (cascaded.Count > MaxCascadedDrops)
        {
            throw TableException.LimitExceeded(
                $"CASCADE can drop at most {MaxCascadedDrops} tables and views. Drop some of them by name first.");
        }

        // A drop that has no target either fails or does nothing, so it comes first. A namespace that was never created
        // vanishes with its last member.
        return
        [
            .. byFound[false].Select(drop => new DropStep(drop)),
            .. await StoreCalls.MapAsync(cascaded, entry => AuthorizeAsync(entry, cancellationToken)),
            .. named.Select(drop => new DropStep(drop)),
            .. schemas.OrderByDescending(drop => drop.Name.Length)
                .Select(drop => new DropStep(drop with { IfExists = true })),
        ];
    }

    private static TableException NotEmpty(string message) =>
        new(TableError.Conflict, message) { Condition = SqlCondition.DependentObjects };

    private static TableName NameOf(Command drop) =>
        drop is Command.DropTable table ? table.Name : ((Command.DropView)drop).Name;

    private async Task<bool> CanDropAsync(Command drop, CancellationToken cancellationToken) => drop switch
    {
        Command.DropTable table => await core.Names.FindOutlineAsync(table.Name, cancellationToken) is not null,
        Command.DropView view => await core.Names.IsViewAsync(view.Name, cancellationToken),
        Command.DropSchema schema => schema.Name != TableName.DefaultNamespace
            && await core.Namespaces.FindAsync(schema.Name, cancellationToken) is not null,
        _ => throw new ArgumentOutOfRangeException(nameof(drop)),
    };

    private async Task<List<Entry>> ListMembersAsync(
        Command.DropSchema[] schemas, bool cascades, CancellationToken cancellationToken)
    {
        List<Entry> members = [];
        HashSet<string> spaces = [.. schemas.Select(schema => schema.Name)];
        foreach (string space in spaces)
        {
            // PostgreSQL's clients show a nested namespace as an unrelated schema, so its loss would be a surprise.
            List<string> related = await core.Namespaces.ListAsync(space + ".", TableAccess.Full, cancellationToken);
            if (related.Except(spaces).Any(other => TableNamespaces.ParentOf(other) == space))
            {
                throw NotEmpty($"The namespace {space} contains other namespaces. Drop them first.");
            }

            List<TableName> names = await core.Names.ListNamesAsync(space, cancellationToken);
            List<Entry?> found = await StoreCalls.MapAsync(names, name => FindMemberAsync(name, cancellationToken));
            members.AddRange(found.OfType<Entry>());
            if (members.Count > 0 && !cascades)
            {
                throw NotEmpty($"The namespace {space} still has tables or views. Drop them first, or add CASCADE.");
            }
        }

        return members;
    }

    private async Task<Entry?> FindMemberAsync(TableName name, CancellationToken cancellationToken)
    {
        try
        {
            bool isView = await core.Names.IsViewAsync(name, cancellationToken);
            return isView || await core.Names.IsTakenAsync(name, cancellationToken) ? new Entry(name, isView) : null;
        }
        catch (TableException failure) when (failure.Error == TableError.Damaged && !access.May(TableAction.Read, name))
        {
            throw new TableException(
                TableError.Damaged,
                $"The namespace {name.Namespace} contains a damaged table. Ask an administrator to restore it.");
        }
    }

    /// <summary>Returns the other views that read any of the names, directly or not, the most distant first.</summary>
    private async Task<List<Entry>> FindDependentsAsync(HashSet<TableName> dropped, CancellationToken cancellationToken)
    {
        ViewDependencies views = await ViewDependencies.ReadAsync(core, cancellationToken);
        List<Entry> dependents = [];
        for (Queue<TableName> pending = new(dropped); pending.TryDequeue(out TableName? source);)
        {
            TableName[] readers = await views.ListReadersAsync(source, dialect, cancellationToken);
            foreach (TableName reader in readers.Where(dropped.Add))
            {
                dependents.Add(new Entry(reader, IsView: true));
                pending.Enqueue(reader);
            }
        }

        dependents.Reverse();
        return dependents;
    }

    private async Task<DropStep> AuthorizeAsync(Entry entry, CancellationToken cancellationToken)
    {
        string? description = null;
        if (await MaySeeAsync(entry, cancellationToken))
        {
            description = $"the {(entry.IsView ? "view" : "table")} {entry.Name}";
        }

        if (!access.May(TableAction.Drop, entry.Name))
        {
            throw new TableException(
                TableError.Forbidden,
                $"CASCADE would drop {description ?? "a table or view"}, which you do not have permission to drop. "
                + "Nothing was dropped. Ask for a policy that allows it.");
        }

        Command drop = entry.IsView
            ? new Command.DropView(entry.Name, IfExists: true)
            : new Command.DropTable(entry.Name, IfExists: true);
        return new DropStep(drop) { IsCascaded = true, Description = description };
    }

    private async Task<bool> MaySeeAsync(Entry entry, CancellationToken cancellationToken)
    {
        try
        {
            return access.May(TableAction.Read, entry.Name)
                && (await core.Names.FindViewAsync(entry.Name, cancellationToken) is not { } view
                    || await new ViewVisibility(core, access).MaySeeAsync(view, cancellationToken));
        }
        catch (TableException failure) when (failure.Error == TableError.Damaged)
        {
            // Listings show a damaged view to everyone who may read its name.
            return true;
        }
    }

    private sealed record Entry(TableName Name, bool IsView);
}
