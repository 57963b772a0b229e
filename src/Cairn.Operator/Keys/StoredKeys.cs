using System.Net;
using System.Security.Cryptography;
using System.Text.Json;
using Cairn.Client.Admin;
using Cairn.Operator.Connections;
using Cairn.Operator.Resources;

namespace Cairn.Operator.Keys;

/// <summary>Changes the keys that a store has for one AccessKey.</summary>
internal sealed class StoredKeys(AdminClient admin, Resource resource, string cluster)
{
    /// <summary>The reason of an AccessKey whose key the store does not accept or does not create.</summary>
    public const string KeyRefused = "KeyRefused";

    // As long as a secret key of AWS. In hexadecimal digits, that is 160 bits.
    private const int SecretKeyLength = 40;

    private const string UserPolicy = "readwrite";

    /// <summary>
    /// Gives the keys the policy, or revokes them if it is null, and revokes those of earlier resources of this name.
    /// </summary>
    /// <returns>The keys that remain, including the disabled ones that block this resource.</returns>
    public async Task<KeyReport[]> RestrictAsync(JsonElement? policy, CancellationToken cancellationToken)
    {
        KeyReport[] all = await admin.ListKeysAsync(cancellationToken);
        KeyReport[] own = [.. all.Where(key => IssuedKeys.BelongsTo(key, resource.Uid))];
        KeyReport[] namesakes = [.. all.Where(key => IssuedKeys.FindResource(key) == resource.Key).Except(own)];
        List<KeyReport> revoked = [.. namesakes.Where(key => IssuedPolicy.FindCluster(key.Policy) == cluster)];
        List<KeyReport> remaining = [];
        foreach (KeyReport key in own)
        {
            bool isKept = policy is not null && await TrySetPolicyAsync(key, policy.Value, cancellationToken);
            (isKept ? remaining : revoked).Add(key);
        }

        foreach (KeyReport key in revoked)
        {
            await IssuedKeys.RevokeAsync(admin, key, cluster, cancellationToken);
        }

        // A disabled key of another cluster blocks a resource that was restored here, but not one that has a key.
        IEnumerable<KeyReport> others = own.Length == 0 ? namesakes : revoked;
        return [.. remaining, .. others.Where(IssuedKeys.IsBlocked)];
    }

    /// <summary>Creates or repairs the user who has the keys.</summary>
    /// <exception cref="ResourceException">An administrator has disabled the user.</exception>
    public async Task EnsureUserAsync(CancellationToken cancellationToken)
    {
        UserReport[] users = await admin.ListUsersAsync(cancellationToken);
        if (Array.Find(users, other => other.Name == IssuedKeys.User) is not { } user)
        {
            await AddUserAsync(cancellationToken);
        }
        else if (!user.IsEnabled || user.Expires < DateTimeOffset.UtcNow)
        {
            throw new ResourceException(
                "KeyDisabled", $"The user {user.Name} is disabled or has expired. An administrator must enable it.");
        }
        else if (user is { Policies.Count: 0, Groups.Count: 0 })
        {
            // Any other policy stays, because an administrator can use it to narrow all keys.
            await admin.AttachPolicyAsync(new() { Policy = UserPolicy, User = user.Name }, cancellationToken);
        }
    }

    /// <summary>Removes the keys that the plan omits, and has the store end the overlap, so that it ends without the operator.</summary>
    public async Task RetireAsync(KeyReport[] keys, KeyPlan plan, CancellationToken cancellationToken)
    {
        foreach (KeyReport key in keys.Where(key => key != plan.Current && key != plan.Previous))
        {
            await IssuedKeys.RevokeAsync(admin, key, cluster, cancellationToken);
        }

        if (plan.Previous is { } previous && previous.Expires != plan.OverlapEnd)
        {
            await admin.EditKeyAsync(new KeyRequest { AccessKey = previous.AccessKey, Expires = plan.OverlapEnd }, cancellationToken);
        }
    }

    /// <summary>Creates a key, and returns its secret key.</summary>
    public async Task<string> CreateAsync(JsonElement policy, CancellationToken cancellationToken)
    {
        string secretKey = RandomNumberGenerator.GetHexString(SecretKeyLength, lowercase: true);
        KeyRequest request = new()
        {
            AccessKey = IssuedKeys.ComputeId(resource.Uid, secretKey),
            SecretKey = secretKey,
            User = IssuedKeys.User,
            Policy = policy,
            Description = IssuedKeys.Describe(resource),
        };
        try
        {
            await admin.CreateKeyAsync(request, cancellationToken);
            return secretKey;
        }
        catch (AdminException failure)
        {
            throw new ResourceException(KeyRefused, $"The store refuses to create a key. {failure.Message}");
        }
    }

    private async Task AddUserAsync(CancellationToken cancellationToken)
    {
        try
        {
            UserRequest user = new() { Name = IssuedKeys.User, Policies = [UserPolicy], HasNoKey = true };
            await admin.AddUserAsync(user, cancellationToken);
        }
        catch (AdminException failure) when (failure.Status == HttpStatusCode.Conflict)
        {
            // A pass over another AccessKey has just added the user.
        }
    }

    private async Task<bool> TrySetPolicyAsync(KeyReport key, JsonElement policy, CancellationToken cancellationToken)
    {
        try
        {
            string description = IssuedKeys.Describe(resource);
            if (!IssuedPolicy.Matches(key.Policy, policy) || key.Description != description)
            {
                KeyRequest request = new() { AccessKey = key.AccessKey, Policy = policy, Description = description };
                await admin.EditKeyAsync(request, cancellationToken);
            }

            return true;
        }
        catch (AdminException failure) when (failure.Status == HttpStatusCode.BadRequest)
        {
            // Asking for a policy that is too large must not preserve the old permissions.
            return false;
        }
    }
}
