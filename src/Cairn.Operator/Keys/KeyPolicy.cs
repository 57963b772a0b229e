using System.Text.Json;
using Cairn.Operator.Buckets;
using Cairn.Operator.Connections;
using Cairn.Operator.Control;
using Cairn.Operator.Resources;

namespace Cairn.Operator.Keys;

/// <summary>Builds the policy of a key or a role from those of its permissions that are currently granted.</summary>
/// <remarks>Invariants: each statement requires the UID tag, so the store denies the key as soon as the bucket changes hands.</remarks>
internal sealed class KeyPolicy(string space, ResourceKey store, Func<string, NamespaceAccess> getAccess)
{
    private readonly List<object> _statements = [];

    /// <summary>Why the first refused permission was left out.</summary>
    public ResourceException? Refusal { get; private set; }

    /// <summary>The name in the store of the first bucket in the spec, if it is granted.</summary>
    public string? FirstBucket { get; private set; }

    /// <summary>The names in the store of all granted buckets.</summary>
    public HashSet<string> Buckets { get; } = [];

    /// <summary>Reads the Buckets that the resource of a pass lists in spec.buckets.</summary>
    public static async Task<KeyPolicy> ReadAsync(
        Reconciliation pass,
        ConnectedStore store,
        AccessKeySpec.Permission[] permissions,
        CancellationToken cancellationToken)
    {
        string space = pass.Resource.Namespace;
        KeyPolicy policy = new(space, store.Key, store.GetAccess);
        foreach ((int index, AccessKeySpec.Permission permission) in permissions.Index())
        {
            ResourceKey bucket = new(ResourceKind.Bucket, permission.Namespace ?? space, permission.Name);
            policy.Add(index, permission, await pass.FindAsync(bucket, cancellationToken));
        }

        return policy;
    }

    /// <summary>Returns null if nothing is granted.</summary>
    public JsonElement? Build(string cluster) =>
        _statements.Count == 0 ? null : IssuedPolicy.Build(cluster, _statements);

    /// <summary>Adds an entry of spec.buckets. It never throws, because a bad entry must not delay the revocation of another.</summary>
    public void Add(int index, AccessKeySpec.Permission permission, Resource? bucket)
    {
        try
        {
            string name = Check($"spec.buckets[{index}]", permission, bucket);
            Allow(name, bucket!.Uid, permission.Access, permission.Prefix);
            Buckets.Add(name);
            FirstBucket = index == 0 ? name : FirstBucket;
        }
        catch (ResourceException refusal)
        {
            Refusal ??= refusal;
        }
    }

    private string Check(string field, AccessKeySpec.Permission permission, Resource? bucket)
    {
        if (permission.Prefix.AsSpan().ContainsAny("*?$"))
        {
            throw ResourceException.Invalid($"{field}.prefix", "A prefix cannot contain *, ? or $.");
        }

        if (!getAccess(space).IsListed)
        {
            throw new ResourceException("Forbidden", $"spec.store: The store's spec.access does not list the namespace {space}.");
        }

        // Without a grant, the message does not even reveal whether the Bucket exists.
        string owner = permission.Namespace ?? space;
        string title = $"{field}: The Bucket {owner}/{permission.Name}";
        BucketSpec? spec = bucket?.ReadSpec<BucketSpec>();
        if (owner != space && spec?.Grants.Any(grant => grant.Covers(space, permission.Access, permission.Prefix)) != true)
        {
            throw new ResourceException("NotGranted", $"{title} must grant this access to the namespace {space} in its spec.grants.");
        }

        if (bucket is not { IsDeleted: false } || bucket.ReadStatus<BucketStatus>() is not { Bound: true, BucketName: { } name })
        {
            throw new ResourceException("BucketNotReady", $"{title} does not exist or has not been provisioned.");
        }

        if (spec!.Store.Resolve(owner) != store)
        {
            throw new ResourceException("InvalidSpec", $"{title} is in another store than spec.store.");
        }

        return getAccess(owner).FindRule(name) is null
            ? throw new ResourceException("Forbidden", $"{title} is no longer allowed by the store's spec.access.")
            : name;
    }

    private void Allow(string bucket, string uid, AccessLevel level, string prefix)
    {
        Dictionary<string, string> tag = new() { [$"s3:BucketTag/{BucketTags.Uid}"] = uid };
        var whileOwned = new { StringEquals = tag };
        string[] onObjects = level switch
        {
            AccessLevel.ReadOnly => ObjectActions.Read,
            AccessLevel.WriteOnly => ObjectActions.Upload,
            _ => [.. ObjectActions.Read, .. ObjectActions.Upload, .. ObjectActions.Change],
        };
        AddStatement(onObjects, $"{bucket}/{prefix}*", whileOwned);
        AddStatement(ObjectActions.Describe, bucket, whileOwned);
        if (level == AccessLevel.WriteOnly)
        {
            return;
        }

        if (prefix.Length == 0)
        {
            AddStatement([.. ObjectActions.List, ObjectActions.ListUploads], bucket, whileOwned);
        }
        else
        {
            Dictionary<string, string> below = new() { ["s3:prefix"] = prefix + "*" };
            AddStatement(ObjectActions.List, bucket, new { StringEquals = tag, StringLike = below });
        }
    }

    private void AddStatement(string[] actions, string resource, object condition) =>
        _statements.Add(new { Effect = "Allow", Action = actions, Resource = $"arn:aws:s3:::{resource}", Condition = condition });
}
