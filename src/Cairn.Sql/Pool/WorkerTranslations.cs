using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Cairn.Sql.Dialect;
using Cairn.Sql.Execution;
using Cairn.Tables;
using Cairn.Tables.Engine;
using Cairn.Tables.Schemas;

namespace Cairn.Sql.Pool;

/// <summary>Has one worker translate the statements of the PostgreSQL port, and keeps the results.</summary>
/// <remarks>
/// Invariant: a key has the statement, its dialect and zone, and the columns of all views that the worker has.
/// </remarks>
internal sealed class WorkerTranslations(WorkerProcess worker)
{
    private const long CacheBytes = 2 << 20;

    private readonly LruCache<TranslatedQuery> _known = new(CacheBytes);
    private readonly List<object> _sources = [];
    private readonly Dictionary<string, SourceTraits> _traits = [];

    public void ClearSources() => _sources.Clear();

    /// <summary>Notes the declared types and the primary keys of the next statement's tables.</summary>
    public void SetTables(QueryJob job)
    {
        _traits.Clear();
        foreach ((TableReference table, TableScan scan) in job.Statement.Tables.Zip(job.Scans))
        {
            IReadOnlyList<Column> key = scan.HasUniqueIds ? KeyColumns.Of(scan.Columns) : [];
            AddTraits(table.View, SourceTraits.Of(scan.Columns, key));
        }
    }

    /// <summary>Notes a view that the worker has defined for the next statement.</summary>
    /// <param name="view">Its name.</param>
    /// <param name="shape">Anything whose JSON determines the names and types of its columns.</param>
    public void AddSource(string view, object shape) => _sources.AddRange(view, shape);

    /// <summary>Returns the SQL of a view in DuckDB's dialect. Its warnings were shown when it was created.</summary>
    public async Task<string> TranslateAsync(NamedQuery view, CancellationToken cancellationToken)
    {
        if (view.Original is not { Dialect.IsPostgres: true } original)
        {
            AddTraits(view.View, SourceTraits.Of(view.Columns, []));
            return view.Sql;
        }

        TranslationJob job = new(original.Sql, original.Dialect with { IsLenient = true }) { IsStored = true };
        TranslatedQuery translated = await TranslateAsync(job, cancellationToken);
        AddTraits(view.View, SourceTraits.Of(translated.Columns));
        return translated.Sql ?? view.Sql;
    }

    /// <summary>Returns the job with its statement in DuckDB's dialect, and reports the warnings.</summary>
    public async Task<QueryJob> TranslateAsync(QueryJob job, CancellationToken cancellationToken)
    {
        Statement statement = job.Statement;
        if (!statement.Dialect.IsPostgres)
        {
            return job;
        }

        TranslationJob request = new(statement.Source ?? statement.Sql, statement.Dialect)
        {
            IsDescribing = job.Parameters.Count == 0,
            IsForClient = !job.IsWritten,
            IsStored = job.Format == ResultFormat.Parquet,
            HasBackslashInParameters = job.Parameters.Any(value =>
                value.ValueKind == JsonValueKind.String && value.GetString()!.Contains('\\')),
        };
        TranslatedQuery translated = await TranslateAsync(request, cancellationToken);
        foreach (string warning in translated.Warnings)
        {
            job.Warn(warning);
        }

        return translated.Sql is null
            ? job
            : job with { Statement = statement with { Sql = translated.Sql, Translated = translated.Columns } };
    }

    private void AddTraits(string view, SourceTraits traits) =>
        _traits[SqlText.QualifiedName(view).ToLowerInvariant()] = traits;

    private async Task<TranslatedQuery> TranslateAsync(TranslationJob job, CancellationToken cancellationToken)
    {
        string hash = Convert.ToHexString(SHA256.HashData(JsonText.Encode(_sources)));
        string request = JsonText.EncodeText(job with { Traits = _traits, ViewsHash = hash });
        if (_known.Find(request) is { } known)
        {
            return known;
        }

        string answer = (await worker.CallAsync(new(WorkerAction.Translate, request), cancellationToken)).Texts[0];
        TranslatedQuery translated = JsonText.Decode<TranslatedQuery>(Encoding.UTF8.GetBytes(answer), "A translation");
        return _known.Put(request, translated, sizeof(char) * answer.Length);
    }
}
