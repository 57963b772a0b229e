using System.Net;
using Cairn.Client.Admin;
using Cairn.Client.Admin.Sites;
using Cairn.Client.S3;
using Cairn.FunctionalTests.Damage;
using Cairn.FunctionalTests.Features.Model;
using Xunit;

namespace Cairn.FunctionalTests.Features.Sites;

/// <summary>Two sites that can reach each other again: waits until they have caught up, and checks what that has done.</summary>
/// <param name="run">The seed.</param>
/// <param name="travels">Whether the federation's filter lets a version pass.</param>
internal sealed class Meeting(FeatureRun run, Func<SeenVersion, bool> travels)
{
    private readonly ModelStore[] _sites = [run.Home, run.Twin!];
    private readonly BucketView[] _before = [run.Home.View, run.Twin!.View];

    private bool HasOlderSite => _sites[1].Kind == StoreKind.Released;

    private bool HasLost => _before.Any(view => view.Versions.Any(version => version.IsLost));

    /// <summary>When release 0.4.0 resyncs with a restored site, it retries a lost version for two minutes before it goes on.</summary>
    private TimeSpan Delay => TimeSpan.FromMinutes(HasOlderSite && HasLost && run.Home.SiteChanges.IsRestored ? 2 : 0);

    /// <summary>Waits for what the status promises. Where it can promise nothing, waits until the sites agree.</summary>
    public async Task AwaitAsync()
    {
        // What one site has merged can change the other one again.
        for (int round = 0; round < 2; round++)
        {
            await Task.WhenAll(_sites.Select(site => HasOlderSite || HasLost ? AwaitProbeAsync(site) : AwaitCompleteAsync(site)));
        }

        if (HasOlderSite || HasLost)
        {
            await Waiting.UntilAsync(FindObstacleAsync, Delay);
        }

        async Task<string?> FindObstacleAsync()
        {
            await KeepClashesAsync();
            try
            {
                string? disagreement = FindDisagreement(await Task.WhenAll(_sites.Select(site =>
                    new BucketReader(run, site, FeatureRun.Bucket).ReadAsync(site.View, Permit.Nothing))));
                return disagreement is null ? null : await DescribeAsync(run.Home, $"and the other site disagree: {disagreement}");
            }
            catch (S3Exception changing) when (changing.Status
                is HttpStatusCode.NotFound or HttpStatusCode.MethodNotAllowed or HttpStatusCode.PreconditionFailed)
            {
                return changing.Message;
            }
        }
    }

    public async Task CheckAsync()
    {
        Difference[] differences = [await _sites[0].ExpectAsync(CreatePermit(0)), await _sites[1].ExpectAsync(CreatePermit(1))];
        string? disagreement = FindDisagreement([_sites[0].View, _sites[1].View]);
        Assert.True(disagreement is null, $"The sites have caught up, but {disagreement}");
        for (int site = 0; site < _sites.Length; site++)
        {
            CheckOwnChanges(site);
            foreach (SeenVersion loser in differences[site].Removed.Where(removed => NeedsConflictLog(site, removed)))
            {
                bool isKnown = await IsLoggedAsync(_sites[1 - site], loser);
                Assert.True(
                    isKnown || await IsLoggedAsync(_sites[site], loser),
                    $"{_sites[site]}: {loser} is neither a version nor in a conflict log.");
                _sites[site].SiteChanges.HiddenLosers.UnionWith(isKnown ? [] : [loser.Listed]);
                Array.ForEach(_sites, one => one.SiteChanges.Losers.Add(loser.Listed));
            }
        }

        for (int site = 0; site < _sites.Length; site++)
        {
            // A site also remembers the removal of a version that it has never had, and passes it back after a restore.
            _sites[site].SiteChanges.Removed.UnionWith(
                _sites[1 - site].SiteChanges.Removed.Except(_sites[site].View.Versions.Select(version => version.Listed)));
            _sites[site].SiteChanges.Clear();
        }
    }

    private static SeenVersion? FindNull(BucketView view, string key) => Array.Find(view[key], version => version.IsNull);

    private Task AwaitCompleteAsync(ModelStore site)
    {
        DateTimeOffset start = DateTimeOffset.UtcNow;
        return Waiting.UntilAsync(async () =>
        {
            await KeepClashesAsync();
            IReadOnlyList<DestinationReport> others = (await site.Admin.GetReplicationAsync(default)).Destinations;
            return others.Count > 0 && others.All(other => other.CompleteUntil > start)
                ? null
                : await DescribeAsync(site, "is not complete");
        });
    }

