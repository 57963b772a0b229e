namespace Cairn.Security.Policies.Documents;

/// <summary>One entry of a Principal element.</summary>
/// <param name="Reach">What kind of principal it names; None for services of AWS, which never call.</param>
/// <param name="Account">Twelve digits or a canonical id; empty for everybody, and "own" for the account of the bucket.</param>
/// <param name="Name">The user, or the session as its ARN ends; empty for accounts.</param>
internal sealed record Principal(PrincipalReach Reach, string Account = "", string Name = "")
{
    private const int AccountDigits = 12;

    /// <summary>MinIO's ARNs name no account.</summary>
    private const string OwnAccount = "own";
    private const int ArnParts = 6;

    public static Principal Everybody { get; } = new(PrincipalReach.Caller);

    public bool IsEverybody => Reach == PrincipalReach.Caller && Account.Length == 0;

    /// <summary>It names a role or its session. A user of that name also matches, unless the role exists.</summary>
    public bool IsRole { get; private init; }

    public bool HasPath { get; private init; }

    /// <summary>It names an identity provider, and matches all users of that provider.</summary>
    public bool IsProvider { get; private init; }

    /// <summary>Reads an entry of the type Federated.</summary>
    public static Principal? ParseProvider(string text, out string? problem)
    {
        string name = text.Split(":oidc-provider/", 2)[^1];
        if (name.Length == 0 || name.StartsWith("arn:", StringComparison.Ordinal) || name.AsSpan().ContainsAny("*?"))
        {
            problem = $"names {text}, which is not an OpenID Connect provider; write its name or its issuer";
            return null;
        }

        problem = null;
        return new Principal(PrincipalReach.User, OwnAccount, name) { IsProvider = true };
    }

    /// <summary>Reads an entry of the type AWS.</summary>
    public static Principal? Parse(string text, out string? problem)
    {
        problem = null;
        if (text == "*")
        {
            return Everybody;
        }

        if (IsAccount(text))
        {
            return new Principal(PrincipalReach.Account, text);
        }

        string[] parts = text.Split(':', ArnParts);
        if (parts is ["arn", _, "iam" or "sts", "", var account, var resource]
            && (account.Length == 0 || IsAccount(account))
            && !text.AsSpan().ContainsAny('*', '?'))
        {
            account = account.Length == 0 ? OwnAccount : account;
            int slash = resource.IndexOf('/', StringComparison.Ordinal);
            string name = resource[(slash + 1)..];
            string type = slash < 0 ? resource : resource[..slash];
            switch (type)
            {
                case "root" when slash < 0:
                    return new Principal(PrincipalReach.Account, account);
                case "user" or "role" when slash > 0 && name.Length > 0:
                    // A path may stand before the name.
                    return new Principal(PrincipalReach.User, account, name[(name.LastIndexOf('/') + 1)..])
                    {
                        IsRole = type == "role",
                        HasPath = name.Contains('/', StringComparison.Ordinal),
                    };
                case "assumed-role" or "federated-user" when slash > 0 && name.Length > 0:
                    return new Principal(PrincipalReach.Caller, account, resource) { IsRole = type == "assumed-role" };
            }
        }

        problem = $"names {text}, which is not a valid principal; write *, a 12-digit account ID, or an ARN without wildcards "
            + "such as arn:aws:iam::123456789012:user/name";
        return null;
    }

    /// <summary>How closely it names an identity.</summary>
    /// <param name="identity">Who asks.</param>
    /// <param name="owner">Whose the bucket is.</param>
    public PrincipalReach Match(Identity identity, Account owner)
    {
        if (IsEverybody)
        {
            return Reach;
        }

        string account = Account == OwnAccount ? owner.Id : Account;
        if (identity.Kind == IdentityKind.Anonymous
            || (identity.Account.Id != account && identity.Account.CanonicalId != account))
        {
            return PrincipalReach.None;
        }

        bool isNamed = Reach switch
        {
            _ when IsProvider => identity.IsFromProvider(Name),
            _ when IsRole && identity.SharesNameWithRole => false,
            PrincipalReach.Account => true,
            PrincipalReach.User when identity.Role is { } role => IsRole && role == Name,
            PrincipalReach.User => identity.Kind == IdentityKind.User && identity.Name == Name,
            PrincipalReach.Caller => identity.Session is not null && identity.SessionResource == Name,
            _ => false,
        };
        return isNamed ? Reach : PrincipalReach.None;
    }

    private static bool IsAccount(string text) =>
        text.Length == AccountDigits && !text.AsSpan().ContainsAnyExceptInRange('0', '9');
}
