using Cairn.Security.Policies.Patterns;

namespace Cairn.Security.Policies.Documents;

/// <summary>The roles that a statement with sts:AssumeRole is about, as patterns of ACCOUNT:role/NAME.</summary>
internal static class RoleResources
{
    public static string PathOf(RoleArn role) => $"{role.Account.Id}:role/{role.Name}";

    /// <summary>Returns null unless a Resource or NotResource element has an ARN that can match a role.</summary>
    public static ResourceSet? Read(List<string> texts, bool isNegated, PolicyTextSyntax variables)
    {
        List<PolicyText> roles = [];
        foreach (string text in texts.Contains("*") ? [] : texts)
        {
            // Stored policies can have malformed ARNs of other services, and must stay readable.
            if (text.Split(':', ResourceSet.ArnParts) is ["arn", _, "iam", _, var account, var resource]
                && (resource.StartsWith("role", StringComparison.Ordinal) || resource.StartsWith('*')))
            {
                string path = $"{(account.Length == 0 ? "*" : account)}:{resource}";
                PolicyText? pattern = PolicyText.Parse(path, variables | PolicyTextSyntax.Wildcards, out string? _);
                roles.AddRange(pattern is null ? [] : [pattern]);
            }
        }

        return roles.Count == 0 ? null : new ResourceSet([.. roles], isNegated);
    }

    /// <summary>Whether a statement that allows sts:AssumeRole does so for every role.</summary>
    public static bool IncludeAll(PolicyStatement statement) =>
        statement is { Roles: null, Resources: null or { IsEverything: true } };

    /// <summary>The key of the request is the path of the role, or empty if the caller assumes no role.</summary>
    public static bool Include(PolicyStatement statement, in AccessRequest request)
    {
        bool isDeny = statement.Effect == PolicyEffect.Deny;
        if (request.Key.Length == 0)
        {
            return statement.NamesAssumeRole;
        }

        return statement.Roles?.Includes(request.Key, request, isDeny) ?? (isDeny || IncludeAll(statement));
    }
}
