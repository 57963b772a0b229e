using System.Text.Json;
using System.Text.Json.Nodes;
using Cairn.Tables.Catalog;
using Cairn.Tables.Core;
using Cairn.Tables.Flushing;
using Cairn.Tables.Queries;

namespace Cairn.Tables.IcebergRest;

/// <summary>Iceberg's REST catalog, through which other engines find, create and change tables.</summary>
/// <remarks>Invariant: every operation checks its permission before it looks up a name.</remarks>
public sealed class IcebergCatalog
{
    private const string Namespace = "/v1/{prefix}/namespaces/{namespace}";
    private const string View = Namespace + "/views/{view}";

    private static readonly string[] Endpoints =
    [
        "GET /v1/{prefix}/namespaces", "POST /v1/{prefix}/namespaces", $"GET {Namespace}", $"HEAD {Namespace}", $"DELETE {Namespace}",
        $"POST {Namespace}/properties", $"GET {Namespace}/tables", $"POST {Namespace}/tables", $"GET {Namespace}/tables/{{table}}",
        $"HEAD {Namespace}/tables/{{table}}", $"POST {Namespace}/tables/{{table}}", $"DELETE {Namespace}/tables/{{table}}",
        $"POST {Namespace}/tables/{{table}}/metrics", $"GET {Namespace}/tables/{{table}}/credentials", "POST /v1/{prefix}/tables/rename",
        $"POST {Namespace}/register", $"GET {Namespace}/views", $"POST {Namespace}/views", $"GET {View}", $"HEAD {View}", $"POST {View}",
        $"DELETE {View}", "POST /v1/{prefix}/views/rename",
    ];

    private readonly TableCore _core;
    private readonly QueryPlanner _planner;
    private readonly CatalogNamespaces _namespaces;
    private readonly CatalogTables _tables;

    internal IcebergCatalog(TableCore core, Flusher flusher, QueryPlanner planner)
    {
        (_core, _planner) = (core, planner);
        _namespaces = new CatalogNamespaces(core);
        _tables = new CatalogTables(core, flusher, _namespaces);
    }

    public async Task<CatalogAnswer> AnswerAsync(CatalogRequest request, CancellationToken cancellationToken)
    {
        try
        {
            CatalogAnswer answer = await RouteAsync(request, cancellationToken);
            return request.Method == "HEAD" ? CatalogAnswer.Empty : answer;
        }
        catch (TableException failure)
        {
            // Engines repeat a commit after 409, and delete its files after any answer that is not about an unknown state.
            (int status, string type) = failure.Error switch
            {
                TableError.Invalid => (400, "BadRequestException"),
                TableError.Forbidden => (403, "ForbiddenException"),
                TableError.NotFound when request.Path is [_, _, "tables", _, ..] or ["tables", ..] => (404, "NoSuchTableException"),
                TableError.NotFound when request.Path is [_, _, "views", _] or ["views", ..] => (404, "NoSuchViewException"),
                TableError.NotFound => (404, "NoSuchNamespaceException"),
                TableError.Exists => (409, "AlreadyExistsException"),
                TableError.Conflict when request.Path is ["namespaces", _] => (409, "NamespaceNotEmptyException"),
                TableError.Conflict or TableError.Busy => (409, "CommitFailedException"),
                _ => (500, request.Method == "POST" ? "CommitStateUnknownException" : "InternalServerError"),
            };
            return CatalogAnswer.Error(status, type, failure.Message);
        }
        catch (Exception failure) when (JsonText.IsMalformed(failure))
        {
            return CatalogAnswer.Error(
                400, "BadRequestException", $"The request does not match the Iceberg REST specification: {failure.Message}");
        }
    }

    /// <summary>Clients ask whether any name exists, and take every status but 404 for a failure.</summary>
    private static T Find<T>(Func<T> parse)
    {
        try
        {
            return parse();
        }
        catch (TableException impossible)
        {
            throw new TableException(TableError.NotFound, impossible.Message);
        }
    }

    /// <summary>These are only defaults, so a client's own settings win. The slash at the end keeps a path from being doubled.</summary>
    private static JsonObject StoreSettings(CatalogRequest request) => request.StoreEndpoint is { } endpoint
        ? new() { ["s3.endpoint"] = endpoint.TrimEnd('/') + "/", ["s3.path-style-access"] = "true" }
        : [];

