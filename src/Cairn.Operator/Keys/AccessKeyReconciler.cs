using Cairn.Client.Admin;
using Cairn.Client.S3;
using Cairn.Operator.Connections;
using Cairn.Operator.Control;
using Cairn.Operator.Resources;

namespace Cairn.Operator.Keys;

/// <summary>Keeps a working key with the granted permissions in the Secret of an AccessKey.</summary>
/// <remarks>
/// Purpose: a pass (1) restricts the existing keys to what is granted, before any step that a tenant could make fail,
/// (2) removes the keys that the Secret does not name, (3) tries the current key, and creates a new one if it
/// fails or a rotation is due, and (4) writes the Secret.
/// Failure: a crash between (3) and (4) leaves a key whose secret nobody has, and the next pass removes it in (2).
/// </remarks>
internal sealed class AccessKeyReconciler : IReconciler
{
    // A younger key may not have reached every node yet. This also limits how often a key is replaced in vain.
    private static readonly TimeSpan MinAgeToReplace = TimeSpan.FromSeconds(15);

    public ResourceKind Kind => ResourceKind.AccessKey;

    public async Task<TimeSpan> ReconcileAsync(Reconciliation pass, CancellationToken cancellationToken)
    {
        AccessKeySpec spec = pass.Resource.ReadSpec<AccessKeySpec>();
        return await ConnectedStore.RunAsync(
            pass, spec.Store, store => ApplyAsync(pass, spec, store, cancellationToken), cancellationToken);
    }

    private static async Task<TimeSpan> ApplyAsync(
        Reconciliation pass, AccessKeySpec spec, ConnectedStore store, CancellationToken cancellationToken)
    {
        Resource resource = pass.Resource;
        string cluster = await pass.Resources.GetClusterIdAsync(cancellationToken);
        StoredKeys stored = new(store.Admin, resource, cluster);
        if (resource.IsDeleted)
        {
            await stored.RestrictAsync(policy: null, cancellationToken);
            await pass.RemoveFinalizerAsync(cancellationToken);
            return Reconciliation.Resync;
        }

        // (1)
        KeyPolicy policy = await KeyPolicy.ReadAsync(pass, store, spec.Buckets, cancellationToken);
        KeyReport[] keys = await stored.RestrictAsync(policy.Build(cluster), cancellationToken);
        store.RequireReady();
        if (policy.Build(cluster) is not { } document)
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
        await stored.EnsureUserAsync(cancellationToken);
        ResourceException? failure = null;
        if (plan is { NeedsNewKey: false, Current: { } key })
        {
            S3ClientOptions options = store.Options with { AccessKey = key.AccessKey, SecretKey = state.SecretKey };
            failure = await TryKeyAsync(options, policy.Buckets, cancellationToken);
            plan = plan with { NeedsNewKey = failure?.Reason == StoredKeys.KeyRefused && MayReplace(resource, key) };
        }

        if (plan.NeedsNewKey)
        {
            string secretKey = await stored.CreateAsync(document, cancellationToken);
            state = new(secretKey, plan.Current?.AccessKey ?? "", spec.Rotation.Revision);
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
        if ((failure ?? policy.Refusal) is { } problem)
        {
            throw problem;
        }

        pass.SetCondition(Condition.Ready, isTrue: true, "Issued", $"The Secret {secret.Name} holds the key.");
        return Reconciliation.Resync;
    }

    // One refusal is not enough, because an administrator may have disabled the key since this pass listed it.
    private static bool MayReplace(Resource resource, KeyReport key) =>
        resource.Conditions.Any(condition => condition.Reason == StoredKeys.KeyRefused)
        && DateTimeOffset.UtcNow - key.Created > MinAgeToReplace;

    /// <summary>Sends each bucket a request that every level of access allows, and returns the first failure.</summary>
    private static async Task<ResourceException?> TryKeyAsync(
        S3ClientOptions options, IEnumerable<string> buckets, CancellationToken cancellationToken)
    {
        using S3Client client = new(options);
        foreach (string bucket in buckets)
        {
            try
            {
                S3Request request = new S3Request(HttpMethod.Get, bucket).With("location", "");
                using HttpResponseMessage response = await client.SendRequestAsync(request, cancellationToken);
            }
            catch (S3Exception failure) when (failure.Code is "InvalidAccessKeyId" or "SignatureDoesNotMatch")
            {
                return new(StoredKeys.KeyRefused, $"The key gets {failure.Code}, and will be replaced.");
            }
            catch (S3Exception failure) when (failure.Code is "AccessDenied" or "NoSuchBucket")
            {
                string remedy = $"Check its Bucket resource and the policies of the user {IssuedKeys.User}.";
                return new("BucketNotReady", $"The key gets {failure.Code} for the bucket {bucket}. {remedy}");
            }
            catch (S3Exception failure) when (failure.Code == "SlowDown")
            {
                // Limits apply only after the signature has been verified.
            }
        }

        return null;
    }
}
