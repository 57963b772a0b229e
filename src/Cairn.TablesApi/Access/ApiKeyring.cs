using Cairn.Http.Tables;
using Cairn.Tables;
using Cairn.TablesApi.Configuration;

namespace Cairn.TablesApi.Access;

/// <summary>The API keys of a node and their tokens, for one value of the node's secret.</summary>
/// <remarks>
/// Invariant: a new root password replaces the keyring, and callers of the derived key end with the one that admitted
/// them. Cost: nothing is derived from the secret before it is needed, because that would slow down the start.
/// </remarks>
internal sealed class ApiKeyring
{
    private readonly Gate _gate;
    private readonly Lazy<Dictionary<string, (ApiKey Key, Caller Caller)>> _keys;
    private readonly Lazy<Tokens> _tokens;
    private readonly bool _isDerived;
    private readonly bool _isOfRoot;

    public ApiKeyring(Gate gate, ServiceModel model, NodeSecret secret, TokenMarks marks, TimeProvider time)
    {
        _gate = gate;
        Secret = secret;
        _isDerived = model is { IsOpen: false, Keys.Count: 0, TokenSecret: null };
        _isOfRoot = _isDerived && model.Store is null;

        // Open tables give tokens to anybody. Closed tables never have their key, so closing them ends these tokens.
        ApiKey Derive() => new(model.IsOpen ? $"{secret.ApiKey} open" : secret.ApiKey, TableRight.Manage);
        _keys = new(() => (model.Keys.Count > 0 ? model.Keys : [Derive()]).ToDictionary(
            key => key.Name,
            key => (key, new Caller(secret.SubjectOf(key), (permission, _) => permission.Right <= key.Right))));
        _tokens = new(() => new Tokens(this, marks, time));
    }

    public NodeSecret Secret { get; }

    public Tokens Tokens => _tokens.Value;

    /// <summary>Null unless the node is a separate one.</summary>
    public ApiKeyHistory? History => _gate.History;

    /// <summary>The callers have not been admitted.</summary>
    public IEnumerable<(ApiKey Key, Caller Caller)> All => _keys.Value.Values;

    /// <summary>Whether the only key is derived from the password of a root that may not sign in.</summary>
    public bool IsTurnedOff => _isOfRoot && _gate.Users?.ApiKeys is { IsRootAllowed: false };

    /// <summary>Returns the holder of a key, who must still be admitted, or null.</summary>
    public Caller? Find(string? key) => key is null ? null : _keys.Value.GetValueOrDefault(ApiKey.NameOf(key)).Caller;

    /// <summary>Notifies the store of the keys, so that whatever stems from another key ends.</summary>
    public void Register() => _gate.Users?.ApiKeys?.Register(_isOfRoot
        ? new Dictionary<string, string> { ["derived"] = "" }
        : All.ToDictionary(each => each.Caller.Name, each => each.Key.Name));

    /// <summary>Checks the source of a key, and returns its holder with the present origin.</summary>
    /// <exception cref="NotSignedInException">The key is derived from a credential that may not sign in.</exception>
    public async ValueTask<Caller> AdmitAsync(Caller holder, bool isLasting, CancellationToken cancellationToken)
    {
        DemandSource();
        CallerOrigin? origin = null;
        if (_gate.Remote is { } remote)
        {
            origin = await remote.FindAsync(isLasting, cancellationToken) ?? throw RefuseStoreKey();
        }
        else if (_gate is { IsOpen: false, Users.ApiKeys: { } sources })
        {
            origin = await sources.RecordAsync(holder.Name, isLasting, cancellationToken);
        }

        return new Caller(holder.Name, holder.May)
        {
            Origin = origin,
            RecheckAsync = _ =>
            {
                DemandSource();
                return Task.CompletedTask;
            },
        };
    }

    public void DemandSource()
    {
        if (IsTurnedOff)
        {
            throw new NotSignedInException("This API key is derived from the root password, and root access is off. "
                + "Sign in as a user of the store, or configure API keys.");
        }

        if (_isOfRoot && _gate.Keys != this)
        {
            throw new NotSignedInException("The root password has changed. Print the new key with cairn tables key.");
        }
    }

    private Exception RefuseStoreKey()
    {
        const string Message = "The store no longer accepts the access key of this node. Check the node's clock, "
            + "and give it a valid key that has s3:ListBucket on the whole tables bucket.";
        return _isDerived ? new NotSignedInException(Message) : new TableException(TableError.Unavailable, Message);
    }
}
