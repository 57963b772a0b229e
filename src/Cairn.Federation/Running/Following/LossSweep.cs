using Cairn.Federation.Members;
using Cairn.Federation.Running.Quorum;
using Cairn.Federation.Streams;
using Cairn.Federation.Wire;
using Cairn.Objects.Sites;
using Cairn.Primitives.Scheduling;

namespace Cairn.Federation.Running.Following;

/// <summary>Fetches the data of the versions that this site has lost from the sites that have them.</summary>
/// <remarks>Failure: a version that cannot be fetched holds up no other, and is tried again after a growing pause.</remarks>
internal sealed class LossSweep(SiteContext site, Membership members, SiteLinks links, SlotIntake intake, QuorumWrites calls)
{
    private static readonly Backoff Pauses = new(TimeSpan.FromSeconds(5), TimeSpan.FromMinutes(2));

    private int _fruitless;

    /// <returns>The pause before the next step.</returns>
    public async ValueTask<TimeSpan> StepAsync(CancellationToken cancellationToken)
    {
        SiteMember[] others = [.. members.Last.OthersOf(site.Id).Where(links.IsConnected)];
        bool isFruitless = false;
        await foreach (SlotName name in site.Replicas.ListLostAsync(cancellationToken).TakeWhile(_ => others.Length > 0))
        {
            isFruitless |= !await TryRepairAsync(name, others, cancellationToken);
        }

        _fruitless = isFruitless ? _fruitless + 1 : 0;
        return Pauses.After(_fruitless + 1);
    }

    /// <inheritdoc cref="ISiteView.FindCopyAsync"/>
    public async ValueTask<string?> FindCopyAsync(SlotName name, CancellationToken cancellationToken)
    {
        foreach (SiteMember other in members.Last.OthersOf(site.Id))
        {
            try
            {
                ISlotSource source = intake.SourceOf(other, isForRepair: true);
                if (await calls.WithinAsync(
                    QuorumWrites.AskPatience, token => site.Store.Lost.HasCopyAsync(name, source, token), cancellationToken))
                {
                    return $"Site {other.Name} has a copy, which this site fetches by itself.";
                }
            }
            catch (Exception failure) when (SiteWork.IsExpected(failure))
            {
                return $"Site {other.Name} may have a copy, but did not respond.";
            }
        }

        return null;
    }

    private async ValueTask<bool> TryRepairAsync(SlotName name, SiteMember[] others, CancellationToken cancellationToken)
    {
        foreach (SiteMember other in others)
        {
            try
            {
                if (await site.Store.Lost.TryFetchAsync(name, intake.SourceOf(other, isForRepair: true), cancellationToken))
                {
                    Log.Repaired(site.Logger, name, other.Name);
                    return true;
                }
            }
            catch (Exception failure) when (SiteWork.IsExpected(failure))
            {
                // The version stays in the list of lost versions, which reports it.
                continue;
            }
        }

        return false;
    }
}