    private Task<CatalogAnswer> RouteAsync(CatalogRequest request, CancellationToken cancellationToken)
    {
        JsonObject Body() => JsonNode.Parse(request.Body.Span)?.AsObject() ?? throw new JsonException("The body is null.");
        TableAccess access = request.Access;
        string Allow(TableAction action, string space)
        {
            access.DemandOnNamespace(action, TableName.CheckNamespace(space));
            return space;
        }

        CatalogViews views = new(_core, _planner, _namespaces, access);
        string[] path = [.. request.Path.Select((step, index) => index == 1 ? RequestFields.JoinLevels(step) : step)];
        return (request.Method == "HEAD" ? "GET" : request.Method, path) switch
        {
            ("GET", ["config"]) => Task.FromResult(CatalogAnswer.Of(new JsonObject
            {
                ["defaults"] = StoreSettings(request),
                ["overrides"] = new JsonObject(),
                ["endpoints"] = new JsonArray([.. Endpoints.Select(endpoint => (JsonNode)endpoint)]),
            })),
            ("GET", ["namespaces"]) => _namespaces.ListAsync(request.Query.GetValueOrDefault("parent"), access, cancellationToken),
            ("POST", ["namespaces"]) => _namespaces.CreateAsync(Body(), access, cancellationToken),
            ("GET", ["namespaces", var space]) =>
                _namespaces.LoadAsync(Find(() => TableName.CheckNamespace(space)), access, cancellationToken),
            ("DELETE", ["namespaces", var space]) => _namespaces.DropAsync(Allow(TableAction.Drop, space), cancellationToken),
            ("POST", ["namespaces", var space, "properties"]) =>
                _namespaces.ChangeAsync(Allow(TableAction.Alter, space), Body(), cancellationToken),
            ("GET", ["namespaces", var space, "tables"]) => _tables.ListAsync(space, access, cancellationToken),
            ("POST", ["namespaces", var space, "tables"]) => _tables.CreateAsync(space, Body(), request, cancellationToken),
            ("GET", ["namespaces", var space, "tables", var table]) =>
                _tables.LoadAsync(Find(() => TableName.Of(space, table)), request, cancellationToken),
            ("GET", ["namespaces", var space, "tables", var table, "credentials"]) =>
                _tables.LoadCredentialsAsync(Find(() => TableName.Of(space, table)), request, cancellationToken),
            ("POST", ["namespaces", var space, "tables", var table]) =>
                _tables.CommitAsync(TableName.Of(space, table), Body(), access, cancellationToken),
            ("DELETE", ["namespaces", var space, "tables", var table]) =>
                _tables.DropAsync(Find(() => TableName.Of(space, table)), request, cancellationToken),
            ("POST", ["namespaces", _, "tables", _, "metrics"]) => Task.FromResult(CatalogAnswer.Empty),
            ("POST", ["tables", "rename"]) => _tables.RenameAsync(Body(), access, cancellationToken),
            ("POST", ["namespaces", var space, "register"]) => _tables.RegisterAsync(space, Body(), request, cancellationToken),
            ("GET", ["namespaces", var space, "views"]) => views.ListAsync(space, cancellationToken),
            ("POST", ["namespaces", var space, "views"]) => views.CreateAsync(space, Body(), cancellationToken),
            ("GET", ["namespaces", var space, "views", var view]) =>
                views.LoadAsync(Find(() => TableName.Of(space, view)), cancellationToken),
            ("POST", ["namespaces", var space, "views", var view]) =>
                views.CommitAsync(TableName.Of(space, view), Body(), cancellationToken),
            ("DELETE", ["namespaces", var space, "views", var view]) =>
                views.DropAsync(Find(() => TableName.Of(space, view)), cancellationToken),
            ("POST", ["views", "rename"]) => views.RenameAsync(Body(), cancellationToken),
            _ => Task.FromResult(CatalogAnswer.Error(
                501, "UnsupportedOperationException", "NotImplemented: this catalog supports only the endpoints listed by GET v1/config.")),
        };
    }
}
