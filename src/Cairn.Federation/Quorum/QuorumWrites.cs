using System.Collections.Concurrent;
using Cairn.Federation.Items;
using Cairn.Federation.Members;
using Cairn.Federation.Rules;
using Cairn.Federation.Streams;
using Cairn.Federation.Wire;
using Cairn.Objects;
using Cairn.Objects.Replicas;

namespace Cairn.Federation.Quorum;

/// <summary>Makes writes wait for other sites, in the modes quorum and sync.</summary>
/// <remarks>
/// Steps: (1) ask the other sites what they know of the key, and merge it; without enough answers the write is refused, and nothing
/// has happened; (2) the store writes; (3) push the state, until enough sites hold it durably.
/// Any two majorities share a site. So a write knows every write of its key that was answered before it began, and writes that follow
/// each other never conflict, wherever they are made.
/// Failure: where (3) fails, the client hears that the outcome is unknown. The write stays, and travels with the log.
/// </remarks>
internal sealed class QuorumWrites(
    SiteContext site, SiteWork work, SiteLinks links, RuleBook rules, (Membership Members, ItemLedger Ledger, ItemExchange Items) shared,
    SlotIntake intake)
{
    /// <summary>For (1): several round trips over any line, and short enough for a client to try another site.</summary>
    private static readonly TimeSpan AskPatience = TimeSpan.FromSeconds(5);

    /// <summary>For (3), and for merging in (1), beside the time that the bytes take at the least rate that a limit may have.</summary>
    private static readonly TimeSpan MergePatience = TimeSpan.FromSeconds(15);

    /// <summary>Sites that were not needed get so much longer. What takes more is left to the log.</summary>
    private static readonly TimeSpan StragglerPatience = TimeSpan.FromSeconds(2);

    public static ReplicationMode ModeOf(ReplicationRules rules, SiteOptions options) =>
        (ReplicationMode)Math.Max((int)(rules.Mode ?? options.Mode), (int)RequestMode.Least);

    public async ValueTask<ObjectResult<WriteConfirmation?>> AdmitAsync(SlotName name, CancellationToken cancellationToken)
    {
        ReplicationRules ofBucket = await rules.FindAsync(name.Bucket, cancellationToken);
        ReplicationMode mode = ModeOf(ofBucket, site.Options);
        if (mode == ReplicationMode.Async)
        {
            return default;
        }

        Electorate voters = Electorate.Of(site, shared.Members.Last, ofBucket, mode);
        SiteIdentity identity = await site.Replicas.FindSiteAsync(cancellationToken);
        if (voters.Needed == 0 || !identity.Shares(name.Bucket))
        {
            return default;
        }

        ConcurrentDictionary<ulong, long> drops = new();
        return await GatherAsync(voters, (other, token) => AskAsync(other, name, identity.Drops, drops, token)) // (1)
            ? new ObjectResult<WriteConfirmation?>(ObjectError.None, slot => ConfirmAsync(voters, name with { Slot = slot }, drops))
            : ObjectError.SiteQuorumLost;
    }

    public async ValueTask<Parcel<SiteCalls.Verdict>> TakeAsync(
        SiteMember from, Parcel<SiteCalls.PushRequest> request, CancellationToken token)
    {
        IReadOnlyList<string> waiting = await shared.Items.FetchAsync(from, token);
        string bucket = $"{ReplicaCatalog.BucketItemPrefix}{request.Body.Bucket}@";
        bool isDurable = request.Runs.Count > 0 || !waiting.Any(name => name.StartsWith(bucket, StringComparison.Ordinal));
        foreach (SlotState state in request.ReadStates())
        {
            isDurable &= await intake.MergeForClientAsync(from, state, request.Body.Drops, token) <= MergeOutcome.Conflict;
        }

        return new SiteCalls.Verdict(isDurable);
    }

    private static TimeSpan PatienceFor(IEnumerable<SlotState> states) => MergePatience
        + TimeSpan.FromSeconds(
            Math.Min(states.SelectMany(state => state.Writes).Sum(write => write.Size) / ReplicationRules.LeastBytesPerSecond, 7200));

    private async Task<bool> AskAsync(
        SiteMember other, SlotName name, long ownDrops, ConcurrentDictionary<ulong, long> drops, CancellationToken stopping)
    {
        SiteCalls.LookupRequest request = new(name.Key.Length == 0 ? [] : [name], WithCurrent: true);
        Parcel<SiteCalls.Fence> answer =
            await WithinAsync(AskPatience, token => links.CallAsync(other, SiteCalls.Lookup, request, token), stopping);
        drops[other.Id] = answer.Body.Drops;
        SlotState[] states = [.. answer.ReadStates().Where(state => !state.IsUnknown)];
        return await WithinAsync(
            PatienceFor(states),
            async token =>
            {
                await shared.Items.FetchAsync(other, token);
                bool isKnown = true;
                foreach (SlotState state in states)
                {
                    isKnown &= await intake.MergeForClientAsync(other, state, ownDrops, token) <= MergeOutcome.Conflict;
                }

                return isKnown;
            },
            stopping);
    }

    // (3)
    private async ValueTask<bool> ConfirmAsync(Electorate voters, SlotName name, ConcurrentDictionary<ulong, long> asked)
    {
        try
        {
            // Only what was heard before the state is read can fence it. A site without that asks for the state again.
            Dictionary<ulong, long> drops = new(asked);
            await shared.Ledger.RefreshAsync(work.Stopping);
            SlotState state = name.Key.Length == 0
                ? new(name)
                : await site.Replicas.ReadAsync(name, SlotOffer.MostBodyBytes, work.Stopping);
            return await GatherAsync(voters, async (other, stopping) =>
            {
                SlotState offered = await rules.OfferAsync(state, other, stopping);
                Parcel<SiteCalls.PushRequest> request = new(
                    new(name.Bucket, drops.GetValueOrDefault(other.Id, -1)), offered.IsUnknown ? [] : [SlotCodec.Encode(offered)]);
                return (offered.IsUnknown && name.Key.Length > 0)
                    || (await WithinAsync(PatienceFor([state]), token => links.CallAsync(other, SiteCalls.Push, request, token), stopping))
                        .Body.IsDurable;
            });
        }
        catch (Exception failure) when (failure is OperationCanceledException || SiteWork.IsExpected(failure))
        {
            return false;
        }
    }

    private async ValueTask<T> WithinAsync<T>(TimeSpan limit, Func<CancellationToken, ValueTask<T>> call, CancellationToken stopping)
    {
        using CancellationTokenSource deadline = new(limit, site.Time);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(deadline.Token, stopping);
        return await call(either.Token);
    }

    /// <summary>Asks all at once, and ends as soon as enough have said yes, or too many have not.</summary>
    private async ValueTask<bool> GatherAsync(Electorate voters, Func<SiteMember, CancellationToken, Task<bool>> ask)
    {
        SiteMember[] connected = [.. voters.Others.Where(links.IsConnected)];
        if (connected.Length < voters.Needed)
        {
            return false;
        }

        TaskCompletionSource<bool> outcome = new(TaskCreationOptions.RunContinuationsAsynchronously);
        using CancellationTokenRegistration stop = work.Stopping.Register(() => outcome.TrySetResult(false));
        (int yes, int no) = (0, 0);
        work.Start(async stopping =>
        {
            using CancellationTokenSource late = new(Timeout.InfiniteTimeSpan, site.Time);
            using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(late.Token, stopping);
            await Task.WhenAll(connected.Select(async other =>
            {
                bool agrees = await TryAskAsync(other, either.Token);
                if (agrees
                    ? Interlocked.Increment(ref yes) == voters.Needed
                    : Interlocked.Increment(ref no) > connected.Length - voters.Needed)
                {
                    outcome.TrySetResult(agrees);
                    late.CancelAfter(StragglerPatience);
                }
            }));
        });
        return await outcome.Task;

        async Task<bool> TryAskAsync(SiteMember other, CancellationToken cancellationToken)
        {
            try
            {
                return await ask(other, cancellationToken);
            }
            catch (Exception failure) when (failure is OperationCanceledException || SiteWork.IsExpected(failure))
            {
                // The loops that talk to this site meet the same problem, and report it.
                return false;
            }
#pragma warning disable CA1031 // A defect must not leave the client waiting.
            catch (Exception failure)
#pragma warning restore CA1031
            {
                Log.WorkBroke(site.Logger, failure, $"A write that waits for site {other.Name}");
                return false;
            }
        }
    }
}
