using Cairn.Admin.Calls;
using Cairn.Client.Admin;
using Cairn.Http.Errors;
using Cairn.Security;
using Cairn.Security.Identities;
using Cairn.Security.Policies;
using Cairn.Security.Policies.Acls;
using Cairn.Security.Policies.Actions;

namespace Cairn.Admin.Identities;

/// <summary>Says why a request would be allowed or denied, by the rules that decide real ones.</summary>
internal static class ExplainAccess
{
    public static async Task<S3Error?> HandleAsync(AdminCall call)
    {
        AccessQuestion question = await call.ReadAsync(IdentityJson.Default.AccessQuestion);
        if (question.User is null == question.AccessKey is null)
        {
            return S3Error.InvalidRequest.Because("Specify either a user or an access key.");
        }

        IdentityDirectory directory = await call.ReadIdentitiesAsync();
        (Identity? identity, CallerPolicies? policies, IdentityProblem? problem) =
            directory.FindCaller(question.User, question.AccessKey, call.Identities.Now);
        if (problem is not null)
        {
            return problem.ToError();
        }

        string[] parts = TableActions.HasPrefix(question.Action)
            ? ["", question.Resource.ToLowerInvariant()]
            : question.Resource.Split('/', 2);
        string key = parts.Length > 1 ? parts[1] : "";
        (BucketAccess? bucket, AccessControlList? list) = parts[0].Length == 0 ? default : await call.ReadAccessAsync(parts[0], key);
        AccessDecision decision = AccessRules.Decide(
            new AccessRequest(identity!, question.Action, parts[0], key)
            {
                Policies = policies,
                BucketAccess = bucket,
                ObjectAcl = list,
                Context = new StatedContext(question.Context),
                TablesBucket = call.Request.Options.TablesBucket,
            });
        return await call.AnswerAsync(
            new AccessAnswer(decision.Verdict == AccessVerdict.Allowed, decision.ToString(), decision.Reason.ToString())
            {
                Policy = decision.Policy?.Name,
                Statement = decision.Statement?.Number,
                Sid = decision.Statement?.Sid is { Length: > 0 } sid ? sid : null,
            },
            IdentityJson.Default.AccessAnswer);
    }
}
