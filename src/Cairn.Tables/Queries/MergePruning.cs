using System.Text.Json;
using Cairn.Tables.Core;
using Cairn.Tables.Engine;
using Cairn.Tables.Iceberg;
using Cairn.Tables.Log;
using Cairn.Tables.Schemas;
using Cairn.Tables.Syntax;

namespace Cairn.Tables.Queries;

/// <summary>Lets a MERGE fetch only the key columns of the files in which no row matches.</summary>
/// <remarks>
/// Steps: (1) a query on the key columns finds the files with matches; (2) the MERGE reads the other columns only from those files.
/// Failure: a source such as a sample can return different rows in (2). A match in another file then fails with the condition
/// UnstableSource before anything is written, and the MERGE runs again without pruning.
/// </remarks>
/// <param name="Keys">The id and the columns of the ON condition.</param>
/// <param name="Matched">The indexes of the target's files that have matches.</param>
internal sealed record MergePruning(IReadOnlyList<string> Keys, IReadOnlySet<int> Matched)
{
    private const string Missed = "The source of the MERGE returned different rows when it was read again.";

    // Reading all columns of smaller files costs less than a second query.
    private const long MinFileBytes = 4 << 20;

    /// <summary>The first WHEN for matched rows.</summary>
    public string Guard => $"WHEN {ChangeJob.FileColumn} NOT IN ({string.Join(", ", Matched.Append(-1))}) "
        + $"THEN {SqlFailure.Raise(SqlCondition.UnstableSource, Missed)}";

    /// <summary>Returns null if the MERGE has to read all files in full.</summary>
    public static async Task<MergePruning?> FindAsync(
        TableCore core, QueryPlanner planner, Command.Merge merge, (TableView View, TargetTable Table) target, QueryRequest request,
        CancellationToken cancellationToken)
    {
        IReadOnlyList<ScanFile> files = (await core.ReadFilesAsync(target.View.State, cancellationToken)).Scans;
        if (files.All(rows => rows.File.SizeBytes <= MinFileBytes)
            || merge.Clauses.Any(clause => clause.Match == MergeMatch.NotMatchedBySource)
            || await planner.InspectAsync($"SELECT 1 FROM {target.Table.From} WHERE ({merge.Condition})", cancellationToken)
                is not { Columns: { } named })
        {
            return null;
        }

        MergePruning keysOnly = new(
            [.. KeyColumns.Of(target.Table.Columns).Select(key => ColumnName.Fold(key.Name)), .. named], new HashSet<int>());
        if (merge.Clauses.All(clause => clause.Match == MergeMatch.NotMatchedByTarget))
        {
            return keysOnly;
        }

        // (1) The engine rejects gaps in the numbers of parameters, so this query mentions them all.
        string parameters = SqlText.List(request.Parameters.Select((_, index) => $"${index + 1}::VARCHAR"));
        Statement search = await planner.InspectAsync(
            $"{ChangeQuery.WithSource(merge)} "
            + $"SELECT coalesce(list(DISTINCT {ChangeJob.FileColumn}), []) AS files, len([{parameters}]) AS unused "
            + $"FROM {target.Table.From} SEMI JOIN {ChangeQuery.Source} AS {SqlText.Name(merge.SourceAlias)} ON ({merge.Condition})",
            cancellationToken);
        ResolvedQuery resolved = await new NameResolver(core, planner, request, target.View).ResolveAsync(search, cancellationToken);
        QueryJob job = keysOnly.Apply(await planner.PlanAsync(resolved, request.Parameters, cancellationToken));
        try
        {
            using QueryOutput output = await core.Parts.Engine.QueryAsync(job, cancellationToken);
            using JsonDocument row = await JsonDocument.ParseAsync(output.Content, cancellationToken: cancellationToken);
            return keysOnly with { Matched = row.RootElement.GetProperty("files").Deserialize<HashSet<int>>()! };
        }
        catch (TableException failure) when (failure.Error == TableError.Invalid && request.Parameters.Count > 0)
        {
            // The parameters may have other types here than in the MERGE, which reports any real error itself.
            return null;
        }
    }

    public QueryJob Apply(QueryJob job) => // (2)
        job with { Scans = [.. job.Scans.Zip(job.Statement.Tables, (scan, use) => use.IsTarget ? Apply(scan) : scan)] };

    private TableScan Apply(TableScan scan) =>
        scan with { Files = [.. scan.Files.Select((rows, index) => Matched.Contains(index) ? rows : rows with { OnlyColumns = Keys })] };
}
