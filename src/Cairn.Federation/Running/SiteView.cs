using Cairn.Cluster.Transport;
using Cairn.Federation.Formats;
using Cairn.Federation.Rules;
using Cairn.Objects.Sites;

namespace Cairn.Federation.Running;

/// <summary>Tells lifecycle and healing what this site knows of the others. Until the site has started, it knows nothing.</summary>
internal sealed class SiteView(SiteOptions options, Func<RunningSite?> findRunning) : ISiteView
{
    public bool KnowsDerivedMarkers => findRunning() is { Members.Own.Wire: >= ProtocolRange.WithIntegrity } running
        && running.FindOlderSite(ProtocolRange.WithIntegrity) is null;

    private RunningSite Running => findRunning() ?? throw new IOException("This site has not started yet.");

    public DateTimeOffset GetComplete(string bucket, bool heedsExcuses)
    {
        RunningSite? running = findRunning();
        if (options.LocalBuckets.Contains(bucket) || running?.Context.Shares(bucket) == false)
        {
            return DateTimeOffset.MaxValue;
        }

        if (running is null || running.FindUnmetSeed() is not null)
        {
            return DateTimeOffset.MinValue;
        }

        DateTimeOffset now = running.Context.Time.GetUtcNow();
        DateTimeOffset complete = DateTimeOffset.MaxValue;
        foreach (SiteMember other in running.Members.Last.OthersOf(running.Context.Id))
        {
            // A time in the future was recorded under a wrong clock.
            SiteProgress progress = running.ProgressOf(other.Id);
            DateTimeOffset known = progress.Unsettled?.Contains(bucket) == true || !(progress.Complete <= now) ? DateTimeOffset.MinValue
                : progress.Complete.Value;
            known = heedsExcuses && running.IsExcused(other) && progress.Clashes?.Contains(bucket) != true ? now : known;
            complete = known < complete ? known : complete;
        }

        return complete;
    }

    public async ValueTask<bool> IsQueuedAsync(string bucket, string key, CancellationToken cancellationToken)
    {
        foreach (SiteMember other in Running.Members.Last.OthersOf(Running.Context.Id))
        {
            if (await Running.Context.Replicas.Queue.HasAsync(other.Id, bucket, key, cancellationToken))
            {
                return true;
            }
        }

        return false;
    }

    public async ValueTask<bool> ReceivesAllAsync(string bucket, string key, CancellationToken cancellationToken)
    {
        ReplicationRules rules = await Running.Rules.FindAsync(bucket, cancellationToken);
        return rules.Reaches(Running.Members.Own) && rules.Filter?.DependsOnlyOn(key) != false;
    }

    public async ValueTask<string?> FindCopyAsync(SlotName name, CancellationToken cancellationToken) =>
        findRunning() is not { } running ? "This site has not started yet, so it cannot ask the others for a copy."
        : running.Context.Shares(name.Bucket) ? await running.Losses.FindCopyAsync(name, cancellationToken)
        : null;

    // If the site has not started yet, the weekly resync does that.
    public ValueTask ResyncAsync(CancellationToken cancellationToken) => findRunning() is { } running
        ? running.Comparisons.WantAllAsync(running.Members.Last.OthersOf(running.Context.Id), cancellationToken)
        : ValueTask.CompletedTask;
}
