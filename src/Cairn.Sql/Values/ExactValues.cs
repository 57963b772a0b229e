using System.Text;
using System.Text.Json;
using Cairn.Sql.Execution;
using Cairn.Sql.Files;
using Cairn.Sql.Pool;
using Cairn.Sql.Safety;
using Cairn.Tables;
using Cairn.Tables.Engine;
using Cairn.Tables.Parsing;
using Cairn.Tables.Schemas;

namespace Cairn.Sql.Values;

/// <summary>Keeps DuckDB from changing the literals and parameters of a statement and of its views.</summary>
/// <remarks>
/// Purpose: DuckDB converts a text to the type of the other operand, so price = '1.234' would find the price 1.23.
/// Only the binder knows these types. So (1) the statement shows whether there is any risk, (2) DuckDB binds it, with the
/// values in place of the parameters, and returns the plan, and (3) each constant that the plan would change gets an exact type.
/// Invariant: DuckDB binds or runs a changed text only after it has passed <see cref="EditCheck"/>.
/// </remarks>
/// <param name="worker">A worker that has the views of the job.</param>
/// <param name="files">The files of these views, or null if they read stand-ins.</param>
/// <param name="job">The statement.</param>
/// <param name="stop">Interrupts the worker.</param>
internal sealed class ExactValues(WorkerProcess worker, FileLease? files, QueryJob job, CancellationToken stop)
{
    // The definition of a macro, and the text that precedes the SELECT of a view, are shorter than this.
    private const int MarginBytes = 4_096;

    private const string Unchecked =
        "Cairn cannot check whether this statement rounds a text in a comparison. Cast such texts to their type.";

    // The node holds the plan in memory. A constant with its cast takes about 500 bytes.
    private const int MaxPlanBytes = 24 << 20;

    private static readonly JsonDocumentOptions Reading = new() { MaxDepth = 10_000 };

    private bool _hasOtherViews;

    /// <summary>Returns the job to run. The worker then has its views.</summary>
    public async Task<QueryJob> RepairAsync()
    {
        List<NamedQuery> views = [];
        foreach ((int index, NamedQuery view) in job.Statement.Views.Index())
        {
            bool isExact = index < job.Objects.Count || view.IsMaterialized || view.Original is not null;
            views.Add(isExact ? view : await RepairAsync(view));
        }

        EditCheck check = new(job.Statement.Sql, worker.ReadTextAsync);
        StatementText text = await RepairAsync(job.Statement.Syntax, job.Statement.Terms, job.Parameters, check);
        QueryJob repaired = job with { Statement = job.Statement with { Views = views } };
        if (_hasOtherViews || !views.SequenceEqual(job.Statement.Views))
        {
            await worker.Views.DefineAsync(repaired, files, stop);
        }

        if (!text.IsChanged)
        {
            return repaired;
        }

        // DuckDB names a column without an alias after its expression. The names do not depend on the values of the parameters.
        IReadOnlyList<ResultColumn> columns = await DescribeAsync(job.Statement.Sql, [.. job.Parameters.Select(HideRisk)]);
        (string sql, IReadOnlyList<JsonElement> parameters) = text.Build();
        sql = $"SELECT * FROM ({sql}\n) AS result({SqlText.List(columns.Select(column => SqlText.Name(column.Name)))})";
        await check.DemandSafeAsync(sql, stop);
        return repaired with { Statement = repaired.Statement with { Sql = sql }, Parameters = parameters };
    }

    /// <summary>The driver could refuse to convert a value that is going to be replaced.</summary>
    private static JsonElement HideRisk(JsonElement value) =>
        new Constant(value.ToString(), IsText: true).Number is { Places: > 0 } ? JsonElement.Parse("null") : value;

    private async Task<NamedQuery> RepairAsync(NamedQuery view)
    {
        EditCheck check = new(view.Sql, worker.ReadTextAsync);
        StatementText text = await RepairAsync(view.Sql, view.Terms, [], check);
        if (!text.IsChanged)
        {
            return view;
        }

        string sql = text.Build().Sql;
        await check.DemandSafeAsync(sql, stop);
        try
        {
            await DescribeAsync(sql, []);
            return view with { Sql = sql };
        }
        catch (TableException failure) when (failure.Condition == SqlCondition.UndefinedColumn)
        {
            // The view selects a column by the name that DuckDB has derived from the unchanged expression.
            job.Warn("A view may round a text in a comparison. Create it again with an alias for each column.");
            return view;
        }
    }

