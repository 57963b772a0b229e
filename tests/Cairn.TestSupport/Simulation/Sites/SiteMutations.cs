using System.Text.Json;
using Cairn.Federation.Formats;
using Cairn.Objects;
using Cairn.Objects.Documents;
using Cairn.Objects.Sites;
using Cairn.Objects.Store;

namespace Cairn.TestSupport.Simulation.Sites;

/// <summary>Puts mutations into a site from outside: the product has no switch for any of them.</summary>
internal static class SiteMutations
{
    public static void Spoil(this SiteMutation mutation, SimFederation federation)
    {
        if (mutation == SiteMutation.TimeoutIsFailure)
        {
            federation.Tell = error => error == ObjectError.OutcomeUnknown ? ObjectError.SiteQuorumLost : error;
        }

        foreach (SimSite site in federation.Sites)
        {
            site.Spoil = (store, process) => Spoil(mutation, store, process, federation.World);
            if (mutation is SiteMutation.LateNotes or SiteMutation.OneDrive)
            {
                site.Wrap = (drive, place) => new WrongNotesDrive(drive, place, mutation, federation.World);
            }
        }
    }

    private static void Spoil(SiteMutation mutation, ObjectStore store, SimProcess process, World world)
    {
        store.Replicas.Guard = mutation switch
        {
            SiteMutation.NoVotes => null,
            SiteMutation.EarlyAnswer or SiteMutation.CommitFirst or SiteMutation.BlindVotes =>
                new CarelessGuard(store.Replicas.Guard!, mutation),
            _ => store.Replicas.Guard,
        };
        store.Replicas.View = mutation == SiteMutation.NoLifecycleWait ? null : store.Replicas.View;
        HashSet<StreamCheckpoint> written = [];
        process.Work.Start(async () =>
        {
            while (mutation is SiteMutation.GracePeriod or SiteMutation.DroppedLoser or SiteMutation.TrustedBackup
                or SiteMutation.NoComparison or SiteMutation.EarlyCheckpoint or SiteMutation.NoLockRanks)
            {
                await Task.Delay(TimeSpan.FromMilliseconds(50), process.Time);
                try
                {
                    await StepAsync(mutation, store, world, written);
                }
                catch (Exception failure) when (failure is IOException or ObjectDisposedException)
                {
                    // The site is stopping.
                    return;
                }
            }
        });
    }

    private static async Task StepAsync(SiteMutation mutation, ObjectStore store, World world, HashSet<StreamCheckpoint> written)
    {
        if (mutation == SiteMutation.GracePeriod)
        {
            foreach ((SlotState removal, _) in (await store.Replicas.ListRemovalsAsync(WalkCursor.Start, 100, default)).Removals)
            {
                await store.Replicas.ForgetAsync(removal, default);
            }
        }
        else if (mutation == SiteMutation.NoLockRanks)
        {
            foreach ((SlotState removal, _) in (await store.Replicas.ListRemovalsAsync(WalkCursor.Start, 100, default)).Removals)
            {
                await store.Replicas.MergeAsync(new MergeRequest(removal with { SeenLocks = null }, writes => writes[0]), default);
            }
        }
        else if (mutation == SiteMutation.DroppedLoser)
        {
            foreach (ConflictEntry entry in (await store.Replicas.ListConflictsAsync("", WalkCursor.Start, 100, default)).Entries)
            {
                await store.DeleteAsync(ReplicaCatalog.ConflictBucket, entry.KeptKey, entry.KeptVersion, null, default);
            }
        }
        else if (mutation == SiteMutation.TrustedBackup)
        {
            // The count runs with the time, so it is above whatever others remember. A fixed one would look like a restore itself.
            byte[] standing =
                JsonSerializer.SerializeToUtf8Bytes(Standing.First with { Burials = world.Now.Ticks }, SiteJson.Default.Standing);
            await store.Documents.UpdateAsync("sites/standing", _ => standing, default);
        }
        else if (mutation == SiteMutation.EarlyCheckpoint)
        {
            foreach (Document document in (await store.Documents.ListAsync("sites/streams/", "", 100, default)).Demand().Documents)
            {
                StreamCheckpoint place = JsonSerializer.Deserialize(document.Content.Span, SiteJson.Default.StreamCheckpoint)!;

                // With the fingerprint of the former segment, the other site would notice the fault and cause a resync.
                StreamCheckpoint ahead = place with { Position = place.Position + 1, Fingerprint = null };
                if (!written.Contains(place) && written.Add(ahead))
                {
                    await store.Documents.ReplaceAsync(
                        document, JsonSerializer.SerializeToUtf8Bytes(ahead, SiteJson.Default.StreamCheckpoint), default);
                }
            }
        }
        else
        {
            foreach (Document document in (await store.Documents.ListAsync("sites/comparisons/", "", 100, default)).Demand().Documents)
            {
                ComparisonCheckpoint ended = new(0, null, SimTime.Epoch, 0, 0);
                await store.Documents.ReplaceAsync(
                    document, JsonSerializer.SerializeToUtf8Bytes(ended, SiteJson.Default.ComparisonCheckpoint), default);
            }
        }
    }
}
