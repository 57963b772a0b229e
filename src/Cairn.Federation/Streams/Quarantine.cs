using Cairn.Federation.Formats;
using Cairn.Objects.Changes;
using Cairn.Objects.Sites;

namespace Cairn.Federation.Streams;

/// <summary>Stores the names of versions whose merges keep failing, so that checkpoints can pass them.</summary>
/// <remarks>
/// Invariant: a version that is not merged is either ahead of a checkpoint or in this list.
/// Concurrency: any caller, on any node.
/// </remarks>
internal sealed class Quarantine(SiteContext site)
{
    /// <summary>How long a merge must have failed. This outlasts the restart of a node.</summary>
    public static readonly TimeSpan Delay = TimeSpan.FromMinutes(2);

    public static readonly TimeSpan RetryPeriod = TimeSpan.FromMinutes(1);

    public async ValueTask<QuarantinedVersion[]> ListAsync(SiteMember from, CancellationToken token) =>
        await site.FindAsync(DocumentOf(from), SiteJson.Default.QuarantinedVersionArray, token) ?? [];

    /// <returns>False if the list is full.</returns>
    public async ValueTask<bool> TryAddAsync(SiteMember from, SlotName name, CancellationToken token)
    {
        QuarantinedVersion added = new(name, site.Draw());
        return Add(await ListAsync(from, token)) is not null
            && (await ChangeAsync(from, Add, token))?.Contains(added) == true;

        QuarantinedVersion[]? Add(QuarantinedVersion[]? stored) =>
            Array.FindAll(stored ?? [], one => one.Name != name) is { Length: < DeliveryPolicy.MaxQuarantined } others
                ? [.. others, added]
                : null;
    }

    public async ValueTask RemoveAsync(SiteMember from, QuarantinedVersion merged, CancellationToken token) =>
        await ChangeAsync(from, stored => Array.FindAll(stored ?? [], one => one != merged), token);

    private static string DocumentOf(SiteMember from) => $"sites/quarantine/{Roster.NameOf(from.Id)}";

    private ValueTask<QuarantinedVersion[]?> ChangeAsync(
        SiteMember from, Func<QuarantinedVersion[]?, QuarantinedVersion[]?> change, CancellationToken token) =>
        site.UpdateAsync(DocumentOf(from), SiteJson.Default.QuarantinedVersionArray, change, token);
}
