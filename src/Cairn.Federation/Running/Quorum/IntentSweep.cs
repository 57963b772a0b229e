using Cairn.Federation.Formats;
using Cairn.Federation.Members;
using Cairn.Federation.Wire;
using Cairn.Objects;
using Cairn.Objects.Sites;
using Cairn.Objects.Sites.Intents;
using Cairn.Primitives.Ids;

namespace Cairn.Federation.Running.Quorum;

/// <summary>Ends the intents of which this site has heard no outcome by their deadlines.</summary>
/// <remarks>
/// Steps: (1) each site with a claim is asked for its last word: its state is merged, and its claim ends. (2) A site that is away may have
/// shown the write, so this site finishes it in its place: it collects the votes itself, and merges it. (3) What cannot be finished waits
/// for that site; if the site was removed, it goes into the conflict log.
/// Failure: an intent that fails holds up no other, and is tried again.
/// </remarks>
internal sealed class IntentSweep(SiteContext site, Membership members, SiteLinks links, RuleBook rules, QuorumWrites writes)
{
    /// <summary>All of a page are worked on at once.</summary>
    private const int PageSize = 32;

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(3);

    private WalkCursor _cursor = WalkCursor.Start;

    private IntentCatalog Intents => site.Replicas.Intents;

    /// <returns>The pause before the next step.</returns>
    public async ValueTask<TimeSpan> StepAsync(CancellationToken cancellationToken)
    {
        (IReadOnlyList<KeptIntent> page, WalkCursor? next) = await Intents.ListAsync(_cursor, PageSize, cancellationToken);
        _cursor = next ?? WalkCursor.Start;
        await Task.WhenAll(page.Where(IsOverdue).Select(kept => EndAsync(kept.Intent, cancellationToken)));
        return next is null ? Period : TimeSpan.Zero;
    }

    private bool IsOverdue(KeptIntent kept) => kept.Claims.All(Intents.IsOverdue);

    private async Task EndAsync(WriteIntent intent, CancellationToken token)
    {
        if (await Intents.ReviewAsync(intent, token) is not { } kept || !IsOverdue(kept))
        {
            return;
        }

        Roster roster = await members.FindAsync(token);
        foreach (IntentClaim claim in kept.Claims)
        {
            if (roster.Find(claim.Site) is { } claimant && links.IsConnected(claimant))
            {
                // (1)
                _ = await writes.LearnAsync(claimant, intent.State.Name, claim.Deadline, token) is not null
                    && await Intents.WithdrawAsync(intent, claim, token);
                return;
            }
        }

        await FinishAsync(kept, isOrphan: kept.Claims.All(claim => roster.Find(claim.Site) is null), token);
    }

    private async ValueTask FinishAsync(KeptIntent kept, bool isOrphan, CancellationToken token)
    {
        // The mode may have been asked for by the request alone.
        RequestMode.Least = ReplicationMode.Quorum;
        ObjectResult<IWriteVoters?> admitted = await writes.AdmitAsync(kept.Intent.State.Name, token);
        if (!admitted.IsOk || await Intents.ReviewAsync(kept.Intent, token) is null)
        {
            return;
        }

        if (!await Intents.CanFinishAsync(kept, token))
        {
            await (isOrphan ? site.Replicas.AbandonAsync(kept, token) : ValueTask.CompletedTask); // (3)
            return;
        }

        IWriteVoters? voters = admitted.Value;
        ObjectResult<Ballot> deadline = voters is null ? Intents.DeadlineIn(TimeSpan.FromDays(1)) : await voters.ProposeAsync(kept.Intent);
        if (deadline.IsOk) // (2)
        {
            MergeRequest request = Intents.Finishing(await rules.RequestAsync(kept.Intent.State, token), kept, deadline.Value);
            if (await site.Replicas.MergeAsync(request, token) is MergeOutcome.BucketMissing or MergeOutcome.OtherOwner && isOrphan)
            {
                await site.Replicas.AbandonAsync(kept, token);
            }
        }

        // Voters that are not told learn of it from the log, or ask.
        bool isDone = await Intents.ReviewAsync(kept.Intent, token) is null;
        _ = voters is not null && await (isDone ? voters.ConfirmAsync(kept.Intent.State.Name.Slot) : voters.WithdrawAsync());
    }
}
