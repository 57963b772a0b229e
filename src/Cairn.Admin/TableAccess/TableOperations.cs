using Cairn.Admin.Calls;
using Cairn.Client.Admin;
using Cairn.Http.Errors;
using Cairn.Http.Tables;
using Cairn.S3.Requests;
using Cairn.Security.Policies;
using Cairn.Security.Policies.Actions;

namespace Cairn.Admin.TableAccess;

/// <summary>The operations on tables for users of the store: one for each right, with its action.</summary>
public static class TableOperations
{
    public const string ConsoleRoot = AdminPaths.Root + "tables/";
    public const string CatalogRoot = "/_iceberg/v1/";
    public const string SignedService = "s3tables";

    /// <summary>In the order of TableRight.</summary>
    public static readonly AdminOperation[] Rows =
    [
        new("ReadTables", "*", "tables/", TableActions.ReadAll, HandleAsync),
        new("WriteTables", "*", "tables/", TableActions.WriteAll, HandleAsync),
        new("ManageTables", "*", "tables/", TableActions.ManageAll, HandleAsync),
    ];

    /// <summary>Admits a user who may use some table or query some object. The route then checks the tables that it uses.</summary>
    public static S3Error? Authorize(S3Call call, TableRoutes? routes)
    {
        string path = PathOf(call, out bool isCatalog);
        TableRight? right = routes?.FindRight(call.Request.Method, path, isCatalog);
        call.OtherOperation = Rows[(int)(right ?? TableRight.Read)];
        if (!call.Signature.Identity.Account.IsStore)
        {
            return S3Error.AccessDenied.Because("Only the store's own account can use tables.");
        }

        if (TablePermission.All.OrderBy(permission => permission.Right != right)
            .All(permission => call.Authorize(permission.Action, bucket: "", TableActions.SomeTable) is not null)
            && (isCatalog || right != TableRight.Read || !UserBuckets.MayUseAny(call)))
        {
            return S3Error.AccessDenied;
        }

        if (routes is null)
        {
            return S3Error.NotImplemented.Because("This node does not serve tables. Start it with --tables on.");
        }

        return right is null ? AdminOperation.Unknown : null;
    }

    /// <summary>Returns the admin actions of which the user has at least a part. The console chooses its pages by them.</summary>
    public static IEnumerable<string> FindActions(S3Call call) => TablePermission.All
        .Where(permission => May(call, permission, TableActions.SomeTable))
        .Select(permission => permission.BroaderAction)
        .Distinct();

    internal static async ValueTask<TableUser> DescribeUserAsync(S3Call call, AdminServices services) => new(
        call.Signature.Identity.Name,
        (permission, table) => May(call, permission, table),
        () => AdminCall.RefreshSignerAsync(call, services),
        new TableCredentials(services, call.Options.Region, call.Signature.Signer, call.Signature.Identity.Name).VendAsync)
    {
        Origin = await RecordOriginAsync(call, services),
        MaySetTargets = () =>
            call.Signature.Identity.Account.IsStore && AdminCall.Authorize(call, TableUser.TargetAction) is null,
        MayUseObjects = () => UserBuckets.MayUseAny(call),
        OpenBucketAsync = bucket => UserBuckets.OpenAsync(call, bucket, services.Uploads),
        FindInventoryAsync = (bucket, prefix, token) => InventoryPermissions.FindAsync(call, bucket, prefix, token),
    };

    private static async ValueTask<CallerOrigin?> RecordOriginAsync(S3Call call, AdminServices services)
    {
        if (call.Signature.Signer is not { } signer
            || services.FindIdentities(signer.Identity.Account) is not { } known)
        {
            return null;
        }

        return await StoreOrigin.RecordAsync(
            known, chain => chain.OriginOf(signer), isLasting: false, call.Cancellation);
    }

    /// <summary>Leaves the decision that the audit log records unchanged, because a listing also asks about hidden tables.</summary>
    private static bool May(S3Call call, TablePermission permission, string table)
    {
        AccessDecision recorded = call.Decision;
        bool isAllowed = call.Signature.Identity.Account.IsStore && call.Authorize(permission.Action, bucket: "", table) is null;
        call.Decision = recorded;
        return isAllowed;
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
        bool isSameWay = isCatalog
            && call.Services.PublicAddress?.For(request.Request).Scheme != (request.Request.IsHttps ? "http" : "https");
        TableUser user = await DescribeUserAsync(request, call.Services);
        await call.Services.Tables!.HandleAsync(
            request.Http, new TableRequest(path, isCatalog, user, call.Record, isSameWay ? asked : null));
        return null;
    }
}