    private async Task AwaitProbeAsync(ModelStore site)
    {
        string key = $"{Guid.NewGuid()}.probe";
        using S3Client writer = new(_sites.Single(other => other != site).Root), reader = new(site.Root);
        await Waiting.UntilAsync(async () => (await Record.ExceptionAsync(
            () => writer.PutObjectAsync(ModelStore.ProbeBucket, key, ReadOnlyMemory<byte>.Empty, default)))?.Message);
        await Waiting.UntilAsync(
            async () => await reader.DescribeObjectAsync(ModelStore.ProbeBucket, key, default) is null
                ? await DescribeAsync(site, "does not receive a write")
                : null,
            Delay);
    }

    private async Task<string> DescribeAsync(ModelStore site, string obstacle) => $"{site} {obstacle}." + string.Concat(
        await Task.WhenAll(_sites.Select(async one => $"\n{one}: " + string.Join(' ', (object[])
        [
            .. (await one.Admin.GetFederationAsync(default)).Problems, .. (await one.Admin.GetReplicationAsync(default)).Destinations,
        ]))));

    /// <summary>Only a bucket that was created again may need the operator's choice.</summary>
    private async Task KeepClashesAsync()
    {
        if ((await run.Home.Admin.GetFederationAsync(default)).Clashes is [_, ..] clashes)
        {
            Assert.True(
                run.Find<RecreatedBucketsFeature>() is not null && clashes is [$"bucket/{FeatureRun.Bucket}"],
                $"The sites clash on {string.Join(", ", clashes)}.");
            run.Log("home: keep the bucket's settings");

            // The other task of this round may have ended the clash.
            Assert.True(await Record.ExceptionAsync(() => run.Home.Admin.KeepSiteNamesAsync(clashes, default)) is null or AdminException);
        }
    }

    private Permit CreatePermit(int site)
    {
        (SiteChanges own, SiteChanges other) = (_sites[site].SiteChanges, _sites[1 - site].SiteChanges);
        (BucketView here, BucketView there) = (_before[site], _before[1 - site]);
        return new Permit
        {
            Origin = ChangeOrigin.Site,

            // A delete of the winner does not cover a write that the deleting site has never seen.
            MayAdd = added => own.HiddenLosers.Union(other.HiddenLosers).Contains(added.Listed)
                || (there.Find(added) is { } original && MaySend(original)
                    && added.Write == original.Write && added.Encryption == original.Encryption
                    && (!own.Deleted.Contains(added.Listed) || HasUnseenLock(added.Listed) || IsWrittenAtBoth(added))),

            // A null version can lose a conflict. If the filter holds the winner back, it goes only when the winner is deleted.
            MayRemove = removed => other.Removed.Contains(removed.Listed) || (removed.IsNull && (FindNull(there, removed.Key) is not null
                || other.Deleted.Any(winner => (winner.Key, winner.Id) == (removed.Key, removed.Listed.Id)))),

            // The other site can lift a lock that it has seen. The previous release also deletes in spite of one that it has not.
            MayUnlock = removed => HasOlderSite || !own.Relocked.Contains(removed.Listed),
            MayAmend = amended => there.Find(amended) is { } theirs && here.Find(amended) is { } ours
                && (amended.Tags == ours.Tags || (amended.Tags == theirs.Tags && MayHaveSent(other.Retagged, amended)))
                && (amended.IsHeld == ours.IsHeld || (amended.IsHeld == theirs.IsHeld && MayHaveSent(other.Reheld, amended)))
                && (amended.RetainUntil == ours.RetainUntil || amended.RetainUntil == theirs.RetainUntil),
            MayReplace = false,
            MayChangeSettings = true,
        };

        // The previous release sends an excluded write together with one that is in conflict with it.
        bool MaySend(SeenVersion version) =>
            travels(version) || (site == 0 && HasOlderSite && version.IsNull && FindNull(here, version.Key) is not null);

        // Two writes of the same content in the same second look alike in a listing.
        bool IsWrittenAtBoth(SeenVersion version) =>
            version.IsNull && own.Written.Contains(version.Listed) && other.Written.Contains(version.Listed);

        bool HasUnseenLock(S3ListedVersion version) => other.Relocked.Contains(version)
            || ((own.IsRestored || other.IsRestored) && own.EverRelocked.Union(other.EverRelocked).Contains(version));

        bool MayHaveSent(HashSet<S3ListedVersion> changed, SeenVersion version) =>
            changed.Contains(version.Listed) || own.IsRestored || other.IsRestored || own.Written.Contains(version.Listed);
    }

