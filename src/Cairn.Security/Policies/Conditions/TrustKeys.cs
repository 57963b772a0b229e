namespace Cairn.Security.Policies.Conditions;

/// <summary>The condition keys that only trust policies have.</summary>
internal static class TrustKeys
{
    public const string ExternalId = "sts:ExternalId";
    public const string SessionName = "sts:RoleSessionName";

    /// <summary>Also finds AWS's form of a claim, such as token.actions.githubusercontent.com:sub.</summary>
    /// <param name="name">The key as the policy has it.</param>
    /// <param name="providers">The providers that the statement names.</param>
    public static ConditionKeyUse? Find(string name, IEnumerable<string> providers)
    {
        foreach (string known in (string[])[ExternalId, SessionName])
        {
            if (known.Equals(name, StringComparison.OrdinalIgnoreCase))
            {
                return new ConditionKeyUse(new ConditionKey(known, ConditionType.Text), "");
            }
        }

        int colon = name.LastIndexOf(':');
        string prefix = name[..Math.Max(0, colon)];
        string? provider = providers.FirstOrDefault(
            one => one.Split("://", 2)[^1].Equals(prefix, StringComparison.OrdinalIgnoreCase));
        if (provider is null || ConditionKeys.Find("jwt:" + name[(colon + 1)..], out _) is not { } claim)
        {
            return null;
        }

        return new ConditionKeyUse(claim.Key with { Name = name, FromIdentity = Read }, "");

        ConditionValue Read(in AccessRequest request) =>
            request.Identity.IsFromProvider(provider) ? claim.Read(request) : default;
    }
}
