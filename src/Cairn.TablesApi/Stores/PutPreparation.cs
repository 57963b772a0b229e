using Cairn.Objects;
using Cairn.Objects.Buckets;
using Cairn.Objects.Store;
using Cairn.Objects.Versions;

namespace Cairn.TablesApi.Stores;

/// <summary>Adds the default encryption and the quotas of a bucket to a put.</summary>
public delegate ValueTask<ObjectResult<PutRequest>> PutPreparation(
    ObjectStore store, BucketDescription bucket, PutRequest request, CancellationToken cancellationToken);
