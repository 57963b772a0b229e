using System.Text;
using Cairn.Security.Identities.Records;
using Cairn.Security.Policies;
using Cairn.Security.Policies.Documents;

namespace Cairn.Security.Identities.Changes;

/// <summary>What names, secrets and lists may be. A refusal names the value and what is accepted.</summary>
internal static class IdentityRules
{
    /// <summary>Each policy is compared with every request of whoever has it.</summary>
    public const int MostPoliciesOfOne = 32;

    private const int MostNameLength = 128;

    /// <summary>AWS's figure.</summary>
    private const int MostDescriptionLength = 256;

    /// <summary>Signatures and policies separate what they name with these.</summary>
    private static bool IsAllowed(char letter) => letter is > ' ' and <= '~' and not ('=' or ',' or '/');

    /// <param name="kind">Begins the sentence, such as "The user".</param>
    /// <param name="name">What was asked for.</param>
    /// <param name="least">Fewest characters.</param>
    public static IdentityProblem? CheckName(string kind, string? name, int least) =>
        name is not null && name.Length >= least && name.Length <= MostNameLength && name.All(IsAllowed)
            ? null
            : new IdentityProblem(
                IdentityError.InvalidName,
                $"{kind} '{name}' has an invalid name; accepted: {least} to {MostNameLength} ASCII characters without "
                + "'=', ',', '/' or spaces.");

    /// <summary>Whether an account can have an access key of this name: no two accounts can have the same.</summary>
    public static IdentityProblem? CheckKeyName(Account account, string name)
    {
        bool isOfAccount = AccountKey.TryRead(name, out long owner);
        return isOfAccount == !account.IsStore && (!isOfAccount || owner == AccountKey.NumberOf(account)) ? null
            : account.IsStore ? new IdentityProblem(
                IdentityError.InvalidName, $"The access key {name} has a format that is reserved for other accounts. Choose another one.")
            : new IdentityProblem(
                IdentityError.InvalidName,
                $"The access key cannot be '{name}': the server generates this account's access keys. Omit the name, or use "
                + "'cairn admin user add' if your client always sends one.");
    }

    public static IdentityProblem? CheckSecret(string secret) =>
        secret.Length is >= 8 and <= 128 && secret.All(letter => letter is >= ' ' and <= '~') && secret.Trim().Length == secret.Length
            ? null
            : new IdentityProblem(
                IdentityError.InvalidSecretKey,
                "The secret key is invalid; accepted: 8 to 128 ASCII characters without spaces at either end.");

    public static IdentityProblem? CheckExpiry(DateTimeOffset? expires, DateTimeOffset now) => expires is null || expires > now
        ? null
        : new IdentityProblem(IdentityError.InvalidExpiry, $"The expiry time {expires:u} is in the past; use a future time, or omit it.");

    public static IdentityProblem? CheckDescription(string? description) => (description?.Length ?? 0) <= MostDescriptionLength
        ? null
        : new IdentityProblem(
            IdentityError.InvalidDescription, $"The description is too long; the limit is {MostDescriptionLength} characters.");

    public static IdentityProblem? CheckPolicy(string name, PolicyKind kind, string json)
    {
        _ = PolicyParser.ParseIdentityPolicy(name, kind, Encoding.UTF8.GetBytes(json), out string? problem);
        return problem is null ? null : new IdentityProblem(IdentityError.InvalidPolicy, problem);
    }

    /// <summary>Whether policies can be attached to a user or group.</summary>
    public static IdentityProblem? CheckAttached(IdentityState state, IReadOnlyList<string> names)
    {
        if (names.Count > MostPoliciesOfOne)
        {
            return new IdentityProblem(
                IdentityError.TooMany, $"Cannot attach {names.Count} policies; the limit is {MostPoliciesOfOne} per user or group.");
        }

        // A client can also send a list with null in it.
        return names.Where(name => BuiltInPolicies.Find(name) is null && !state.Policies.ContainsKey(name ?? ""))
            .Select(NoSuchPolicy)
            .FirstOrDefault();
    }

    /// <summary>In a bucket policy, the ARN of a role that does not exist stands for the user with that name.</summary>
    public static IdentityProblem SharedName(string name) =>
        new(IdentityError.InvalidName, $"A user and a role cannot both be named {name}. Choose another name.");

    public static IdentityProblem NoSuchPolicy(string name) =>
        new(IdentityError.NoSuchPolicy, $"There is no policy {name}. See: cairn admin policy list.");

    public static IdentityProblem NoSuchUser(string name) =>
        new(IdentityError.NoSuchUser, $"There is no user {name}. See: cairn admin user list.");

    public static IdentityProblem NoSuchGroup(string name) =>
        new(IdentityError.NoSuchGroup, $"There is no group {name}. See: cairn admin group list.");

    public static IdentityProblem NoSuchAccount(string id) =>
        new(IdentityError.NoSuchAccount, $"There is no account {id}. See: cairn admin account list.");

    public static IdentityProblem NoSuchKey(string name) =>
        new(IdentityError.NoSuchAccessKey, $"There is no access key {name}. See: cairn admin key list.");
}
