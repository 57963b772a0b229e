using Cairn.Federation.Formats;
using Cairn.Federation.Rules;
using Cairn.Objects;
using Cairn.Objects.Sites;
using Cairn.Primitives.Ids;

namespace Cairn.Federation.Running.Quorum;

/// <summary>Makes writes wait for other sites, in the modes quorum and sync.</summary>
/// <remarks>
/// Steps: (1) ask the other sites what they know of the key, and merge it; without enough answers the write is refused, and nothing
/// has happened; (2) enough of them keep the write as an intent, which no client sees; (3) the store commits it; (4) push the state,
/// until enough sites show it. (2) and (4) are in WriteVoters.
/// Any two majorities share a site. So a write knows every write of its key that was answered before it began, and writes that follow
/// each other never conflict, wherever they are made.
/// Failure: where (4) fails, the client hears that the outcome is unknown. The write stays, and travels with the log.
/// </remarks>
internal sealed class QuorumWrites(RunningSite running)
{
    /// <summary>For a question: several round trips over any line, and short enough for a client to try another site.</summary>
    public static readonly TimeSpan AskPatience = TimeSpan.FromSeconds(5);

    /// <summary>For keeping or merging a write, beside the time that its bytes take at the least rate that a limit may have.</summary>
    private static readonly TimeSpan MergePatience = TimeSpan.FromSeconds(15);

    private readonly string _closing = Roster.ClosingOf(running.Context.Id);

    private SiteContext Site => running.Context;

    public static ReplicationMode ModeOf(ReplicationRules rules, SiteOptions options) =>
        (ReplicationMode)Math.Max((int)(rules.Mode ?? options.Mode), (int)RequestMode.Least);

    public static TimeSpan PatienceFor(IEnumerable<SlotState> states) => MergePatience
        + TimeSpan.FromSeconds(
            Math.Min(states.SelectMany(state => state.Writes).Sum(write => write.Size) / ReplicationRules.LeastBytesPerSecond, 7200));

    public async ValueTask<ObjectResult<IWriteVoters?>> AdmitAsync(SlotName name, CancellationToken cancellationToken)
    {
        ReplicationRules ofBucket = await running.Rules.FindAsync(name.Bucket, cancellationToken);
        if (running.Members.Last.FindClosing(_closing) is not null && Site.Shares(name.Bucket))
        {
            return ObjectError.SiteQuorumLost;
        }

        ReplicationMode mode = ModeOf(ofBucket, Site.Options);
        if (mode == ReplicationMode.Async)
        {
            return default;
        }

        Electorate electorate = Electorate.Of(Site, running.Members.Last, ofBucket, mode);
        if (electorate.Needed == 0 || !(await Site.Replicas.FindSiteAsync(cancellationToken)).Shares(name.Bucket))
        {
            return default;
        }

        WriteVoters voters = new(running, electorate, name);
        return await voters.AskAsync() ? new ObjectResult<IWriteVoters?>(ObjectError.None, voters) : ObjectError.SiteQuorumLost; // (1)
    }

    /// <summary>Merges what another site knows of a version, and of the versions of its key that are current there and here.</summary>
    /// <param name="other">The site.</param>
    /// <param name="name">The version; without a key, only buckets and users are merged.</param>
    /// <param name="after">See LookupRequest.</param>
    /// <param name="stopping">Part of it may be merged.</param>
    /// <returns>That site's SiteIdentity.Drops; null: something cannot be merged now.</returns>
    public async ValueTask<long?> LearnAsync(SiteMember other, SlotName name, Ballot? after, CancellationToken stopping)
    {
        // The version that is current here may have been purged there, and then the one below it, too.
        for (SlotName? current = await FindCurrentAsync(name, stopping); ;)
        {
            long drops = (await Site.Replicas.FindSiteAsync(stopping)).Drops;
            SlotName[] names = name.Key.Length == 0 ? [] : [.. new[] { name, current ?? name }.Distinct()];
            SiteCalls.LookupRequest request = new(names, WithCurrent: true, after);
            Parcel<SiteCalls.Fence> answer =
                await WithinAsync(AskPatience, token => running.Links.CallAsync(other, SiteCalls.Lookup, request, token), stopping);
            SlotState[] states = [.. answer.ReadStates().Where(state => !state.IsUnknown)];
            if (!await WithinAsync(PatienceFor(states), token => MergeAsync(other, states, drops, token), stopping)
                || (name.Key.Length > 0 && running.Items.GetClashes(other.Id).Contains(name.Bucket)))
            {
                return null;
            }

            current = Array.Exists(states, state => state.IsPurged) ? await FindCurrentAsync(name, stopping) : null;
            if (current is not { } found || names.Contains(found))
            {
                return after is not null && await IsBehindAsync(states, stopping) ? null : answer.Body.Drops;
            }
        }
    }

    /// <exception cref="IOException">Also: the time is over.</exception>
    public async ValueTask<T> WithinAsync<T>(TimeSpan limit, Func<CancellationToken, ValueTask<T>> call, CancellationToken stopping)
    {
        using CancellationTokenSource deadline = new(limit, Site.Time);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(deadline.Token, stopping);
        try
        {
            return await call(either.Token);
        }
        catch (OperationCanceledException) when (!stopping.IsCancellationRequested)
        {
            throw new IOException($"Another site did not respond within {limit.TotalSeconds:0} s.");
        }
    }

    private async ValueTask<SlotName?> FindCurrentAsync(SlotName name, CancellationToken token) =>
        name.Key.Length > 0 && await Site.Replicas.FindCurrentAsync(name, token) is { } slot ? name with { Slot = slot } : null;

    private async ValueTask<bool> MergeAsync(SiteMember other, SlotState[] states, long drops, CancellationToken token)
    {
        await running.Items.FetchAsync(other, token);
        bool isKnown = true;
        foreach (SlotState state in states)
        {
            isKnown &= await running.Intake.MergeForClientAsync(other, state, drops, intent: null, token)
                is not (MergeOutcome.BucketMissing or MergeOutcome.DateAhead or MergeOutcome.Namesake);
        }

        return isKnown;
    }

    /// <summary>The other site shows a version that is purged here. It has not told what lies below, which a condition may need.</summary>
    private async ValueTask<bool> IsBehindAsync(SlotState[] states, CancellationToken token)
    {
        foreach (SlotState state in states.Where(state => !state.Name.Slot.IsNull && state.Writes.Count > 0))
        {
            if ((await Site.Replicas.ReadAsync(state.Name, -1, token)).IsPurged)
            {
                return true;
            }
        }

        return false;
    }
}
