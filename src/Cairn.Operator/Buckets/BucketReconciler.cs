using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using Cairn.Client.Admin;
using Cairn.Client.S3;
using Cairn.Operator.Connections;
using Cairn.Operator.Control;
using Cairn.Operator.Resources;
using Cairn.Provisioning;
using Cairn.Provisioning.Applying;
using Cairn.Provisioning.Declarations;
using Cairn.Provisioning.Planning;
using k8s;
using k8s.Models;

namespace Cairn.Operator.Buckets;

/// <summary>Creates or adopts the bucket of a Bucket resource, applies its settings, and releases it at the end.</summary>
/// <remarks>
/// Concurrency: S3 cannot replace tags conditionally, so passes over one bucket name exclude each other. The lock ignores the store,
/// because two store resources can lead to the same one.
/// See: docs/design/operator.md.
/// </remarks>
internal sealed class BucketReconciler : IReconciler
{
    private static readonly TimeSpan BusyDelay = TimeSpan.FromMilliseconds(250);

    private readonly ConcurrentDictionary<string, bool> _busy = [];

    public ResourceKind Kind => ResourceKind.Bucket;

    public async Task<TimeSpan> ReconcileAsync(Reconciliation pass, CancellationToken cancellationToken)
    {
        BucketSpec spec = pass.Resource.ReadSpec<BucketSpec>();
        return await ConnectedStore.RunAsync(
            pass, spec.Store, store => ApplyAsync(pass, store, spec, cancellationToken), cancellationToken);
    }

    /// <summary>Runs a pass against a store that exists, and returns the time until the next one.</summary>
    public async Task<TimeSpan> ApplyAsync(Reconciliation pass, ConnectedStore store, BucketSpec spec, CancellationToken cancellationToken)
    {
        Resource resource = pass.Resource;
        bool hasOwned = resource.ReadStatus<BucketStatus>().BucketName is not null;
        BucketClaim claim = new(spec.BucketName ?? resource.Name, resource.Key, resource.Uid, spec.Adopt, hasOwned);
        bool isAllowed = store.GetAccess(resource.Namespace).FindRule(claim.Bucket) is not null;
        if (!resource.IsDeleted)
        {
            store.RequireReady();
            if (!isAllowed)
            {
                throw claim.Forbid("create or adopt");
            }
        }

        // The first request precedes the lock, so that a hanging store does not hold it.
        Dictionary<string, string>? tags = await BucketTags.ReadAsync(store.S3, claim.Bucket, cancellationToken);
        claim = claim with { Cluster = await pass.Resources.GetClusterIdAsync(cancellationToken) };

        // A tenant can add the finalizer to any Bucket, so only the tags show whether there is something to release.
        if (resource.IsDeleted && !claim.Holds(tags))
        {
            await pass.RemoveFinalizerAsync(cancellationToken);
            return Reconciliation.Resync;
        }

        if (!_busy.TryAdd(claim.Bucket, true))
        {
            return BusyDelay;
        }

        try
        {
            await (resource.IsDeleted
                ? ReleaseAsync(pass, store, spec, claim, cancellationToken)
                : ProvisionAsync(pass, store, spec, claim, cancellationToken));
            return Reconciliation.Resync;
        }
        catch (ProvisioningException failure)
        {
            throw new ResourceException("InvalidSpec", failure.Message);
        }
        finally
        {
            _busy.TryRemove(claim.Bucket, out _);
        }
    }

    private static async Task ProvisionAsync(
        Reconciliation pass, ConnectedStore store, BucketSpec spec, BucketClaim claim, CancellationToken cancellationToken)
    {
        string space = pass.Resource.Namespace;
        TenantSettings settings = new(claim, store.GetAccess(space));
        V1Secret? variables = null;
        if (spec.VariablesSecret is { } name)
        {
            variables = await pass.Kubernetes.CoreV1
                .ReadNamespacedSecretAsync(name, space, cancellationToken: cancellationToken).OrNullAsync()
                ?? throw new ResourceException("SecretNotFound", $"spec.variablesSecret: This namespace has no Secret {name}.");
        }

        BucketDeclaration bucket = settings.Read(spec.Settings, key => variables?.FindText(key));
        await EnsureClaimAsync(pass, store, claim, cancellationToken);
        if (bucket.Settings["replication"] is JsonObject)
        {
            RemoteTargetReport[] targets = await store.Admin.ListRemoteTargetsAsync(cancellationToken);
            foreach (RemoteTargetReport target in targets.Where(target => target.Bucket == claim.Bucket))
            {
                TenantSettings.CheckExistingTarget(bucket.Settings, target.Address);
            }
        }

        BucketStatus applied = new(claim.Bucket, Bound: true, $"{pass.Resource.Generation}/{variables?.Metadata.ResourceVersion}");
        if (pass.Resource.IsReady && pass.Resource.ReadStatus<BucketStatus>() == applied)
        {
            // The credentials of targets cannot be compared, so every pass would set them again.
            bucket.Settings.Remove("replicationTargets");
        }

        using Provisioner provisioner = new(store.Options);
        IReadOnlyList<Change> changes = await provisioner.PlanAsync(bucket.Declaration, prunes: true, cancellationToken);
        await provisioner.ApplyAsync(changes, cancellationToken);
        pass.SetStatus(applied);
        pass.SetCondition(Condition.Ready, isTrue: true, "Provisioned", $"The bucket {claim.Bucket} has the declared settings.");
    }

