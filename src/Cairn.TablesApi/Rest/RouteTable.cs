using Cairn.Client.Sql;
using Cairn.Import;
using Cairn.Tables;
using Cairn.TablesApi.Access;
using Cairn.TablesApi.Calls;
using Cairn.TablesApi.Contracts;
using Microsoft.AspNetCore.Http;

namespace Cairn.TablesApi.Rest;

/// <summary>All routes. To add one: a member of Operation, its right in Rights, and a row here. See docs/tables/api.md.</summary>
internal static class RouteTable
{
    /// <summary>Behind /api/v1/, /v1/ and the console's prefix. The most frequent come first.</summary>
    public static readonly Route[] Rows =
    [
        .. new[] { "data/write", "data" }.Select(path => Json<Requests.Write, Answers.Written>(
            "POST", path, Operation.WriteData, "Writes one row.", RowRoutes.WriteAsync)),
        .. new[] { "data/write/batch", "data/batch" }.Select(path => new Route(
            "POST", path, Operation.WriteData, "Writes up to 10,000 rows.", RowRoutes.WriteBatchAsync)
        {
            Takes = typeof(Requests.WriteBatch), Gives = typeof(Answers.BatchWritten),
        }),
        .. new[] { "data/query", "query" }.Select(path => new Route(
            "POST", path, Operation.QueryData, "Runs one SQL statement.", QueryRoutes.QueryAsync)
        {
            Takes = typeof(Requests.Query), Gives = typeof(Answers.Page), Parameters = ["format"],
        }),
        new("GET", "health", Operation.HealthCheck, "Reports whether the node is ready; 503 if not.", CheckHealthAsync)
        {
            Gives = typeof(Answers.Health),
        },
        new("HEAD", "health", Operation.HealthCheck, "Like GET, but without a response body.", CheckHealthAsync),
        Plain("DELETE", "queries/{id}", Operation.CancelQuery, "Cancels the statement with this query_id.", QueryRoutes.CancelAsync),
        new("GET", "data/{table}/{id}", Operation.GetData, "Reads the row with this id.", RowRoutes.GetAsync),
        Json<Requests.Update, Answers.Done>("PUT", "data/{table}/{id}", Operation.UpdateData, "Updates a row.", RowRoutes.UpdateAsync),
        Json<Requests.Update, Answers.Done>("PUT", "data", Operation.UpdateData, "Updates a row.", RowRoutes.UpdateAsync),
        Plain("DELETE", "data/{table}/{id}", Operation.DeleteData, "Deletes the rows with this id.",
            call => call.Tables.Rows.DeleteAsync(call.Values[0], [call.Values[1]], call.Caller, call.Cancellation)),
        Json<Requests.Delete, Answers.Deleted>("DELETE", "data", Operation.DeleteData, "Deletes the rows with these ids.",
            (call, request) => call.Tables.Rows.DeleteAsync(request.Table, request.Ids, call.Caller, call.Cancellation)),
        Plain("GET", "tables", Operation.ListTables, "Lists tables.",
            call => call.Tables.Definitions.ListAsync(call.Query("pattern"), call.Caller, call.Cancellation))
            with { Parameters = ["pattern"] },
        Json<Requests.CreateTable, Answers.Done>("POST", "tables", Operation.CreateTable, "Creates a table.",
            (call, request) => call.Tables.Definitions.CreateAsync(request, call.Caller, call.Cancellation)),
        Plain("GET", "tables/{table}", Operation.GetTable, "Describes a table.",
            call => call.Tables.Definitions.DescribeAsync(call.Values[0], call.Caller, call.Cancellation)),
        Plain("DELETE", "tables/{table}", Operation.DeleteTable, "Drops a table.",
            call => call.Tables.Definitions.DropAsync(
                call.Values[0], call.Flag("if_exists"), call.Flag("cascade"), call.Caller, call.Cancellation))
            with { Parameters = ["if_exists", "cascade"] },
        Json<Requests.AlterTable, Answers.Done>("POST", "tables/{table}/schema", Operation.AlterTable, "Changes columns.",
            (call, request) => call.Tables.Definitions.AlterAsync(call.Values[0], request, call.Caller, call.Cancellation)),
        Json<TableConfig, Answers.Done>("PUT", "tables/{table}/config", Operation.ConfigureTable, "Changes the given table settings.",
            (call, request) => call.Tables.Definitions.ConfigureAsync(call.Values[0], request, call.Caller, call.Cancellation)),
        Plain("POST", "tables/{table}/load", Operation.LoadFile, "Loads the request body: CSV, TSV, JSON, JSON lines, Excel or Parquet.",
            call => call.Tables.Loads.LoadAsync(
                call.Values[0], call.Http.Request, ImportOptions.Parse(call.Query), call.Caller, call.Cancellation))
            with { Parameters = ImportFlags.Parameters },
        Plain("POST", "tables/{table}/preview", Operation.LoadFile, "Shows the columns and first rows that a file would give a new table.",
            call => call.Tables.Loads.PreviewAsync(
                call.Values[0], call.Http.Request, ImportOptions.Parse(call.Query), call.Caller, call.Cancellation))
            with { Parameters = ImportFlags.Parameters },
        Plain("POST", "tables/{table}/compact", Operation.FoldTable, "Merges small files now.",
            call => call.Tables.Definitions.CompactAsync(call.Values[0], call.Caller, call.Cancellation)),
        Plain("POST", "tables/{table}/fold", Operation.FoldTable, "Flushes the log to Parquet now.",
            call => call.Tables.Definitions.FlushAsync(call.Values[0], call.Caller, call.Cancellation)),
        Plain("GET", "sources", Operation.ListSources, "Lists Kafka sources.", SourceRoutes.ListAsync),
        Plain("GET", "sources/{name}", Operation.GetSource, "Returns the state and the lag of a Kafka source.",
            call => call.Tables.Service.Sources.DescribeAsync(call.Values[0], call.Cancellation)),
        Plain("PUT", "sources/{name}", Operation.PutSource, "Adds a Kafka source, or replaces its connection settings and mapping.",
            SourceRoutes.PutAsync) with { Takes = typeof(Requests.PutSource) },
        Plain("POST", "sources/{name}/pause", Operation.PauseSource, "Pauses a Kafka source.", SourceRoutes.PauseAsync),
        Json<Requests.ResumeSource, Answers.Done>("POST", "sources/{name}/resume", Operation.ResumeSource,
            "Resumes a paused or stopped Kafka source.", SourceRoutes.ResumeAsync),
        Plain("DELETE", "sources/{name}", Operation.RemoveSource, "Removes a Kafka source, and keeps its tables.",
            SourceRoutes.RemoveAsync),
        Json<Requests.BackUp, Answers.BackedUp>("POST", "metadata/backup", Operation.BackupMetadata, "Backs up the catalog.",
            (call, _) => call.Tables.Backups.BackUpAsync(call.Cancellation)),
        Json<Requests.Restore, Answers.Restored>("POST", "metadata/restore", Operation.RestoreMetadata, "Restores the catalog.",
            (call, request) => call.Tables.Backups.RestoreAsync(request, call.Cancellation)),
        Plain("GET", "metadata/backups", Operation.ListBackups, "Lists backups, newest first.", call => call.Tables.Backups.ListAsync(
            int.TryParse(call.Query("days") ?? "0", out int days) ? days : throw TableException.Invalid("days must be an integer."),
            call.Cancellation)) with { Parameters = ["days"] },
        Plain(
            "GET", "metadata/status", Operation.GetMetadataStatus,
            "Returns the backup settings and the times of the last and next backups.",
            call => call.Tables.Backups.ReadStateAsync(call.Cancellation)),
        Plain(
            "GET", "status", Operation.GetStatus, "Returns the status of table logs, nodes and Kafka sources.",
            call => call.Tables.Node.ReadStatusWithSourcesAsync(call.Cancellation)),
        Plain("GET", "metrics", Operation.GetMetrics, "Returns this node's metrics.",
            call => Task.FromResult(call.Tables.Node.GetFigures())),
        Json<Requests.SignIn, Answers.Token>("POST", "auth/token", Operation.GetToken, "Issues tokens for an API key.",
            (call, request) => call.Tables.Gate.SignInAsync(request.ApiKey, request.ApiSecret, call.Cancellation)),
        Json<Requests.Refresh, Answers.Token>(
            "POST", "auth/refresh", Operation.RefreshToken, "Exchanges a single-use refresh token for new tokens.",
            (call, request) => call.Tables.Gate.Tokens.RefreshAsync(request.RefreshToken, call.Cancellation)),
        Json<Requests.Revoke, Answers.Done>("DELETE", "auth/token", Operation.RevokeToken, "Revokes a token on all nodes.",
            (call, request) => call.Tables.Gate.Tokens.RevokeAsync(request.Token, call.Cancellation)),
    ];

