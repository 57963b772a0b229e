using Cairn.Federation.Formats;
using Cairn.Federation.Streams;
using Cairn.Objects.Sites;
using Cairn.Objects.Sites.Intents;

namespace Cairn.Federation.Running.Quorum;

/// <summary>Answers the writes of other sites that wait for this one. QuorumWrites has the steps.</summary>
internal sealed class Voter(SiteContext site, SiteWork work, ItemExchange items, SlotIntake intake)
{
    private IntentCatalog Intents => site.Replicas.Intents;

    public async ValueTask<Parcel<SiteCalls.VoteAnswer>> VoteAsync(
        SiteMember from, Parcel<SiteCalls.Claim> request, CancellationToken token) =>
        new SiteCalls.VoteAnswer(await intake.VoteAsync(from, IntentOf(request), request.Body, token));

    public async ValueTask<Parcel<SiteCalls.Verdict>> WithdrawAsync(
        SiteMember from, Parcel<SiteCalls.Claim> request, CancellationToken token) =>
        new SiteCalls.Verdict(await Intents.WithdrawAsync(IntentOf(request), new IntentClaim(from.Id, request.Body.Deadline), token));

    public async ValueTask<Parcel<SiteCalls.Verdict>> TakeAsync(
        SiteMember from, Parcel<SiteCalls.PushRequest> request, CancellationToken token)
    {
        IReadOnlyList<string> waiting = await items.FetchAsync(from, token);
        string bucket = $"{ReplicaCatalog.BucketItemPrefix}{request.Body.Bucket}@";
        bool isDurable = request.Runs.Count > 0 || !waiting.Any(name => name.StartsWith(bucket, StringComparison.Ordinal));
        foreach (SlotState state in request.ReadStates())
        {
            KeptIntent? kept = request.Body.Intent is { } place ? await Intents.FindAsync(state.Name, place, token) : null;
            isDurable &= await intake.MergeForClientAsync(from, state, request.Body.Drops, kept, token) <= MergeOutcome.Conflict;
            if (kept is not null)
            {
                work.Start(stopping => ReviewAsync(kept.Intent, stopping));
            }
        }

        return new SiteCalls.Verdict(isDurable);
    }

    private static WriteIntent IntentOf(Parcel<SiteCalls.Claim> request) =>
        request.Runs is [var run] ? IntentCodec.Decode(run.Span) : throw new InvalidDataException("A claim needs exactly one intent.");

    private async Task ReviewAsync(WriteIntent intent, CancellationToken stopping)
    {
        try
        {
            await Intents.ReviewAsync(intent, stopping);
        }
        catch (IOException)
        {
            // IntentSweep finds it, and reports what stands in the way.
            return;
        }
    }
}
