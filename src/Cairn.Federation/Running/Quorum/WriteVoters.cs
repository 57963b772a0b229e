using System.Collections.Concurrent;
using Cairn.Federation.Formats;
using Cairn.Federation.Streams;
using Cairn.Objects;
using Cairn.Objects.Sites;
using Cairn.Objects.Sites.Intents;
using Cairn.Primitives.Ids;

namespace Cairn.Federation.Running.Quorum;

/// <summary>The calls of one write to the sites that it waits for. QuorumWrites has the steps.</summary>
internal sealed class WriteVoters(RunningSite running, Electorate electorate, SlotName name) : IWriteVoters
{
    /// <summary>From the last vote to the commit: enough for drives that are slow.</summary>
    private static readonly TimeSpan CommitPatience = TimeSpan.FromSeconds(5);

    // The first question to each site, and SiteIdentity.Drops of those that have answered it.
    private readonly ConcurrentDictionary<ulong, Task<bool>> _asked = new();
    private readonly ConcurrentDictionary<ulong, long> _drops = new();

    // The last proposal, and what each site that was sent it has answered; null: nothing.
    private (WriteIntent Intent, Ballot Deadline, Poll Poll)? _proposal;
    private ConcurrentDictionary<SiteMember, IntentVote?> _votes = new();

    /// <summary>Merges what enough of the sites know of the key.</summary>
    public ValueTask<bool> AskAsync() =>
        new Poll(running, electorate, (other, token) => _asked[other.Id] = AskAsync(other, token)).DecideAsync();

    public async ValueTask<ObjectResult<Ballot>> ProposeAsync(WriteIntent intent)
    {
        TimeSpan patience = QuorumWrites.PatienceFor([intent.State]);
        Ballot deadline = running.Context.Replicas.Intents.DeadlineIn(patience + CommitPatience);
        ReadOnlyMemory<byte> encoded = IntentCodec.Encode(intent);
        Dictionary<ulong, long>? heardBefore = null;
        ConcurrentDictionary<SiteMember, IntentVote?> votes = _votes = new();
        Poll poll = new(running, electorate, async (other, stopping) =>
        {
            if ((await running.Rules.OfferAsync(intent.State, other, stopping)).IsUnknown)
            {
                return true;
            }

            // Only what was heard before the commit can fence the intent.
            await (_asked.TryGetValue(other.Id, out Task<bool>? asked) ? Task.WhenAny(asked) : Task.CompletedTask);
            long heard = _drops.GetValueOrDefault(other.Id, -1);
            long fence = Volatile.Read(ref heardBefore)?.GetValueOrDefault(other.Id, -1) ?? heard;
            Parcel<SiteCalls.Claim> request = new(new(deadline, fence), [encoded]);
            votes[other] = null;
            votes[other] = (await CallAsync(other, SiteCalls.Propose, request, patience, stopping)).Vote;

            // A rival may have got through there before this intent took its place. The commit decides on what that site has then.
            return votes[other] == IntentVote.Yes
                && (intent.Basis is null || await running.Writes.LearnAsync(other, name, Ballot.Zero, stopping) is not null);
        });
        _proposal = (intent, deadline, poll);
        bool isGranted = await poll.DecideAsync();
        Volatile.Write(ref heardBefore, new(_drops.ToArray()));
        return isGranted ? deadline
            : votes.Values.Contains(IntentVote.Rival) ? ObjectError.Conflict
            : ObjectError.SiteQuorumLost;
    }

    public async ValueTask<bool> WithdrawAsync()
    {
        (WriteIntent intent, Ballot deadline, Poll proposed) = _proposal!.Value;
        _proposal = null;
        bool isSure = await proposed.EndAsync() && !_votes.Values.Contains(null);
        SiteMember[] keepers =
            [.. _votes.Where(vote => vote.Value is null or IntentVote.Yes).Select(vote => vote.Key).OrderBy(key => key.Id)];
        Parcel<SiteCalls.Claim> request =
            new(new(deadline, -1), [IntentCodec.Encode(intent with { State = intent.State with { Writes = [] } })]);

        // Each that can be reached is told, also where another one cannot.
        SiteMember[] reached = [.. keepers.Where(running.Links.IsConnected)];
        Poll poll = new(running, new Electorate(reached, reached.Length), async (other, stopping) =>
            (await CallAsync(other, SiteCalls.Withdraw, request, QuorumWrites.AskPatience, stopping)).IsDurable);
        return isSure && reached.Length == keepers.Length && await poll.DecideAsync();
    }

    public async ValueTask<bool> ConfirmAsync(VersionId slot)
    {
        try
        {
            // Only what was heard before the state is read can fence it. A site without that asks for the state again.
            Dictionary<ulong, long> drops = new(_drops.ToArray());
            await running.Ledger.RefreshAsync(running.Work.Stopping);
            VersionId? place = _proposal?.Intent.Place;
            SlotState state = name.Key.Length == 0 ? new(name) : await running.Context.Replicas.ReadAsync(
                name with { Slot = slot }, place is null ? SlotOffer.MostBodyBytes : -1, running.Work.Stopping);
            return await new Poll(running, electorate, async (other, stopping) =>
            {
                SlotState offered = await running.Rules.OfferWithLocksAsync(state, other, stopping);
                Parcel<SiteCalls.PushRequest> request = new(
                    new(name.Bucket, drops.GetValueOrDefault(other.Id, -1), place), offered.IsUnknown ? [] : [SlotCodec.Encode(offered)]);
                return (offered.IsUnknown && name.Key.Length > 0)
                    || (await CallAsync(other, SiteCalls.Push, request, QuorumWrites.PatienceFor([state]), stopping)).IsDurable;
            }).DecideAsync();
        }
        catch (Exception failure) when (failure is OperationCanceledException || SiteWork.IsExpected(failure))
        {
            return false;
        }
    }

    private async Task<bool> AskAsync(SiteMember other, CancellationToken token) =>
        await running.Writes.LearnAsync(other, name, after: null, token) is { } drops && _drops.TryAdd(other.Id, drops);

    private async ValueTask<TAnswer> CallAsync<TRequest, TAnswer>(
        SiteMember other, SiteCall<TRequest, TAnswer> call, Parcel<TRequest> request, TimeSpan limit, CancellationToken stopping) =>
        (await running.Writes.WithinAsync(limit, token => running.Links.CallAsync(other, call, request, token), stopping)).Body;
}
