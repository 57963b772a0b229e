using Cairn.Client.S3;
using Cairn.FunctionalTests.Features.Model;
using Xunit;

namespace Cairn.FunctionalTests.Features;

/// <summary>Enables versioning, and deletes versions and delete markers by their IDs.</summary>
internal sealed class VersioningFeature : Feature
{
    public override string[] Covers => ["s3 PutBucketVersioning"];

    public override int StepCount => 4;

    public static string CreateDocument(string status) => $"<VersioningConfiguration><Status>{status}</Status></VersioningConfiguration>";

    public static Task SetAsync(FeatureRun run, ModelStore store, string status)
    {
        run.Log($"{store}: versioning {status}");
        return store.SetAsync("versioning", CreateDocument(status));
    }

    /// <summary>Deletes a version, or checks that its lock prevents that.</summary>
    public static async Task DeleteAsync(FeatureRun run, ModelStore store, SeenVersion version)
    {
        run.Log($"{store}: delete the version {version}");
        string? refusal =
            await store.TrySendAsync(new S3Request(HttpMethod.Delete, FeatureRun.Bucket, version.Key).With("versionId", version.Listed.Id));
        await store.ExpectAsync(new Permit { MayRemove = removed => removed == version, Reread = _ => false });
        Assert.Equal((version.IsLocked, version.IsLocked), (refusal is not null, store.View.Find(version) is not null));
    }

    public override Task StartAsync() => Run.Chance(60) ? SetAsync(Run, Home, BucketView.Enabled) : Task.CompletedTask;

    public override async Task<bool> StepAsync()
    {
        ModelStore store = Run.PickStore();
        if (store.View is { Versioning: BucketView.Enabled, Versions: [_, ..] versions })
        {
            await DeleteAsync(Run, store, Run.Pick(versions));
        }
        else
        {
            await SetAsync(Run, store, BucketView.Enabled);
        }

        return true;
    }
}
