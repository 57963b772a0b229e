using System.Net;
using System.Text;
using Cairn.Http.Errors;
using Cairn.Http.Tables;
using Cairn.Primitives.Resources;
using Cairn.Tables;
using Cairn.Tables.Storage;
using Cairn.TablesApi.Configuration;
using Microsoft.AspNetCore.Http;

namespace Cairn.TablesApi.Access;

/// <summary>The one place where a request to a port of the tables is authenticated and admitted.</summary>
/// <remarks>It verifies API keys and their tokens itself, and passes all other credentials to the store.</remarks>
internal sealed class Gate
{
    private const string Bearer = "Bearer ";
    private const string Basic = "Basic ";
    private const string Signed = "AWS4-HMAC-SHA256 ";

    private readonly bool _isInOwnStore;
    private readonly Lazy<Dictionary<string, (ApiKey Key, Caller Caller)>> _keys;
    private readonly Lazy<Tokens> _tokens;

    public Gate(ServiceModel model, NodeSecret secret, ITableStore store, TimeProvider time)
    {
        (IsOpen, _isInOwnStore) = (model.IsOpen, model.Store is null);
        // Open tables give tokens to anybody. They are of a key that closed tables never have, so closing them ends these tokens.
        ApiKey Derive() => new(model.IsOpen ? $"{secret.ApiKey} open" : secret.ApiKey, TableRight.Manage);
        _keys = new(() => (model.Keys.Count > 0 ? model.Keys : [Derive()]).ToDictionary(
            key => key.Name, key => (key, new Caller(secret.SubjectOf(key), (permission, _) => permission.Right <= key.Right))));
        _tokens = new(() => new Tokens(_keys.Value.Values, secret, new TokenMarks(store, time), time));
    }

    public Tokens Tokens => _tokens.Value;

    /// <summary>Whether requests need no credentials.</summary>
    public bool IsOpen { get; }

    /// <summary>Null if the process is not a node of a store.</summary>
    public StoreUsers? Users { get; set; }

    /// <summary>Returns the user and the password of HTTP basic authentication, or null if the header has none.</summary>
    public static (string User, string Password)? ReadBasic(string? header)
    {
        if (header is null || !header.StartsWith(Basic, StringComparison.OrdinalIgnoreCase))
        {
            return null;
        }

        byte[] bytes = new byte[header.Length];
        return Convert.TryFromBase64String(header[Basic.Length..], bytes, out int length)
            && Encoding.UTF8.GetString(bytes, 0, length).Split(':', 2) is [var user, var password]
                ? (user, password)
                : null;
    }

    /// <exception cref="NotSignedInException">The request has no key or token that counts.</exception>
    /// <exception cref="TableException">The caller lacks the right.</exception>
    public async ValueTask<Caller> AdmitAsync(HttpRequest request, Operation operation)
    {
        if (IsOpen && operation is not (Operation.HealthCheck or Operation.GetOpenApi) && IsFromWebPage(request.Headers))
        {
            throw new TableException(
                TableError.Forbidden,
                "Requests from browsers are rejected because these tables are not protected by an API key. To use a browser, set "
                + "server.api_keys.");
        }

        if (Rights.IsPublic(operation))
        {
            return Caller.Nobody;
        }

        Caller caller = IsOpen ? Caller.Anybody : await AuthenticateAsync(request);
        Rights.Demand(caller, operation);
        if (!IsOpen)
        {
            request.HttpContext.Features.Get<ConnectionSlot>()?.NoteAuthenticated();
        }

        return caller;
    }

    /// <summary>Admits one SQL statement on a connection that is not HTTP. The secret may also be an API key.</summary>
    /// <exception cref="NotSignedInException">The credential is not valid, or no longer valid.</exception>
    /// <exception cref="TableException">The caller has no permission on any table, or the store cannot load its users.</exception>
    public async Task<Caller> AdmitAsync(KeyProof proof, IPAddress? remote, bool isTls, CancellationToken cancellationToken)
    {
        if (IsOpen)
        {
            return Caller.Anybody;
        }

        DefaultHttpContext http = new() { RequestAborted = cancellationToken };
        http.Connection.RemoteIpAddress = remote;
        http.Request.IsHttps = isTls;
        Caller caller = await AuthenticateAsync(http, proof);
        Rights.Demand(caller, Operation.QueryData);
        return caller;
    }

    /// <summary>Returns the secret of an access key for a challenge-response exchange, or null if the key may not sign in.</summary>
    public async Task<string?> FindSecretAsync(string accessKey, string? sessionToken, CancellationToken cancellationToken)
    {
        try
        {
            return Users is null ? null : await Users.FindSecretAsync(accessKey, sessionToken, cancellationToken);
        }
        catch (S3Exception failure)
        {
            throw Translate(failure);
        }
    }

