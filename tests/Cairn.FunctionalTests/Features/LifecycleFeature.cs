using Cairn.Client.S3;
using Cairn.FunctionalTests.Damage;
using Cairn.FunctionalTests.Features.Model;
using Cairn.Objects.Lifecycle;
using Xunit;

namespace Cairn.FunctionalTests.Features;

/// <summary>Expires objects and versions. It must spare what is locked, and what replication has not sent yet.</summary>
internal sealed class LifecycleFeature : Feature
{
    private const int Days = 1;

    /// <summary>A day is so short that every version is due when a step applies the rules.</summary>
    public static LifecycleDay Day { get; } = new(TimeSpan.FromMilliseconds(1));

    public override string[] Covers => ["s3 PutBucketLifecycleConfiguration", "s3 DeleteBucketLifecycle", "job lifecycle", "job calendar"];

    public override async Task<bool> StepAsync()
    {
        ModelStore store = Run.PickNode();
        string prefix = Run.Pick("", "old/");
        (bool expiresCurrent, bool expiresOlder) = Run.Pick((true, false), (false, true), (true, true));
        string actions = (expiresCurrent ? $"<Expiration><Days>{Days}</Days></Expiration>" : "")
            + (expiresOlder ? $"<NoncurrentVersionExpiration><NoncurrentDays>{Days}</NoncurrentDays></NoncurrentVersionExpiration>" : "");
        Run.Log($"{store}: expire '{prefix}' {actions}");

        // A restored site adopts the other site's settings, so rules whose removal it had not sent yet are back, with their old date.
        await DeleteRulesAsync(store);
        await store.SetAsync(
            "lifecycle",
            $"<LifecycleConfiguration><Rule><Status>Enabled</Status><Filter><Prefix>{prefix}</Prefix></Filter>{actions}</Rule>"
            + "</LifecycleConfiguration>");
        DateTimeOffset midnight = Day.EndOf(DateTimeOffset.UtcNow, Days)!.Value;
        await Waiting.UntilAsync(() => Task.FromResult(DateTimeOffset.UtcNow > midnight ? null : "The day does not end."));
        (bool mayExpire, bool mustExpire) =
            store != Far && Run.Find<SitesFeature>() is { } sites ? await sites.PrepareLifecycleAsync(store) : (true, true);
        await store.Node.Parts.Store.Jobs.ApplyLifecycleAsync(midnight, default);

        // A site of the previous release would apply the rules whenever it likes.
        await DeleteRulesAsync(store);

        BucketView before = store.View;
        SeenVersion[] owed = Array.FindAll(before.Versions, store.Outbox.Owes);
        Permit older = new()
        {
            Origin = ChangeOrigin.Lifecycle,
            MayRemove = removed => Matches(removed.Key)
                && (removed.IsMarker || (expiresOlder && (expiresCurrent || removed != before.FindCurrent(removed.Key)))),
        };
        Difference difference =
            await store.ExpectAsync(mayExpire ? older.WithDeletes(before, key => expiresCurrent && Matches(key)) : Permit.Nothing);
        Assert.All(difference.Removed, removed => Assert.False(owed.Contains(removed), $"{removed} has expired before it was replicated."));

        // A clock that has jumped holds expiry back for hours, and leaves versions that are dated in the future.
        if (mustExpire && expiresCurrent && store.Outbox.Arn is null && !store.Clock.HasJumped)
        {
            Assert.DoesNotContain(store.View.CurrentObjects, current => Matches(current.Key));
        }

        return difference.Keys.Length > 0 || owed.Length > 0 || !mayExpire;

        bool Matches(string key) => key.StartsWith(prefix, StringComparison.Ordinal);
    }

    private static async Task DeleteRulesAsync(ModelStore store) =>
        Assert.Null(await store.TrySendAsync(new S3Request(HttpMethod.Delete, FeatureRun.Bucket).With("lifecycle", "")));
}
