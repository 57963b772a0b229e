using System.Text;
using Cairn.Client.S3;
using Cairn.FunctionalTests.Features.Model;
using Xunit;

namespace Cairn.FunctionalTests.Features;

/// <summary>Sets retentions, legal holds and a default retention. <see cref="Difference"/> checks that they hold.</summary>
internal sealed class LocksFeature : Feature
{
    public override string[] Covers => ["s3 PutObjectLockConfiguration", "s3 PutObjectRetention", "s3 PutObjectLegalHold"];

    public override int StepCount => 4;

    public override bool TryShape(ClientWrite write)
    {
        if (!write.Store.View.HasObjectLock)
        {
            return false;
        }

        write.Headers["x-amz-object-lock-mode"] = "COMPLIANCE";
        write.Headers["x-amz-object-lock-retain-until-date"] = $"{DateTime.UtcNow.Year + 20}-01-01T00:00:00Z";
        return true;
    }

    public override Task StartAsync() => Run.Chance(60) ? ConfigureAsync(Home) : Task.CompletedTask;

    public override async Task<bool> StepAsync()
    {
        ModelStore store = Run.PickStore();
        SeenVersion[] objects = Array.FindAll(store.View.Versions, version => !version.IsMarker && !version.IsNull);
        if (!store.View.HasObjectLock || objects.Length == 0 || Run.Chance(15))
        {
            await ConfigureAsync(store);
            return await new ClientWrite(Run, store).SendAsync(this);
        }

        await VersioningFeature.DeleteAsync(Run, store, await ChangeAsync(Run, store, Run.Pick(objects)));
        return true;
    }

    /// <summary>Sets or lifts the legal hold of a version, or extends its retention.</summary>
    public static async Task<SeenVersion> ChangeAsync(FeatureRun run, ModelStore store, SeenVersion version)
    {
        DateTimeOffset end = new(DateTime.UtcNow.Year + 30, 1, 1, 0, 0, 0, TimeSpan.Zero);
        (string setting, string document, SeenVersion expected) = run.Pick(
            ("legal-hold", $"<LegalHold><Status>{(version.IsHeld ? "OFF" : "ON")}</Status></LegalHold>",
                version with { IsHeld = !version.IsHeld }),
            ("retention", $"<Retention><Mode>COMPLIANCE</Mode><RetainUntilDate>{end:s}Z</RetainUntilDate></Retention>",
                version with { RetainUntil = end }));
        run.Log($"{store}: change the {setting} of {version}");
        S3Request request = new(HttpMethod.Put, FeatureRun.Bucket, version.Key) { Body = Encoding.UTF8.GetBytes(document) };
        Assert.Null(await store.TrySendAsync(request.With(setting, "").With("versionId", version.Listed.Id)));
        await store.ExpectAsync(new Permit { MayAmend = amended => amended == expected, Reread = key => key == version.Key });
        Assert.Equal(expected, store.View.Find(version));
        return expected;
    }

    private async Task ConfigureAsync(ModelStore store)
    {
        string rule = Run.Chance(50) ? "<Rule><DefaultRetention><Mode>COMPLIANCE</Mode><Years>10</Years></DefaultRetention></Rule>" : "";
        await VersioningFeature.SetAsync(Run, store, BucketView.Enabled);
        Run.Log($"{store}: object lock {rule}");
        await store.SetAsync(
            "object-lock", $"<ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled>{rule}</ObjectLockConfiguration>");
    }
}
