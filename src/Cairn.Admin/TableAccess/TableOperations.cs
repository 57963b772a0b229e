using Cairn.Admin.Calls;
using Cairn.Client.Admin;
using Cairn.Http.Errors;
using Cairn.Http.Tables;
using Cairn.S3.Requests;

namespace Cairn.Admin.TableAccess;

/// <summary>The operations on tables for users of the store: one for each right, with its action.</summary>
public static class TableOperations
{
    public const string ConsoleRoot = AdminPaths.Root + "tables/";
    public const string CatalogRoot = "/_iceberg/v1/";

    /// <summary>In the order of TableRight.</summary>
    public static readonly AdminOperation[] Rows =
    [
        new("ReadTables", "*", "tables/", "admin:ReadTables", HandleAsync),
        new("WriteTables", "*", "tables/", "admin:WriteTables", HandleAsync),
        new("ManageTables", "*", "tables/", "admin:ManageTables", HandleAsync),
    ];

    /// <summary>Finds the operation of a request whose signature has been verified, and asks for its action.</summary>
    public static S3Error? Authorize(S3Call call, TableRoutes? routes)
    {
        TableRight? right = routes?.FindRight(call.Request.Method, PathOf(call, out bool isCatalog), isCatalog);
        call.OtherOperation = Rows[(int)(right ?? TableRight.Read)];
        return !call.Signature.Identity.Account.IsStore ? S3Error.AccessDenied.Because("Only the store's own account can use tables.")
            : call.Authorize(AdminOperation.Of(call).Action, bucket: "", key: "")
            ?? (routes is null ? S3Error.NotImplemented.Because("This node does not serve tables. Start it with --tables on.")
                : right is null ? AdminOperation.Unknown
                : null);
    }

    private static string PathOf(S3Call call, out bool isCatalog)
    {
        isCatalog = call.Target.Path.StartsWith(CatalogRoot, StringComparison.Ordinal);
        return call.Target.Path[(isCatalog ? CatalogRoot : ConsoleRoot).Length..].ToString();
    }

    private static async Task<S3Error?> HandleAsync(AdminCall call)
    {
        S3Call request = call.Request;
        string path = PathOf(request, out bool isCatalog);

        // An engine reaches S3 where it reached the catalog, unless a proxy in between has taken TLS off.
        Uri.TryCreate($"{request.Request.Scheme}://{request.Request.Headers.Host}", UriKind.Absolute, out Uri? asked);
        bool isSameWay = isCatalog && call.Services.PublicAddress?.Scheme != (request.Request.IsHttps ? "http" : "https");
        await call.Services.Tables!.HandleAsync(request.Http, new TableRequest(
            path,
            isCatalog,
            call.Author.Identity.Name,
            right => request.MaySee(Rows[(int)right].Action),
            call.Record,
            isSameWay ? asked : null));
        return null;
    }
}
