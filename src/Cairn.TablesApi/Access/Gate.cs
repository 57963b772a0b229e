using Cairn.Http.Tables;
using Cairn.Tables;
using Cairn.Tables.Storage;
using Cairn.TablesApi.Configuration;
using Microsoft.AspNetCore.Http;

namespace Cairn.TablesApi.Access;

/// <summary>The one place where a request to the REST or the gRPC port is authenticated and authorised.</summary>
/// <remarks>The caller's address decides nothing: behind a balancer everybody has the same one.</remarks>
internal sealed class Gate
{
    private const string Bearer = "Bearer ";

    private readonly bool _isOpen;
    private readonly Lazy<Dictionary<string, (ApiKey Key, Caller Caller)>> _keys;
    private readonly Lazy<Tokens> _tokens;

    public Gate(ServiceModel model, NodeSecret secret, ITableStore store, TimeProvider time)
    {
        _isOpen = model.IsOpen;
        // Open tables give tokens to anybody. They are of a key that closed tables never have, so closing them ends these tokens.
        ApiKey Derive() => new(model.IsOpen ? $"{secret.ApiKey} open" : secret.ApiKey, TableRight.Manage);
        _keys = new(() => (model.Keys.Count > 0 ? model.Keys : [Derive()]).ToDictionary(
            key => key.Name, key => (key, new Caller(secret.SubjectOf(key), right => right <= key.Right))));
        _tokens = new(() => new Tokens(_keys.Value.Values, secret, new TokenMarks(store, time), time));
    }

    public Tokens Tokens => _tokens.Value;

    /// <exception cref="NotSignedInException">The request has no key or token that counts.</exception>
    /// <exception cref="TableException">The caller lacks the right.</exception>
    public async ValueTask<Caller> AdmitAsync(HttpRequest request, Operation operation)
    {
        if (_isOpen && operation is not (Operation.HealthCheck or Operation.GetOpenApi) && IsFromWebPage(request.Headers))
        {
            throw new TableException(
                TableError.Forbidden,
                "Requests from browsers are rejected because these tables are not protected by an API key. To use a browser, set "
                + "server.api_keys.");
        }

        if (Rights.Of(operation) is not { } right)
        {
            return Caller.Nobody;
        }

        Caller caller = _isOpen ? Caller.Anybody : await AuthenticateAsync(request);
        return caller.May(right) ? caller : throw new TableException(TableError.Forbidden, right == TableRight.Write
            ? "This API key is read-only. Use a key with write permission."
            : "This API key does not have permission to manage tables. Use a key from server.api_keys.");
    }

    /// <summary>Finds who asks for a token: a pair, or a key in either field.</summary>
    /// <exception cref="NotSignedInException">Nobody.</exception>
    public Caller SignIn(string? key, string? secret) => _isOpen
        ? _keys.Value.Values.First().Caller
        : Find($"{key}:{secret}") ?? Find(key) ?? Find(secret) ?? throw new NotSignedInException("The API key or its secret is wrong.");

    // A page cannot remove any of these headers. The last test catches a page that reaches this port under its own host name (DNS
    // rebinding) over plain HTTP, where browsers send no Sec-Fetch headers. Node's fetch sends a language and Sec-Fetch-Mode.
    private static bool IsFromWebPage(IHeaderDictionary headers) =>
        headers.Origin.Count > 0
        || headers["Sec-Fetch-Site"] is { Count: > 0 } site && site != "none"
        || (headers.AcceptLanguage.Count > 0 && headers["Sec-Fetch-Mode"].Count == 0);

    private ValueTask<Caller> AuthenticateAsync(HttpRequest request)
    {
        string? authorization = request.Headers.Authorization;
        bool isBearer = authorization?.StartsWith(Bearer, StringComparison.OrdinalIgnoreCase) == true;
        string proof = (string?)request.Headers["X-API-Key"]
            ?? (isBearer ? authorization![Bearer.Length..] : authorization)
            ?? (string?)request.Query["api_key"]
            ?? throw new NotSignedInException("Send an API key in the header X-API-Key. The command cairn tables key prints one. "
                + "To serve tables without keys, set auth_enabled: false under server in the configuration file.");
        return Find(proof) is { } caller ? ValueTask.FromResult(caller)
            : proof.AsSpan().Count('.') == 2 ? Tokens.VerifyAsync(proof, request.HttpContext.RequestAborted)
            : throw new NotSignedInException("The API key is wrong.");
    }

    private Caller? Find(string? key) => key is null ? null : _keys.Value.GetValueOrDefault(ApiKey.NameOf(key)).Caller;
}
