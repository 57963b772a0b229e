using Cairn.Http.Errors;
using Cairn.Security.Eras;
using Cairn.Security.Identities;
using Cairn.Security.Identities.Records;

namespace Cairn.Http.Tables;

/// <summary>An origin that the identities of this node's own store decide.</summary>
/// <remarks>Cost: most requests derive nothing, so the origin is computed only when it is needed.</remarks>
public sealed class StoreOrigin : CallerOrigin
{
    private readonly IdentityStore _identities;
    private readonly Func<CredentialChain, CredentialOrigin> _select;
    private volatile IdentityDirectory? _directory;

    private StoreOrigin(
        IdentityStore identities, IdentityDirectory? directory, Func<CredentialChain, CredentialOrigin> select)
    {
        _identities = identities;
        _directory = directory;
        _select = select;
    }

    public override string? Text => field ??= Value?.ToText();

    /// <summary>Null until the identities are readable. Only root and API keys can sign in before that.</summary>
    internal CredentialOrigin? Value
    {
        get => field ??= _directory is { } directory ? _select(directory.Chain) with { Policies = null } : null;
        private init;
    }

    /// <summary>Records the origin of a caller who has just signed in.</summary>
    /// <param name="identities">The identities of the caller's account.</param>
    /// <param name="select">Finds the caller's origin.</param>
    /// <param name="isLasting">
    /// The origin outlives this process. A store without users then begins to record the settings of its nodes.
    /// </param>
    /// <param name="cancellationToken">Ends the wait for the identities.</param>
    public static async ValueTask<StoreOrigin> RecordAsync(
        IdentityStore identities,
        Func<CredentialChain, CredentialOrigin> select,
        bool isLasting,
        CancellationToken cancellationToken)
    {
        await identities.FinishRenewalAsync(cancellationToken);
        if (isLasting)
        {
            // A store that takes no writes still issues tokens.
            await identities.EnsureStoredAsync(cancellationToken);
        }

        (IdentityDirectory? directory, _) = await identities.LoadAsync(cancellationToken);
        if (directory is null)
        {
            DateTimeOffset now = isLasting ? identities.Eras.Stamp().Date : identities.Now;
            return new(identities, directory, chain => chain.Backdate(select(chain), now));
        }

        IssueStamp? issued = isLasting ? await identities.Eras.StampAsync(cancellationToken) : null;
        return new(identities, directory, chain => select(chain) with { Issued = issued });
    }

    public override async ValueTask<bool> HoldsAsync(CancellationToken cancellationToken)
    {
        (IdentityDirectory? directory, IdentityProblem? problem) = await _identities.LoadAsync(cancellationToken);
        _directory ??= directory;
        if (Value is not { } origin)
        {
            return true;
        }

        if (directory is null)
        {
            throw new S3Exception(S3Error.ServiceUnavailable.Because(problem!.Message));
        }

        return directory.Chain.Holds(origin, _identities.Now)
            && (origin.Issued is not { } issued || !await HasEndedAsync(issued, cancellationToken));
    }

    public override CallerOrigin Read(string text) => With(CredentialOrigin.Parse(text));

    public override StoreOrigin Backdate(DateTimeOffset issued) =>
        new(_identities, _directory, chain => chain.Backdate(_select(chain), issued) with { Issued = new(0, issued) });

    internal StoreOrigin With(CredentialOrigin origin) => new(_identities, _directory, _ => origin) { Value = origin };

    private async ValueTask<bool> HasEndedAsync(IssueStamp issued, CancellationToken cancellationToken)
    {
        if (_identities.Eras.HasEnded(issued) is { } hasEnded)
        {
            return hasEnded;
        }

        await _identities.Eras.TryReadAsync(cancellationToken);
        return _identities.Eras.HasEnded(issued) ?? throw new S3Exception(S3Error.ServiceUnavailable.Because(CredentialEras.Unread));
    }
}