    /// <summary>Behind /iceberg/v1/ and /_iceberg/v1/.</summary>
    public static readonly Route[] Catalog =
    [
        new("POST", "oauth/tokens", Operation.GetToken, "", CatalogRoutes.IssueTokenAsync),
        CatalogRoutes.Forward("GET", "{path}", Operation.ReadCatalog),
        CatalogRoutes.Forward("HEAD", "{path}", Operation.ReadCatalog),
        CatalogRoutes.Forward("POST", "namespaces/{namespace}/tables/{table}/metrics", Operation.ReadCatalog),
        CatalogRoutes.Forward("POST", "namespaces/{namespace}/tables/{table}", Operation.CommitToCatalog),
        CatalogRoutes.Forward("POST", "namespaces/{namespace}/tables", Operation.CreateTable),
        CatalogRoutes.Forward("POST", "namespaces/{namespace}/views", Operation.CreateTable),
        CatalogRoutes.Forward("POST", "namespaces/{namespace}/views/{view}", Operation.AlterTable),
        CatalogRoutes.Forward("POST", "{path}", Operation.ChangeCatalog),
        CatalogRoutes.Forward("DELETE", "{path}", Operation.ChangeCatalog),
    ];

    /// <summary>Behind /openapi/.</summary>
    public static readonly Route[] Description = [new("GET", "v1.json", Operation.GetOpenApi, "", TablesOpenApi.AnswerAsync)];

    private static Route Json<TRequest, TAnswer>(
        string method, string path, Operation operation, string summary, Func<RestCall, TRequest, Task<TAnswer>> handle)
        where TRequest : new() =>
        new(method, path, operation, summary, async call => await call.AnswerAsync(await handle(call, await call.ReadAsync<TRequest>())))
        {
            Takes = typeof(TRequest), Gives = typeof(TAnswer),
        };

    private static Route Plain<T>(string method, string path, Operation operation, string summary, Func<RestCall, Task<T>> handle) =>
        new(method, path, operation, summary, async call => await call.AnswerAsync(await handle(call))) { Gives = typeof(T) };

    private static async Task CheckHealthAsync(RestCall call)
    {
        Answers.Health health = await call.Tables.Node.CheckAsync();
        await call.AnswerAsync(
            health, health.Status == NodeCalls.Healthy ? StatusCodes.Status200OK : StatusCodes.Status503ServiceUnavailable);
    }
}
