using Cairn.Objects.Documents;
using Cairn.Primitives.Clocks;
using Cairn.Security.Identities.Records;

namespace Cairn.Security.Identities;

/// <summary>Removes the share links and other derived keys that were created while the clocks were ahead.</summary>
/// <remarks>
/// Purpose: the store computes the expiry of such a key from its own clock, so the key would outlast its term by the clock's error.
/// Concurrency: one caller.
/// See: docs/design/clocks.md.
/// </remarks>
public sealed class FutureKeys(DocumentCatalog documents, IdentityStore identities, TimeProvider time)
{
    private const int PageSize = 20;

    private (DateTimeOffset Time, long Timestamp)? _checked;
    private bool _awaitsClock;

    /// <summary>Searches all accounts after the start and after each step back of the clock. Other calls do no I/O.</summary>
    /// <exception cref="IOException">The identities cannot be read or changed. The next call tries again.</exception>
    public async ValueTask RemoveAsync(CancellationToken cancellationToken)
    {
        (DateTimeOffset now, long timestamp) = (time.GetUtcNow(), time.GetTimestamp());
        if (time is NodeClock { IsConfirmed: false } or NodeClock { AwaitsRecord: true } || (_awaitsClock && MayBeBehind()))
        {
            return;
        }

        bool isDue = _checked is not { } last || (last.Time + time.GetElapsedTime(last.Timestamp, timestamp)).IsAheadOf(now);
        _awaitsClock = isDue && !await TrySearchAsync(cancellationToken);
        _checked = _awaitsClock ? null : (now, timestamp);
    }

    /// <returns>False if keys are dated in the future, but it may be the present clock that is wrong.</returns>
    private async Task<bool> TrySearchAsync(CancellationToken cancellationToken)
    {
        for (string? after = ""; after is not null;)
        {
            DocumentPage page = (await documents.ListAsync(IdentityStore.DocumentName, after, PageSize, cancellationToken)).Demand();
            foreach (Document document in page.Documents.Where(HasFutureKeys))
            {
                if (MayBeBehind())
                {
                    return false;
                }

                await RemoveFromAsync(identities.Of(AccountDirectory.OwnerOf(document)), cancellationToken);
            }

            after = page.Next;
        }

        return true;
    }

    // The verdict then asks the operator to correct the clock, or to confirm it.
    private bool MayBeBehind() => time.FindFormerTime() is not null;

    private static string[] Find(IdentityState state, DateTimeOffset now) =>
    [
        .. from key in state.AccessKeys
           where key.Value.MadeWith is not null && key.Value.Created.IsAheadOf(now, StoredTime.WideSkew)
           select key.Key,
    ];

    private bool HasFutureKeys(Document document)
    {
        try
        {
            return Find(IdentityCodec.Decode(document.Content), time.GetUtcNow()).Length > 0;
        }
        catch (InvalidDataException)
        {
            // No key of this account works, and the renewal of the store key reports why.
            return false;
        }
    }

    private static async Task RemoveFromAsync(IdentityStore account, CancellationToken cancellationToken)
    {
        IdentityProblem? problem = await account.AdministerAsync(
            edit =>
            {
                Array.ForEach(Find(edit.State, edit.Now), name => edit.State.AccessKeys.Remove(name));
                return edit.Before.HasWrongPassword ? IdentityStore.SecretsLocked : null;
            },
            isNew: false,
            cancellationToken);
        if (problem is not null)
        {
            throw new IOException($"Cannot remove the share links that are dated in the future. {problem.Message}");
        }
    }
}