    private static async Task EnsureClaimAsync(
        Reconciliation pass, ConnectedStore store, BucketClaim claim, CancellationToken cancellationToken)
    {
        Dictionary<string, string>? tags = await BucketTags.ReadAsync(store.S3, claim.Bucket, cancellationToken);
        if (claim.Holds(tags))
        {
            await pass.EnsureFinalizerAsync(cancellationToken);
            return;
        }

        pass.SetStatus(pass.Resource.ReadStatus<BucketStatus>() with { Bound = false });
        if (tags is not null && await IsAbandonedAsync(pass, claim, tags, cancellationToken))
        {
            tags.Remove(BucketTags.Uid);
        }

        claim.Check(tags, store.GetAccess(pass.Resource.Namespace));
        await pass.EnsureFinalizerAsync(cancellationToken);
        await pass.SaveStatusAsync(cancellationToken);
        if (tags is null)
        {
            await BucketTags.CreateAsync(store.S3, claim.Bucket, claim.Tags, cancellationToken);
            string message = claim.HasOwned ? "The bucket had disappeared, and was created again without objects." : "Created the bucket.";
            await pass.RecordEventAsync("Created", message, isWarning: claim.HasOwned, cancellationToken);
        }
        else
        {
            await BucketTags.WriteAsync(store.S3, claim.Bucket, claim.Tags, cancellationToken);
            await pass.RecordEventAsync("Adopted", "Took over the existing bucket.", isWarning: false, cancellationToken);
        }
    }

    private static async Task ReleaseAsync(
        Reconciliation pass, ConnectedStore store, BucketSpec spec, BucketClaim claim, CancellationToken cancellationToken)
    {
        if (await BucketTags.ReadAsync(store.S3, claim.Bucket, cancellationToken) is { } tags && claim.Holds(tags))
        {
            bool deletes = spec.DeletionPolicy == "DeleteIfEmpty";
            if (deletes && await TryDeleteAsync(store.S3, claim.Bucket, cancellationToken))
            {
                await pass.RecordEventAsync("Deleted", $"Deleted the empty bucket {claim.Bucket}.", isWarning: false, cancellationToken);
            }
            else
            {
                tags.Remove(BucketTags.Uid);
                await BucketTags.WriteAsync(store.S3, claim.Bucket, tags, cancellationToken);
                await pass.RecordEventAsync("Retained", $"Kept the bucket {claim.Bucket} and its objects.", deletes, cancellationToken);
            }
        }

        await pass.RemoveFinalizerAsync(cancellationToken);
    }

    private static async Task<bool> TryDeleteAsync(S3Client client, string bucket, CancellationToken cancellationToken)
    {
        try
        {
            await client.DeleteBucketAsync(bucket, cancellationToken);
            return true;
        }
        catch (S3Exception failure) when (failure.Code == "BucketNotEmpty")
        {
            return false;
        }
    }

    // A Bucket that has disappeared without its cleanup leaves its UID in the tags.
    private static async Task<bool> IsAbandonedAsync(
        Reconciliation pass, BucketClaim claim, Dictionary<string, string> tags, CancellationToken cancellationToken)
    {
        if (tags.GetValueOrDefault(BucketTags.Cluster) != claim.Cluster
            || tags.GetValueOrDefault(BucketTags.Owner)?.Split('/') is not [var space, var name]
            || !pass.Resources.Manages(space))
        {
            return false;
        }

        Resource? owner = await pass.FindAsync(new(ResourceKind.Bucket, space, name), cancellationToken);
        return owner?.Uid != tags.GetValueOrDefault(BucketTags.Uid);
    }
}
