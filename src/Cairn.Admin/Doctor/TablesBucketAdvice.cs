using Cairn.Admin.Calls;
using Cairn.Client.Admin;
using Cairn.S3.Requests;
using Cairn.S3.Settings;
using Cairn.Security;
using Cairn.Security.Identities;
using Cairn.Security.Policies;
using Cairn.Security.Policies.Documents;

namespace Cairn.Admin.Doctor;

/// <summary>Reports a tables bucket that is open to general policies, and who would lose access if it were closed.</summary>
internal static class TablesBucketAdvice
{
    private const string AnyFile = "tables/id/data/file.parquet";

    private static readonly (string Action, string Key)[] Probes =
        [("s3:GetObject", AnyFile), ("s3:PutObject", AnyFile), ("s3:DeleteObject", AnyFile), ("s3:ListBucket", "")];

    public static async Task<Advice[]> FindAsync(AdminCall call)
    {
        string bucket = call.Request.Options.TablesBucket;
        BucketModel model = await BucketLookup.LoadAsync(call.Request, bucket);
        if (model is not { Owner.IsStore: true, Problem: null, Access: not { IsClosed: true } }
            || call.Services.FindIdentities(Account.Store) is not { } identities
            || await identities.LoadAsync(call.Cancellation) is not ({ } directory, _))
        {
            return [];
        }

        string[] affected =
        [
            .. from holder in ListHolders(directory, identities.Now)
               where Probes.Any(probe => AccessOutlook.DependsOnOpenBucket(
                   new AccessRequest(holder.Identity, probe.Action, bucket, probe.Key)
                   {
                       Policies = holder.Policies,
                       BucketAccess = model.Access,
                   }))
               select holder.Label,
        ];
        string loss = affected switch
        {
            [] => "No user, group or access key of the store would lose access.",
            _ when call.Request.MaySee("admin:ListUsers") => $"These would lose S3 access to it: {string.Join(", ", affected)}.",
            _ => "Some users would lose S3 access to it. You need admin:ListUsers to see their names.",
        };
        string advice = "General policies such as readwrite apply to this bucket, and so bypass the permissions on tables. "
            + "Close it with 'cairn admin tables close-bucket'. Its own policy, ACLs, replication and event rules stay in effect, "
            + $"so review them. {loss}";
        return [new Advice("tablesBucketOpen", $"Bucket {bucket}", advice, Diagnosis.Warn)];
    }

    /// <summary>Groups are included because an identity provider can put its users into them.</summary>
    private static IEnumerable<(string Label, Identity Identity, CallerPolicies? Policies)> ListHolders(
        IdentityDirectory directory, DateTimeOffset now)
    {
        foreach (string user in directory.State.Users.Keys.Order(StringComparer.Ordinal))
        {
            (Identity? identity, CallerPolicies? policies, _) = directory.FindCaller(user, accessKey: null, now);
            yield return ($"user {user}", identity!, policies);
        }

        foreach (string group in directory.State.Groups.Keys.Order(StringComparer.Ordinal))
        {
            PolicyDocument[] policies = [.. directory.State.Groups[group].Policies.Select(directory.FindPolicy).OfType<PolicyDocument>()];
            yield return ($"group {group}", new Identity(IdentityKind.User, "") { Groups = [group] }, new CallerPolicies(policies));
        }

        foreach (string name in directory.State.Roles.Keys.Order(StringComparer.Ordinal))
        {
            KnownRole role = directory.FindRole(name)!;
            yield return ($"role {name}", role.Identity, new CallerPolicies(role.Policies));
        }

        foreach (string key in directory.State.AccessKeys.Where(pair => pair.Value.Owner.Length == 0).Select(pair => pair.Key))
        {
            (Identity? identity, CallerPolicies? policies, _) = directory.FindCaller(user: null, key, now);
            yield return ($"root's access key {key}", identity!, policies);
        }
    }
}
