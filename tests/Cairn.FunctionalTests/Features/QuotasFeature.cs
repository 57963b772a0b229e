using Cairn.FunctionalTests.Features.Model;

namespace Cairn.FunctionalTests.Features;

/// <summary>Sets a quota that no write fits into. It stays until a client has run into it, so that other features meet it too.</summary>
internal sealed class QuotasFeature : Feature
{
    public const string Refusal = "XMinioAdminBucketQuotaExceeded";

    public override string[] Covers => ["admin SetQuota", "job usage", "job usage-setup"];

    public static Task LiftAsync(FeatureRun run, ModelStore store) => store.View.IsFull ? SetAsync(run, store, 0) : Task.CompletedTask;

    public override async Task<bool> StepAsync()
    {
        await SetAsync(Run, Run.PickStore(), 1);
        return true;
    }

    private static async Task SetAsync(FeatureRun run, ModelStore store, long bytes)
    {
        run.Log($"{store}: quota {bytes}");
        await store.Admin.SetQuotaAsync(FeatureRun.Bucket, bytes, default);
        await store.ExpectAsync(new Permit { MayChangeSettings = true, Reread = key => key.Length == 0 });
    }
}
