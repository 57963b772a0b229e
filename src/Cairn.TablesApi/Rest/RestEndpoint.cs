using System.Diagnostics;
using System.Runtime.CompilerServices;
using Cairn.Http.Tables;
using Cairn.Tables;
using Cairn.TablesApi.Access;
using Cairn.TablesApi.Calls;
using Cairn.TablesApi.Contracts;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Cairn.TablesApi.Rest;

/// <summary>Serves the REST routes, on their own port and on the ports of the store.</summary>
/// <remarks>
/// Invariants: the body is not read before the caller is admitted. No answer has a CORS header, so no page of another origin reads one.
/// Failure: an error document, or a broken connection when the answer has begun.
/// </remarks>
internal sealed class RestEndpoint(TableCalls tables)
{
    /// <summary>Finds the right that a request of a store's user needs; null if there is no such route for users.</summary>
    public static TableRight? FindRight(string method, string path, bool isCatalog) =>
        Find(isCatalog ? RouteTable.Catalog : RouteTable.Rows, method, path).Route is { } route
            ? route.Operation == Operation.HealthCheck ? TableRight.Read : Rights.Of(route.Operation)
            : null;

    public Task HandleAsync(HttpContext context)
    {
        string target = context.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget;
        int end = target.IndexOf('?') is >= 0 and int mark ? mark : target.Length;
        (string prefix, Route[] routes) = Has("/api/v1/") ? ("/api/v1/", RouteTable.Rows)
            : Has("/v1/") ? ("/v1/", RouteTable.Rows)
            : Has("/iceberg/v1/") ? ("/iceberg/v1/", RouteTable.Catalog)
            : Has("/openapi/") ? ("/openapi/", RouteTable.Description)
            : ("", []);

        // A connection that is kept would be cut when the node has gone, maybe under the next request.
        if (tables.Health.IsLeaving)
        {
            context.Response.Headers.Connection = "close";
        }

        return ServeAsync(context, routes, target[prefix.Length..end], user: null);

        bool Has(string start) => target.StartsWith(start, StringComparison.Ordinal);
    }

    /// <summary>Serves a user whom the store has authenticated on one of its own ports.</summary>
    public Task HandleAsync(HttpContext context, TableRequest request) =>
        ServeAsync(context, request.IsCatalog ? RouteTable.Catalog : RouteTable.Rows, request.Path, request);

    private static (Route? Route, string[] Values) Find(Route[] routes, string method, string path)
    {
        string[] segments = path.TrimEnd('/').Split('/');
        foreach (Route route in routes)
        {
            if (route.Method == method && route.Match(segments) is { } values)
            {
                return (route, values);
            }
        }

        return (null, []);
    }

    private static BadHttpRequestException Unknown(HttpContext context, Route[] routes, string path)
    {
        string methods = string.Join(
            ", ", routes.Select(route => route.Method).Distinct().Where(each => Find(routes, each, path).Route is not null));
        if (methods.Length == 0)
        {
            return new("There is no such route. /openapi/v1.json lists the routes under /api/v1 and /v1.", StatusCodes.Status404NotFound);
        }

        context.Response.Headers.Allow = methods;
        return new($"This path supports only {methods}.", StatusCodes.Status405MethodNotAllowed);
    }

    private async Task ServeAsync(HttpContext context, Route[] routes, string path, TableRequest? user)
    {
        long start = Stopwatch.GetTimestamp();
        (Route? route, string[] values) = Find(routes, context.Request.Method, path);
        Caller caller = Caller.Nobody;
        // The store records the requests of its users itself.
        StrongBox<ReadOnlyMemory<byte>>? audited =
            user is null && tables.Audit is not null && route?.Operation != Operation.HealthCheck ? new() : null;
        int status;
        try
        {
            caller = route is null ? throw Unknown(context, routes, path)
                : user is null ? await tables.Gate.AdmitAsync(context.Request, route.Operation)
                : Caller.Of(user.User);
            if (user is not null)
            {
                Rights.Demand(caller, route.Operation);
            }

            tables.Health.DemandStarted(route.Operation);
            if (routes == RouteTable.Rows && context.Request.QueryString.HasValue && route.Method != "GET"
                && context.Request.Query.Keys.Except(route.Parameters).FirstOrDefault(name => name != "api_key") is { } unknown)
            {
                throw TableException.Invalid($"This route has no parameter {unknown}. /openapi/v1.json lists its parameters and fields.");
            }

            await route.Handler(new RestCall(context, tables, caller, values)
            {
                Operation = route.Operation,
                Record = audited is null ? user?.Record : document => audited.Value = document,
                StoreAddress = user?.StoreAddress ?? tables.StoreAddress?.For(context.Request),
            });
            status = context.Response.StatusCode;
        }
        catch (Exception failure) when (context.RequestAborted.IsCancellationRequested
            || failure is ConnectionResetException
            || failure.GetBaseException() is ConnectionAbortedException)
        {
            // The client went away: there is nobody to tell, and what failed because of it is no failure.
            context.Abort();
            status = StatusCodes.Status499ClientClosedRequest;
        }
        catch (Exception failure)
        {
            await RefuseAsync(context, Refusal.Of(failure, route?.Operation, tables.Logger), routes == RouteTable.Catalog);
            status = context.Response.StatusCode;
        }

        string label = routes == RouteTable.Catalog ? "/iceberg" : route?.Label ?? "";
        tables.Metrics.CountRequest(route?.Method ?? "", label, status, Stopwatch.GetElapsedTime(start));
        if (audited is not null)
        {
            tables.Audit!(new(context, route?.Operation.ToString(), caller.Name, status, audited.Value, Stopwatch.GetElapsedTime(start)));
        }
    }

    private Task RefuseAsync(HttpContext context, Refusal refusal, bool isCatalog)
    {
        if (context.Response.HasStarted)
        {
            context.Abort();
            return Task.CompletedTask;
        }

        if (refusal.Status == StatusCodes.Status401Unauthorized)
        {
            context.Response.Headers.WWWAuthenticate = "Bearer";
        }
        else if (refusal.Status is StatusCodes.Status429TooManyRequests or StatusCodes.Status503ServiceUnavailable)
        {
            context.Response.Headers.RetryAfter = "1";
        }

        RestCall call = new(context, tables, Caller.Nobody, []);
        return isCatalog
            ? call.AnswerAsync(CatalogRoutes.Render(refusal), refusal.Status)
            : call.AnswerAsync(new Answers.Failure(refusal.Message, refusal.Position), refusal.Status);
    }
}
