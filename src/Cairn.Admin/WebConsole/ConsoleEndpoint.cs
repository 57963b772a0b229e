using System.Reflection;
using Cairn.Admin.Calls;
using Cairn.Admin.Routing;
using Cairn.Admin.TableAccess;
using Cairn.Client.Admin;
using Cairn.Http.Authentication;
using Cairn.Http.Hosting;
using Cairn.Http.Targets;
using Cairn.S3.Pipeline;
using Cairn.S3.Requests;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Cairn.Admin.WebConsole;

/// <summary>The port of the web console: its page, and the admin API and the S3 API for whoever is signed in.</summary>
/// <remarks>
/// Invariants: a session counts here alone, and here nothing else counts. What changes anything carries a header that a page of another
/// origin cannot send without asking first, and nobody answers such a question here.
/// Concurrency: any number of requests.
/// </remarks>
public sealed class ConsoleEndpoint
{
    private const string S3Root = "/s3";
    private const string SessionPath = AdminPaths.Root + AdminPaths.Session;

    private readonly RequestPipeline _requests;
    private readonly AdminEndpoint _admin;
    private readonly SessionEndpoint _signIn;
    private readonly SessionEndpoint _session;
    private readonly ConsoleS3Endpoint _s3;
    private readonly ConsoleTablesEndpoint _tables;
    private readonly Lazy<PageFiles> _page;
    private readonly ConsoleRoot _root;

    /// <param name="requests">Lets in who is signed in.</param>
    /// <param name="services">What the operations work on.</param>
    /// <param name="page">Holds the files of the page; null: there are none.</param>
    /// <param name="root">Where browsers see the console.</param>
    public ConsoleEndpoint(RequestPipeline requests, AdminServices services, Assembly? page, ConsoleRoot root)
    {
        // Here no host names a bucket.
        HostStyle hosts = new([]);
        _requests = requests;
        _admin = new AdminEndpoint(hosts, services, AdminTable.Protocol);
        _signIn = new SessionEndpoint(services, isSignIn: true);
        _session = new SessionEndpoint(services, isSignIn: false);
        _s3 = new ConsoleS3Endpoint(new S3Endpoint(hosts));
        _tables = new ConsoleTablesEndpoint(services);
        _page = new Lazy<PageFiles>(() => new PageFiles(page, root));
        _root = root;
    }

    /// <summary>Answers one request.</summary>
    public Task HandleAsync(HttpContext context)
    {
        _root.Strip(context);
        IHttpRequestFeature request = context.Features.GetRequiredFeature<IHttpRequestFeature>();
        string target = request.RawTarget;
        bool isS3 = IsAt(target, S3Root);
        if (!isS3 && !target.StartsWith(AdminPaths.Root, StringComparison.Ordinal))
        {
            return _page.Value.AnswerAsync(context);
        }

        IRequestEndpoint endpoint = isS3 ? _s3
            : target.StartsWith(TableOperations.ConsoleRoot, StringComparison.Ordinal) ? _tables
            : !IsAt(target, SessionPath) ? _admin
            : HttpMethods.IsPost(request.Method) || IsAt(target, AdminPaths.Root + AdminPaths.SessionOpenId) ? _signIn
            : IsAt(target, AdminPaths.Root + AdminPaths.SessionStore) ? _signIn
            : _session;
        if (isS3)
        {
            string rest = target[S3Root.Length..];
            request.RawTarget = rest.StartsWith('/') ? rest : "/" + rest;
        }

        return _requests.HandleAsync(context, RequestGuard.Check(context.Request) is { } refusal
            ? new RefusedEndpoint(endpoint, refusal)
            : endpoint);
    }

    private static bool IsAt(string target, string path) =>
        target.StartsWith(path, StringComparison.Ordinal) && (target.Length == path.Length || target[path.Length] is '/' or '?');
}