    /// <summary>The conflict log counts as survival only after a concurrent write, or after an older site's delete.</summary>
    private bool NeedsConflictLog(int site, SeenVersion removed) => removed is { IsMarker: false, IsLost: false }
        && !IsDeletedWithLog(site, removed)
        && (!_sites[1 - site].SiteChanges.Removed.Contains(removed.Listed)
            || (site == 0 && removed.IsLocked && _sites[0].SiteChanges.Relocked.Contains(removed.Listed)));

    /// <summary>It had lost at an earlier meeting against a filtered version, whose site has now deleted the key and the bucket.</summary>
    /// <remarks>Only the store's own account sees the conflict log of a former bucket.</remarks>
    private bool IsDeletedWithLog(int site, SeenVersion removed) => _sites[1 - site].SiteChanges is { HasDeletedBucket: true } other
        && _sites[1 - site].Owner.AccessKey != _sites[1 - site].Root.AccessKey
        && !_sites[site].SiteChanges.Written.Contains(removed.Listed)
        && other.Deleted.Any(winner => (winner.Key, winner.Id) == (removed.Key, removed.Listed.Id));

    private async Task<bool> IsLoggedAsync(ModelStore site, SeenVersion loser)
    {
        using AdminClient owner = new(site.Owner);
        ConflictReport? entry = (await owner.ListConflictsAsync(FeatureRun.Bucket, "", default)).Conflicts
            .FirstOrDefault(entry => entry.Key == loser.Key && entry.Kept.Etag == loser.Listed.ETag.Trim('"'));
        if (entry is null || loser.Encryption == SeenVersion.CustomerKey)
        {
            return entry is not null;
        }

        using MemoryStream content = new();
        await owner.ReadConflictAsync(entry.Bucket, entry.Key, entry.Kept.Id, content, default);
        return content.ToArray().SequenceEqual(run.Contents[loser.Write!.Value]);
    }

    /// <summary>A change that the other site has not contradicted stands.</summary>
    private void CheckOwnChanges(int site)
    {
        (SiteChanges own, SiteChanges other) = (_sites[site].SiteChanges, _sites[1 - site].SiteChanges);
        BucketView after = _sites[site].View;
        foreach (SeenVersion old in _before[site].Versions.Where(old => !other.IsRestored))
        {
            SeenVersion? now = after.Find(old);
            bool keepsTags = own.Retagged.Contains(old.Listed) && !other.Retagged.Contains(old.Listed);
            bool keepsHold = own.Reheld.Contains(old.Listed) && !other.Reheld.Contains(old.Listed);
            Assert.True(
                now is null || ((!keepsTags || now.Tags == old.Tags) && (!keepsHold || now.IsHeld == old.IsHeld)),
                $"{_sites[site]}: the change to {old} is undone.");
        }

        foreach ((S3ListedVersion marker, S3ListedVersion expired) in own.Expiries)
        {
            S3ListedVersion[] history = [.. after[marker.Key].Select(version => version.Listed)];
            (int above, int below) = (Array.IndexOf(history, marker), Array.IndexOf(history, expired));
            Assert.True(
                above < 0 || below < 0 || history[above..below].All(between => between.IsDeleteMarker),
                $"{_sites[site]}: lifecycle hides a write of {marker.Key} that it has not judged.");
        }
    }

    private string? FindDisagreement(BucketView[] views)
    {
        if (views[0] with { Versions = [] } != views[1] with { Versions = [] })
        {
            return $"the settings differ: {views[0].DescribeSettings()} and {views[1].DescribeSettings()}.";
        }

        SeenVersion[][] shared = [.. views.Select(view => view.Versions.Where(IsShared).Select(one => one with { Arrival = 0 }).ToArray())];
        return shared[0].SequenceEqual(shared[1])
            ? null
            : $"they hold {new BucketView(shared[0])}and {new BucketView(shared[1])}, which differ in "
                + string.Join(", ", shared[0].Except(shared[1]).Concat(shared[1].Except(shared[0])).Select(version => version.Listed));

        // A null version that cannot travel leaves its predecessor at the other site.
        bool IsShared(SeenVersion version) => version.IsNull
            ? views.Concat(_before).All(view => FindNull(view, version.Key) is not { } held || CanTravel(held))
                || IsSentWithRival(version.Key)
            : CanTravel(version);

        // The previous release sends an excluded write together with one that is in conflict with it.
        bool IsSentWithRival(string key) => HasOlderSite && !HasLost && FindNull(_before[0], key) is { IsMarker: false } rival
            && travels(rival) && run.Home.SiteChanges.Written.Contains(rival.Listed);

        bool CanTravel(SeenVersion version) =>
            travels(version) && (!version.IsLost || views.Any(view => view.Find(version) is { IsLost: false }));
    }
}
