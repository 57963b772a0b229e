using Cairn.Primitives.Inventory;

namespace Cairn.Http.Tables;

/// <summary>An authenticated user of the store, for the duration of one request to the tables.</summary>
/// <param name="Name">The name of the user.</param>
/// <param name="May">Decides a permission for "namespace/table", for "namespace/", or for a constant of TablePermission.</param>
/// <param name="RefreshAsync">Reloads the user's policies. It throws an S3Exception if the credential is no longer valid.</param>
/// <param name="VendAsync">Issues S3 credentials in the user's name.</param>
public sealed record TableUser(string Name, Func<TablePermission, string, bool> May, Func<Task> RefreshAsync, CredentialVendor VendAsync)
{
    /// <summary>The permission to add a replication target, which also allows naming a Kafka broker.</summary>
    public const string TargetAction = "admin:SetBucketTarget";

    /// <summary>Whether the user has <see cref="TargetAction"/> in the store's own account.</summary>
    public required Func<bool> MaySetTargets { get; init; }

    /// <summary>Whether the user's policies might allow reading or listing some object, which is enough to send queries.</summary>
    public required Func<bool> MayUseObjects { get; init; }

    /// <summary>Loads the user's S3 permissions on the bucket with this name.</summary>
    public required Func<string, Task<UserBucket>> OpenBucketAsync { get; init; }

    /// <summary>Finds what the user may see of the inventory and the journal, given a bucket and a prefix.</summary>
    public required Func<string, string, CancellationToken, Task<InventoryAccess>> FindInventoryAsync { get; init; }

    /// <summary>Null where there is only root.</summary>
    public required CallerOrigin? Origin { get; init; }

    /// <summary>The signed SHA-256 of the body, which the reader of the body must verify. It is null if the body is not signed.</summary>
    public byte[]? BodyHash { get; init; }
}
