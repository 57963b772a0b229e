using Cairn.Federation.Formats;
using Cairn.Federation.Members;
using Cairn.Federation.Streams;
using Cairn.Objects;
using Cairn.Objects.Changes;

namespace Cairn.Federation.Sweeps;

/// <summary>Starts a resync in both directions after this site's cluster was re-formed.</summary>
/// <remarks>
/// Purpose: the surviving drives may be snapshots. The site then lacks writes of its own, which no log sends back, and its log uses
/// positions again that other sites have already passed.
/// Concurrency: every node does this before it talks to another site. A node that has kept running has not gone back in time.
/// Failure: IOException. The checkpoint is written last, so the next attempt repeats everything.
/// </remarks>
internal sealed class ReformResync(SiteContext site, Membership members, Comparisons comparisons)
{
    private const string Document = "sites/reform";

    public async ValueTask EnsureAsync(CancellationToken cancellationToken)
    {
        ReformCheckpoint present = new(site.Store.Layout.Former.Count(drive => drive.IsRetired));
        if (present.RetiredDrives == 0
            || present == await site.FindAsync(Document, SiteJson.Default.ReformCheckpoint, cancellationToken))
        {
            return;
        }

        await comparisons.WantAllAsync(members.Last.OthersOf(site.Id), cancellationToken);

        // A site that has lost its place in the log resyncs by itself.
        IReadOnlyList<ChangeFollower> followers = (await site.Store.Changes.ListFollowersAsync(cancellationToken)).Demand();
        foreach (ChangeFollower follower in followers.Where(follower => SlotOffer.SiteOf(follower) is not null))
        {
            ObjectError error = await site.Store.Changes.EndAsync(follower.Name, cancellationToken);
            if (error is not (ObjectError.None or ObjectError.NoSuchDocument))
            {
                throw new IOException($"The store returned {error}.");
            }
        }

        await site.UpdateAsync(Document, SiteJson.Default.ReformCheckpoint, _ => present, cancellationToken);
    }
}
