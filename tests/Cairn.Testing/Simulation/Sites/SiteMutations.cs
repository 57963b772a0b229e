using System.Text.Json;
using Cairn.Federation;
using Cairn.Federation.Streams;
using Cairn.Objects;
using Cairn.Objects.Documents;
using Cairn.Objects.Replicas;

namespace Cairn.Testing.Simulation.Sites;

/// <summary>Puts mutations into a site from outside: the product has no switch for any of them.</summary>
internal static class SiteMutations
{
    public static void Spoil(this SiteMutation mutation, SimSite site, ObjectStore store)
    {
        if (mutation == SiteMutation.NoVotes)
        {
            store.Replicas.Guard = null;
        }

        SimProcess process = site.Process;
        process.Work.Start(async () =>
        {
            while (mutation is not (SiteMutation.None or SiteMutation.NoVotes))
            {
                await Task.Delay(TimeSpan.FromMilliseconds(50), process.Time);
                try
                {
                    await StepAsync(mutation, store);
                }
                catch (Exception failure) when (failure is IOException or ObjectDisposedException)
                {
                    // The site is stopping.
                    return;
                }
            }
        });
    }

    private static async Task StepAsync(SiteMutation mutation, ObjectStore store)
    {
        if (mutation == SiteMutation.GracePeriod)
        {
            foreach ((SlotState removal, _) in (await store.Replicas.ListRemovalsAsync(WalkCursor.Start, 100, default)).Removals)
            {
                await store.Replicas.ForgetAsync(removal, default);
            }
        }
        else if (mutation == SiteMutation.DroppedLoser)
        {
            foreach (ConflictEntry entry in (await store.Replicas.ListConflictsAsync("", WalkCursor.Start, 100, default)).Entries)
            {
                string key = ReplicaCatalog.ConflictKeyOf(entry.Bucket, entry.Key);
                await store.DeleteAsync(ReplicaCatalog.ConflictBucket, key, new(entry.Write.Id.Birth), null, default);
            }
        }
        else if (mutation == SiteMutation.TrustedBackup)
        {
            await store.Documents.UpdateAsync("sites/standing", _ => """{"burials":1000000,"forgotten":{}}"""u8.ToArray(), default);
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
