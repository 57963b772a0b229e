using Cairn.Tables.Catalog;
using Cairn.Tables.Core;
using Cairn.Tables.Engine;
using Cairn.Tables.Names;
using Cairn.Tables.Parsing;

namespace Cairn.Tables.Queries;

/// <summary>
/// Rewrites the table names of one statement to the form namespace.table, by the search path of its session.
/// </summary>
/// <remarks>
/// Purpose: no later step knows the path. A view stores the rewritten text, so it means the same to every reader.
/// Invariant: a name is looked up only if the caller has some permission on it, so the outcome never depends on a table
/// that the caller may not know of. The statement's own permissions are checked afterwards, on the rewritten names.
/// </remarks>
/// <param name="core">The catalog.</param>
/// <param name="request">The statement, with the caller's path and permissions.</param>
internal sealed class NameQualifier(TableCore core, QueryRequest request)
{
    /// <summary>This bounds the reads of the store, and is more than a query may name.</summary>
    private const int MaxNames = 256;

    private readonly Dictionary<string, string> _found = [];

    public async Task<QueryRequest> QualifyAsync(CancellationToken cancellationToken)
    {
        ParsedSql sql = request.Syntax;
        if (request.SearchPath is not { } path
            || (path.IsDefault && !sql.Mentions(TableName.CatalogName) && !sql.Mentions("recursive")))
        {
            return request;
        }

        List<NameMention> mentions = NameScanner.Scan(sql);
        if (mentions.Find(name => name.IsMisplacedRecursion) is { } misplaced)
        {
            // DuckDB would read a table of that name instead.
            throw TableException.Invalid(
                SqlCondition.InvalidRecursion,
                $"The recursive query {misplaced.Names[0]} may refer to itself only after its last UNION. To read a "
                + "table of that name, add its schema.");
        }

        HashSet<string> tables = [.. mentions.Where(name => name.Use != NameUse.Column).Select(name => name.Names[^1])];
        SqlEdits edits = new();
        foreach (NameMention mention in mentions)
        {
            SqlNode first = mention.Parts[0];
            switch (mention.Use, mention.Names)
            {
                case (not NameUse.Column, [TableName.CatalogName, _, _]):
                case (NameUse.Column, [TableName.CatalogName, _, var owner, ..]) when tables.Contains(owner):
                    edits.Replace(first.Start, mention.Parts[1].Start, " ");
                    break;
                case (_, [var table]) when !path.IsDefault && TableName.IsValidName(table):
                    string space = mention.Use == NameUse.Created
                        ? await ChooseForNewAsync(table, cancellationToken)
                        : await FindAsync(path, table, cancellationToken);
                    edits.Replace(first, $"{SqlText.Name(space)}.{first.Text.Replace('\'', '"')}");
                    break;
            }
        }

        return request with { Syntax = edits.ApplyTo(sql) };
    }

    /// <summary>Lists the namespaces of the path that exist and that the caller may see.</summary>
    public async Task<List<string>> ListPathAsync(CancellationToken cancellationToken)
    {
        List<string> visible = [];
        foreach (string space in request.SearchPath?.Namespaces ?? [TableName.DefaultNamespace])
        {
            if (await IsVisibleAsync(space, cancellationToken))
            {
                visible.Add(space);
            }
        }

        return visible;
    }

    private async Task<bool> IsVisibleAsync(string space, CancellationToken cancellationToken) =>
        space is TableName.DefaultNamespace or SearchPath.PublicNamespace
        || (await core.Namespaces.ListAsync(space, request.Access, cancellationToken)).Contains(space);

    /// <summary>A new table goes into the first namespace of the path that exists, as in PostgreSQL.</summary>
    private async Task<string> ChooseForNewAsync(string table, CancellationToken cancellationToken)
    {
        foreach (string space in request.SearchPath!.Namespaces)
        {
            // A caller that may only create tables cannot list the empty namespace that is meant for them.
            if (await IsVisibleAsync(space, cancellationToken)
                || (request.Access.May(TableAction.Create, TableName.Of(space, table))
                    && await core.Namespaces.FindAsync(space, cancellationToken) is not null))
            {
                return space;
            }
        }

        throw new TableException(
            TableError.NotFound,
            $"No schema of search_path exists. Use CREATE SCHEMA, or write the name as schema.{table}.")
        {
            Condition = SqlCondition.UndefinedSchema,
        };
    }

    private async Task<string> FindAsync(SearchPath path, string table, CancellationToken cancellationToken)
    {
        if (path.TemporaryTables.Contains(table))
        {
            return TableName.TemporaryNamespace;
        }

        if (_found.TryGetValue(table, out string? known))
        {
            return known;
        }

        if (_found.Count == MaxNames)
        {
            throw TableException.LimitExceeded(
                $"A statement can have at most {MaxNames} table names without a schema. Add their schemas.");
        }

        if (path.Namespaces.Count == 0)
        {
            throw new TableException(
                TableError.NotFound, $"There is no table {table} in search_path. Write the name as schema.{table}.");
        }

        _found[table] = await SearchAsync(path, table, cancellationToken);
        return _found[table];
    }

    /// <summary>
    /// If no table is found, the first candidate lets the statement fail, or do nothing, in its usual way.
    /// </summary>
    private async Task<string> SearchAsync(SearchPath path, string table, CancellationToken cancellationToken)
    {
        TableName[] candidates = [.. path.Namespaces.Select(space => TableName.Of(space, table))
            .Where(name => Enum.GetValues<TableAction>().Any(action => request.Access.May(action, name)))];
        foreach (TableName name in candidates.Length > 1 ? candidates : [])
        {
            if (await core.Names.IsTakenAsync(name, cancellationToken))
            {
                return name.Namespace;
            }
        }

        return candidates.FirstOrDefault()?.Namespace ?? path.Namespaces[0];
    }
}
