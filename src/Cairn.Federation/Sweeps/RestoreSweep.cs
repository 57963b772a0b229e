using Cairn.Federation.Formats;
using Cairn.Federation.Members;
using Cairn.Federation.Rules;
using Cairn.Federation.Streams;
using Cairn.Federation.Wire;
using Cairn.Objects.Records;
using Cairn.Objects.Sites;

namespace Cairn.Federation.Sweeps;

/// <summary>Makes a site that was restored from a backup fit to be heard again.</summary>
/// <remarks>
/// Such a site may hold what the others have removed and forgotten since. A write that is older than that forgetting, and that no
/// other site knows, goes into the conflict log: it does not come back, and is not destroyed on a guess either.
/// A store that was restored before it became a site does the same when it meets its first site, but only for the writes of sites that
/// took part in the forgetting.
/// Until that is done, other sites take nothing from this one. Failure: it begins again.
/// </remarks>
internal sealed class RestoreSweep(
    SiteContext site, Membership members, SiteLinks links, RuleBook rules, SlotIntake intake, Comparisons comparisons)
{
    private const int PageSize = 500;

    public async ValueTask RunIfNeededAsync(CancellationToken cancellationToken)
    {
        Standing standing = await members.FindStandingAsync(cancellationToken);
        if (!standing.IsBehind(site.Id, standing.Burials))
        {
            return;
        }

        // A site that joined later, or is behind itself, cannot tell what was removed.
        IReadOnlyList<SiteMember> others = (await members.FindAsync(cancellationToken)).OthersOf(site.Id);
        bool isSeed = site.IsSeeded && standing.Burials == 0;
        if (isSeed && !others.Any(other => members.FindHeard(other.Id) is not null))
        {
            return;
        }

        SiteMember[] candidates = [.. others.Where(other => standing.Forgotten.ContainsKey(other.Id) && standing.ForgottenAt != default)];
        SiteMember[] witnesses =
        [
            .. candidates.Where(other => links.IsConnected(other) && members.FindHeard(other.Id)?.Greeting is { } heard
                && (isSeed || !heard.IsJoining) && !standing.IsBehind(other.Id, heard.Standing.Burials)),
        ];
        if (witnesses.Length == 0 && (isSeed ? candidates.Length : others.Count) > 0)
        {
            throw new IOException(
                "This site was restored from a backup and is waiting for a site that was not restored. Start such a site, "
                + "or remove all other sites from the federation.");
        }

        if (witnesses.Length > 0)
        {
            Log.Restored(site.Logger);
        }

        for (WalkCursor? cursor = witnesses.Length > 0 ? WalkCursor.Start : null; cursor is not null;)
        {
            (IReadOnlyList<SlotState> page, cursor) = await site.Replicas.WalkAsync(cursor, PageSize, cancellationToken);
            SlotState[] held = [.. page.Where(state => state.Writes.Any(write => !isSeed || IsOfWitnessedSite(write)))];
            await SweepAsync(held, witnesses, standing.ForgottenAt, cancellationToken);
        }

        await comparisons.WantAllAsync(others, cancellationToken);
        await site.Replicas.FenceAsync(cancellationToken);
        await members.ChangeStandingAsync(
            known => known with { Burials = Math.Max(known.Burials, standing.Forgotten[site.Id]) }, cancellationToken);

        bool IsOfWitnessedSite(SharedWrite write) => write.Id.Site != site.Id && standing.Forgotten.ContainsKey(write.Id.Site);
    }

    private async ValueTask SweepAsync(SlotState[] held, SiteMember[] witnesses, DateTimeOffset forgotten, CancellationToken token)
    {
        List<IReadOnlyList<SlotState>> answers = [];
        foreach (SiteMember witness in witnesses)
        {
            answers.Add(await intake.LookUpAsync(witness, SiteCalls.Verify, held, token));
        }

        foreach ((int index, SlotState state) in held.Index())
        {
            // What the rules keep from the other sites, they cannot know.
            ReplicationRules ofBucket = await rules.FindAsync(state.Name.Bucket, token);
            WriteId[] doubted = [.. state.Writes.Where(write => write.Created < forgotten).Select(write => write.Id)
                .Where(write => !answers.Exists(known => known[index].Knows(write)))];
            if (doubted.Length > 0 && witnesses.Any(witness => RuleBook.Offers(ofBucket, state, witness)))
            {
                MergeRequest request = await rules.RequestAsync(new SlotState(state.Name), token);
                await site.Replicas.MergeAsync(request with { IsDoubted = write => doubted.Contains(write.Id) }, token);
            }
        }
    }
}