    private async Task<StatementText> RepairAsync(
        ParsedSql sql, QueryTerms terms, IReadOnlyList<JsonElement> parameters, EditCheck check)
    {
        StatementText text = new(sql, parameters);
        KeepLongNumbers(text);
        ConversionRisks risks = new(job, text, terms);
        if (!text.IsBound || !risks.Exist()) // (1)
        {
            return text;
        }

        await HideTextObjectsAsync();
        int margin = MarginBytes
            + job.Statement.Views.Skip(job.Objects.Count).Select(view => Encoding.UTF8.GetByteCount(view.Sql)).Append(0).Max();
        (string inlined, Dictionary<long, int> tokens, bool isComplete) = text.Inline(margin);
        await check.DemandSafeAsync(inlined, stop);
        using JsonDocument plan = await ReadPlanAsync(new string(' ', margin) + inlined); // (2)
        if (plan.RootElement.GetProperty("error").GetBoolean())
        {
            // Usually the statement is invalid, and fails with its own message when it runs.
            string? kind = plan.RootElement.GetProperty("error_type").GetString();
            if (!isComplete || kind is not ("binder" or "catalog" or "conversion"))
            {
                job.Warn(Unchecked);
            }

            return text;
        }

        new ConversionRepair(text, risks, tokens, job.Warn).Apply(plan.RootElement); // (3)
        return text;
    }

    /// <summary>DuckDB reads a literal as a double if it has an exponent or more than 38 digits.</summary>
    private void KeepLongNumbers(StatementText text)
    {
        for (int index = 0; index < text.Count; index++)
        {
            string token = text[index];
            if (token is not [(>= '0' and <= '9') or '.', ..]
                || (token.Length <= ColumnTypes.MaxPrecision && !token.AsSpan().ContainsAny('e', 'E'))
                || text.FindConstant(index)?.Number is not { IsDouble: false } number)
            {
                continue;
            }

            if (ExactNumber.FindType(number.Trim()) is not null)
            {
                text.Replace(index, Constant.CastToDecimal(number));
            }
            else if (!Int128.TryParse(token, out _) && !UInt128.TryParse(token, out _))
            {
                job.Warn($"A number with more than {ColumnTypes.MaxPrecision} digits is read as a DOUBLE. "
                    + "Write it as a text to keep its digits.");
            }
        }
    }

    /// <summary>DuckDB cannot return a plan that reads CSV or JSON, so empty tables stand in for these objects.</summary>
    private async Task HideTextObjectsAsync()
    {
        if (_hasOtherViews || job.Objects.All(scan => scan.Reference.Options.Format == ObjectFormat.Parquet))
        {
            return;
        }

        _hasOtherViews = true;
        IEnumerable<NamedQuery> views = job.Statement.Views.Select((view, index) =>
            index < job.Objects.Count ? view with { Sql = $"FROM ({view.Sql}) LIMIT 0", IsMaterialized = true } : view);
        await worker.Views.DefineAsync(job with { Statement = job.Statement with { Views = [.. views] } }, files, stop);
    }

    private async Task<JsonDocument> ReadPlanAsync(string sql)
    {
        const string Options = "skip_null := true, skip_empty := true, skip_default := true";
        IReadOnlyList<string> plans = await worker.ReadTextAsync(
            $"WITH plans AS MATERIALIZED (SELECT json_serialize_plan({SqlText.Text(sql)}, {Options})::VARCHAR AS json) "
            + $"FROM plans WHERE strlen(json) <= {MaxPlanBytes}",
            stop);
        if (plans is not [var json])
        {
            throw TableException.LimitExceeded(
                $"The plan of the statement is larger than {MaxPlanBytes >> 20} MiB. Split or simplify the statement.");
        }

        // A plan has NaN and Infinity as bare words, which are not valid JSON.
        json = json.Replace(":NaN", ":0").Replace(":Infinity", ":0").Replace(":-Infinity", ":0");
        return JsonDocument.Parse(json, Reading);
    }

    private async Task<IReadOnlyList<ResultColumn>> DescribeAsync(string sql, IReadOnlyList<JsonElement> parameters) =>
        (await worker.CallAsync(new(WorkerAction.Describe, sql) { Parameters = parameters }, stop)).Columns;
}
