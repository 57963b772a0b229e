using Cairn.Client.S3;
using Cairn.FunctionalTests.Features.Model;
using Xunit;

namespace Cairn.FunctionalTests.Features;

/// <summary>Empties and deletes a bucket, and creates it again under the same name.</summary>
internal sealed class RecreatedBucketsFeature : Feature
{
    public override string[] Covers => ["s3 CreateBucket", "s3 DeleteBucket"];

    public override int StepCount => 1;

    public override async Task<bool> StepAsync()
    {
        ModelStore store = Run.PickStore();
        foreach (SeenVersion version in store.View.Versions)
        {
            await VersioningFeature.DeleteAsync(Run, store, version);
        }

        if (store.View.Versions.Length > 0)
        {
            await Assert.ThrowsAsync<S3Exception>(() => store.Client.DeleteBucketAsync(FeatureRun.Bucket, default));
            return true;
        }

        Run.Log($"{store}: create the bucket again");
        await store.Client.DeleteBucketAsync(FeatureRun.Bucket, default);
        await store.Client.CreateBucketAsync(FeatureRun.Bucket, default);
        store.SiteChanges.HasDeletedBucket = true;
        store.Outbox.Arn = null;
        store.Outbox.Forget();
        store.View = BucketView.Empty;
        await store.ExpectAsync(Permit.Nothing);
        return true;
    }
}
