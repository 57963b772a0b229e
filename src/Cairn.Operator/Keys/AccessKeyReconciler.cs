using Cairn.Client.Admin;
using Cairn.Operator.Connections;
using Cairn.Operator.Control;
using Cairn.Operator.Resources;

namespace Cairn.Operator.Keys;

/// <summary>Keeps a working key with the granted permissions in the Secret of an AccessKey.</summary>
/// <remarks>
/// Purpose: a pass (1) restricts the existing keys to what is granted, before any step that a tenant could make fail,
/// (2) removes the keys that the Secret does not name, (3) creates a key if one is due, and (4) writes the Secret.
/// Failure: a crash between (3) and (4) leaves a key whose secret nobody has, and the next pass removes it in (2).
/// </remarks>
internal sealed class AccessKeyReconciler : IReconciler
{
    public ResourceKind Kind => ResourceKind.AccessKey;

    public async Task<TimeSpan> ReconcileAsync(Reconciliation pass, CancellationToken cancellationToken)
    {
        Resource resource = pass.Resource;
        AccessKeySpec spec = resource.ReadSpec<AccessKeySpec>();
        using ConnectedStore? store = await ConnectedStore.OpenAsync(pass, spec.Store, cancellationToken);
        if (store is not null)
        {
            StoredKeys stored = new(store.Admin, resource);
            if (!resource.IsDeleted)
            {
                return await IssueAsync(pass, spec, store, stored, cancellationToken);
            }

            await stored.RestrictAsync(policy: null, cancellationToken);
        }

        await pass.RemoveFinalizerAsync(cancellationToken);
        return Reconciliation.Resync;
    }

    private static async Task<TimeSpan> IssueAsync(
        Reconciliation pass, AccessKeySpec spec, ConnectedStore store, StoredKeys stored, CancellationToken cancellationToken)
    {
        // (1)
        Resource resource = pass.Resource;
        KeyPolicy policy = new(resource.Namespace, store.Key, store.GetAccess);
        foreach ((int index, AccessKeySpec.Permission permission) in spec.Buckets.Index())
        {
            ResourceKey bucket = new(ResourceKind.Bucket, permission.Namespace ?? resource.Namespace, permission.Name);
            policy.Add(index, permission, await pass.FindAsync(bucket, cancellationToken));
        }

        KeyReport[] keys = await stored.RestrictAsync(policy.Build(), cancellationToken);
        if (policy.Build() is not { } document)
        {
            pass.SetStatus(new { });
            throw policy.Refusal!;
        }

        // (2)
        KeySecret secret = await KeySecret.ReadAsync(pass, spec.SecretName ?? resource.Name, cancellationToken);
        KeyPlan plan = KeyPlan.Compute(resource.Uid, keys, secret.State, spec.Rotation, DateTimeOffset.UtcNow);
        await stored.RetireAsync(keys, plan, cancellationToken);

        // Pods start as soon as the Secret exists, so the first key waits for all of its buckets.
        SecretState state = secret.State;
        if (state.SecretKey.Length == 0 && policy.Refusal is not null)
        {
            throw policy.Refusal;
        }

        // (3)
        await pass.EnsureFinalizerAsync(cancellationToken);
        if (plan.NeedsNewKey)
        {
            state = new(await stored.CreateAsync(document, cancellationToken), plan.Current?.AccessKey ?? "", spec.Rotation.Revision);
        }

        // (4)
        await secret.EnsureAsync(state, store.Options, policy.FirstBucket, cancellationToken);
        if (plan is not { NeedsNewKey: false, Current: { } current })
        {
            // The next pass sets the expiry of the replaced key, as it would after a crash.
            await pass.RecordEventAsync("KeyCreated", $"Wrote a new key to the Secret {secret.Name}.", isWarning: false, cancellationToken);
            return TimeSpan.Zero;
        }

        pass.SetStatus(new { AccessKeyId = current.AccessKey, IssuedAt = current.Created, PreviousKeyExpiresAt = plan.OverlapEnd });
        if (policy.Refusal is not null)
        {
            throw policy.Refusal;
        }

        pass.SetCondition(Condition.Ready, isTrue: true, "Issued", $"The Secret {secret.Name} holds the key.");
        return Reconciliation.Resync;
    }
}
