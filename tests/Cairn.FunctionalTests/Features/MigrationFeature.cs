using Cairn.Client.S3;
using Cairn.FunctionalTests.Features.Model;
using Xunit;

namespace Cairn.FunctionalTests.Features;

/// <summary>Migrates the far bucket into the home one: first a history with old and equal dates, and later whatever it holds.</summary>
internal sealed class MigrationFeature : Feature
{
    private readonly HashSet<S3ListedVersion> _imported = [];

    public override string[] Covers => ["cairn migrate", "admin PutMigrationRecord"];

    public override async Task StartAsync()
    {
        if (Run.Find<VersioningFeature>() is not null || Home.View.HasObjectLock)
        {
            await VersioningFeature.SetAsync(Run, Far, BucketView.Enabled);
        }

        await WriteInThePastAsync(4);
        await MigrateAsync(mayFail: Home.View.Versions.Length > 0 || Far.View.Versions.Any(version => !version.CanBeCopied));
    }

    public override async Task<bool> StepAsync()
    {
        await WriteInThePastAsync(Run.Pick(0, 1));

        // A migration waits for minutes before it reports a version that its source cannot read.
        if (Far.View.Versions.Any(version => version.IsLost))
        {
            return false;
        }

        // Both buckets are in use by now, so their settings and their null versions can be in each other's way.
        return await MigrateAsync(mayFail: true);
    }

    private Task WriteInThePastAsync(int count) => ClockJumpsFeature.WriteAsync(Run, Far, TimeSpan.FromDays(-400), count);

    private async Task<bool> MigrateAsync(bool mayFail)
    {
        (bool isSuccess, _) = await Commands.RunAsync(
            Run,
            mayFail,
            ["migrate", $"{Far.Address}", "--bucket", FeatureRun.Bucket, "--no-identities", "--after-switch", .. Commands.Connect(Home)]);
        Difference difference = await Home.ExpectAsync(new Permit
        {
            Origin = ChangeOrigin.Migration,
            MayAdd = added => Far.View[added.Key].Any(original => added.IsCopyOf(original)
                && (added.Listed.ModifiedAt == original.Listed.ModifiedAt || FollowsLaterDate(original))
                && (added.RetainUntil, added.IsHeld) == (original.RetainUntil, original.IsHeld)),
            MayRemove = removed => _imported.Contains(removed.Listed) || removed is { IsNull: true, IsMarker: true },
            MayAmend = amended => _imported.Contains(amended.Listed),
            MayReplace = false,
            MayChangeSettings = true,
        });
        _imported.UnionWith(difference.Added.Select(added => added.Listed));
        foreach (SeenVersion original in isSuccess ? Far.View.Versions : [])
        {
            Assert.True(
                Home.View[original.Key].Any(copy => copy.IsCopyOf(original) && !copy.IsLost),
                $"The migration has succeeded without a readable copy of {original}.");
        }

        return difference.Added.Length > 0;
    }

    /// <summary>Such a version gets a later date, so that it keeps its place.</summary>
    private bool FollowsLaterDate(SeenVersion original) => Far.View[original.Key]
        .SkipWhile(other => other != original).Skip(1).Any(older => older.Listed.ModifiedAt >= original.Listed.ModifiedAt);
}
