using Cairn.Objects.Sites.Intents;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Sites;

/// <summary>The other sites that one write waits for.</summary>
/// <remarks>Concurrency: one call at a time.</remarks>
public interface IWriteVoters
{
    /// <summary>Has enough of them keep an intent, out of their clients' sight.</summary>
    /// <returns>
    /// The deadline before which this site may commit it. Conflict: they keep a rival. SiteQuorumLost: too few answer.
    /// </returns>
    ValueTask<ObjectResult<Ballot>> ProposeAsync(WriteIntent intent);

    /// <summary>Takes back the last proposal, which this site will not commit.</summary>
    /// <returns>No site will ever finish it. False: one may.</returns>
    ValueTask<bool> WithdrawAsync();

    /// <summary>Hands them the version that was written or removed, which is durable here.</summary>
    /// <returns>False: too few of them are known to have it.</returns>
    ValueTask<bool> ConfirmAsync(VersionId slot);
}
