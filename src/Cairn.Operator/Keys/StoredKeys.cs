using System.Net;
using System.Security.Cryptography;
using System.Text.Json;
using Cairn.Client.Admin;
using Cairn.Operator.Connections;
using Cairn.Operator.Resources;

namespace Cairn.Operator.Keys;

/// <summary>Changes the keys that a store has for one AccessKey.</summary>
internal sealed class StoredKeys(AdminClient admin, Resource resource)
{
    // As long as a secret key of AWS. In hexadecimal digits, that is 160 bits.
    private const int SecretKeyLength = 40;

    /// <summary>Gives all keys the policy, or removes them if it is null. Returns the keys that remain.</summary>
    public async Task<KeyReport[]> RestrictAsync(JsonElement? policy, CancellationToken cancellationToken)
    {
        List<KeyReport> remaining = [];
        foreach (KeyReport key in (await admin.ListKeysAsync(cancellationToken)).Where(key => IssuedKeys.BelongsTo(key, resource.Uid)))
        {
            if (policy is not null && await TrySetPolicyAsync(key, policy.Value, cancellationToken))
            {
                remaining.Add(key);
            }
            else
            {
                await IssuedKeys.RemoveAsync(admin, key, cancellationToken);
            }
        }

        return [.. remaining];
    }

    /// <summary>Removes the keys that the plan omits, and has the store end the overlap, so that it ends without the operator.</summary>
    public async Task RetireAsync(KeyReport[] keys, KeyPlan plan, CancellationToken cancellationToken)
    {
        foreach (KeyReport key in keys.Where(key => key != plan.Current && key != plan.Previous))
        {
            await IssuedKeys.RemoveAsync(admin, key, cancellationToken);
        }

        if (plan.Previous is { } previous && previous.Expires != plan.OverlapEnd)
        {
            await admin.EditKeyAsync(new KeyRequest { AccessKey = previous.AccessKey, Expires = plan.OverlapEnd }, cancellationToken);
        }
    }

    /// <summary>Creates a key, and returns its secret key.</summary>
    public async Task<string> CreateAsync(JsonElement policy, CancellationToken cancellationToken)
    {
        try
        {
            await admin.AddUserAsync(
                new UserRequest { Name = IssuedKeys.User, Policies = ["readwrite"], HasNoKey = true }, cancellationToken);
        }
        catch (AdminException failure) when (failure.Status == HttpStatusCode.Conflict)
        {
            // The user was added for an earlier key.
        }

        string secretKey = RandomNumberGenerator.GetHexString(SecretKeyLength, lowercase: true);
        KeyRequest request = new()
        {
            AccessKey = IssuedKeys.ComputeId(resource.Uid, secretKey),
            SecretKey = secretKey,
            User = IssuedKeys.User,
            Policy = policy,
            Description = IssuedKeys.Describe(resource),
        };
        await admin.CreateKeyAsync(request, cancellationToken);
        return secretKey;
    }

    private async Task<bool> TrySetPolicyAsync(KeyReport key, JsonElement policy, CancellationToken cancellationToken)
    {
        try
        {
            if (key.Policy is not { } current || !JsonElement.DeepEquals(current, policy))
            {
                await admin.EditKeyAsync(new KeyRequest { AccessKey = key.AccessKey, Policy = policy }, cancellationToken);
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
