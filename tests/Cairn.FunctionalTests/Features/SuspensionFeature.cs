using Cairn.Client.S3;
using Cairn.FunctionalTests.Features.Model;
using Xunit;

namespace Cairn.FunctionalTests.Features;

/// <summary>Suspends versioning and resumes it, so that null versions lie between others.</summary>
internal sealed class SuspensionFeature : Feature
{
    public override string[] Covers => ["s3 PutBucketVersioning"];

    public override int StepCount => 3;

    public override async Task<bool> StepAsync()
    {
        ModelStore store = Run.PickStore();
        if (store.View.HasObjectLock)
        {
            await Assert.ThrowsAsync<S3Exception>(() => VersioningFeature.SetAsync(Run, store, BucketView.Suspended));
            return true;
        }

        bool isEnabled = store.View.Versioning == BucketView.Enabled;
        await VersioningFeature.SetAsync(Run, store, isEnabled ? BucketView.Suspended : BucketView.Enabled);
        await new ClientWrite(Run, store).SendAsync();
        return isEnabled;
    }
}