    /// <summary>Reloads a user's policies during a request that can last indefinitely.</summary>
    /// <exception cref="NotSignedInException">The credential is no longer valid.</exception>
    public static async Task RefreshAsync(Caller caller)
    {
        try
        {
            await (caller.User?.RefreshAsync() ?? Task.CompletedTask);
        }
        catch (S3Exception failure)
        {
            throw Translate(failure);
        }
    }

    /// <summary>Returns null if the tables are in another store, or if the caller has presented no credential.</summary>
    public CredentialVendor? FindVendor(Caller caller) =>
        !_isInOwnStore || ReferenceEquals(caller, Caller.Anybody) ? null : caller.User?.VendAsync ?? Users?.GetVendor(caller.Name);

    /// <summary>Finds who asks for a token: a pair, or a key in either field.</summary>
    /// <exception cref="NotSignedInException">Nobody.</exception>
    public Caller SignIn(string? key, string? secret) => IsOpen
        ? _keys.Value.Values.First().Caller
        : Find($"{key}:{secret}") ?? Find(key) ?? Find(secret) ?? throw new NotSignedInException(
            "The API key or its secret is wrong. Only API keys get tokens; users of the store send ACCESS_KEY:SECRET_KEY as the token.");

    // A page cannot remove any of these headers. The last test catches a page that reaches this port under its own host name (DNS
    // rebinding) over plain HTTP, where browsers send no Sec-Fetch headers. Node's fetch sends a language and Sec-Fetch-Mode.
    private static bool IsFromWebPage(IHeaderDictionary headers) =>
        headers.Origin.Count > 0
        || headers["Sec-Fetch-Site"] is { Count: > 0 } site && site != "none"
        || (headers.AcceptLanguage.Count > 0 && headers["Sec-Fetch-Mode"].Count == 0);

    private static Exception Translate(S3Exception failure) => failure.Error.Status >= StatusCodes.Status500InternalServerError
        ? new TableException(TableError.Unavailable, failure.Error.Message, failure)
        : new NotSignedInException(failure.Error.Message);

    private ValueTask<Caller> AuthenticateAsync(HttpRequest request)
    {
        string? proof = request.Headers["X-API-Key"];
        if (proof is null && (string?)request.Headers.Authorization is { } authorization)
        {
            if (authorization.StartsWith(Signed, StringComparison.Ordinal))
            {
                return AuthenticateUserAsync(request.HttpContext, proof: null);
            }

            if (ReadBasic(authorization) is var (user, password))
            {
                return AuthenticateAsync(request.HttpContext, new KeyProof(user, password, request.Headers[KeyProof.TokenHeader]));
            }

            proof = authorization.StartsWith(Bearer, StringComparison.OrdinalIgnoreCase) ? authorization[Bearer.Length..] : authorization;
        }

        // A secret key of the store is not accepted in the URL, which proxies log.
        bool isInHeader = proof is not null;
        proof ??= (string?)request.Query["api_key"]
            ?? throw new NotSignedInException("Send an API key in the header X-API-Key. The command cairn tables key prints one. "
                + (Users is null ? "" : "A user of the store sends ACCESS_KEY:SECRET_KEY instead. ")
                + "To serve tables without keys, set auth_enabled: false under server in the configuration file.");
        if (Find(proof) is { } caller)
        {
            return ValueTask.FromResult(caller);
        }

        if (isInHeader && proof.Split(':', 2) is [var accessKey, var secret])
        {
            return AuthenticateUserAsync(request.HttpContext, new KeyProof(accessKey, secret, request.Headers[KeyProof.TokenHeader]));
        }

        return proof.AsSpan().Count('.') == 2
            ? Tokens.VerifyAsync(proof, request.HttpContext.RequestAborted)
            : throw new NotSignedInException("The API key is wrong.");
    }

    private async ValueTask<Caller> AuthenticateAsync(HttpContext http, KeyProof proof) =>
        Find($"{proof.AccessKey}:{proof.Secret}") ?? Find(proof.Secret) ?? await AuthenticateUserAsync(http, proof);

    private async ValueTask<Caller> AuthenticateUserAsync(HttpContext http, KeyProof? proof)
    {
        if (Users is null)
        {
            throw new NotSignedInException("The API key is wrong or missing. This node accepts only API keys, not users of a store.");
        }

        try
        {
            return Caller.Of(await Users.AuthenticateAsync(http, proof));
        }
        catch (S3Exception failure)
        {
            throw Translate(failure);
        }
    }

    private Caller? Find(string? key) => key is null ? null : _keys.Value.GetValueOrDefault(ApiKey.NameOf(key)).Caller;
}
