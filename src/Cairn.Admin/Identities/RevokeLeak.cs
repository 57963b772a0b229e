using Cairn.Admin.Calls;
using Cairn.Client.Admin;
using Cairn.Http.Errors;
using Cairn.Security.Identities.Changes;
using Cairn.Security.Identities.Revocation;

namespace Cairn.Admin.Identities;

/// <summary>Ends everything that stems from a leaked user, access key or role, and responds with a report.</summary>
internal static class RevokeLeak
{
    public static async Task<S3Error?> HandleAsync(AdminCall call)
    {
        RevocationRequest request = await call.ReadAsync(IdentityJson.Default.RevocationRequest);
        string? root = request.IsRoot ? call.Identities.RootAccessKey : null;
        string?[] names = [request.User, request.AccessKey, request.Role, root];
        string? source =
            Leak.FindSource(request.User ?? root, request.AccessKey, request.Role, call.Identities.RootAccessKey);
        if (source is null || names.OfType<string>().ToArray() is not [{ Length: > 0 }])
        {
            return S3Error.InvalidRequest.Because("Specify the name of exactly one user, access key or role.");
        }

        if (request.Since > call.Identities.Now)
        {
            return S3Error.InvalidRequest.Because("The time of the leak is in the future. Check its time zone.");
        }

        if (!source.Contains('/', StringComparison.Ordinal))
        {
            call.Demand("admin:DisableUser");
        }

        string callerKey = call.Author.Identity.Session?.Parent ?? call.Author.Credential.AccessKey;
        Leak leak = new(source, request.Since, callerKey) { MayNameKeys = call.May("admin:ListServiceAccounts") };
        IdentityChange change = await EndAsync(call, leak, request.IsDryRun);
        change = change with { Subject = source, Suspects = leak.ListSuspects(change.Before.State) };
        IEnumerable<AccessFinding> untraced = leak.ListUntraced(change, hasOtherSites: call.Services.Site is not null);
        RevocationReport report = await RevocationReports.CreateAsync(call, change, untraced);
        return await call.AnswerAsync(report, IdentityJson.Default.RevocationReport);
    }

    private static async Task<IdentityChange> EndAsync(AdminCall call, Leak leak, bool isDryRun)
    {
        if (!isDryRun)
        {
            return IdentityChange.Of(await call.ChangeAsync(leak.End));
        }

        IdentityEdit copy = await call.CopyIdentitiesAsync();
        if (leak.End(copy) is { } problem)
        {
            throw new S3Exception(problem.ToError());
        }

        return IdentityChange.Preview(copy);
    }
}
