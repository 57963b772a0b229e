using System.Net;
using System.Text;
using Cairn.Http.Errors;
using Cairn.Http.Tables;
using Cairn.Primitives.Resources;
using Cairn.Tables;
using Cairn.Tables.Storage;
using Cairn.TablesApi.Configuration;
using Cairn.TablesApi.Contracts;
using Microsoft.AspNetCore.Http;

namespace Cairn.TablesApi.Access;

/// <summary>The one place where a request to a port of the tables is authenticated and admitted.</summary>
/// <remarks>It verifies API keys and their tokens itself, and passes all other credentials to the store.</remarks>
internal sealed class Gate
{
    private const string Bearer = "Bearer ";
    private const string Basic = "Basic ";
    private const string Signed = "AWS4-HMAC-SHA256 ";

    private readonly Lock _replacing = new();
    private readonly ServiceModel _model;
    private readonly Func<string> _rootPassword;
    private readonly Func<ApiKeyring> _createKeys;
    private volatile ApiKeyring _keys;

    public Gate(ServiceModel model, Func<string> rootPassword, ITableStore store, TimeProvider time)
    {
        _model = model;
        _rootPassword = rootPassword;
        _createKeys = () => new(this, model, model.SecretOf(rootPassword), new TokenMarks(store, time), time);
        _keys = _createKeys();
    }

    /// <summary>The API keys for the present root password.</summary>
    public ApiKeyring Keys
    {
        get
        {
            FollowSecret();
            return _keys;
        }
    }

    public Tokens Tokens => Keys.Tokens;

    /// <summary>Null unless the node reaches its store over S3.</summary>
    public RemoteOrigins? Remote { get; init; }

    /// <summary>Null unless the node reaches its store over S3.</summary>
    public ApiKeyHistory? History { get; init; }

    /// <summary>Whether requests need no credentials.</summary>
    public bool IsOpen => _model.IsOpen;

    /// <summary>Null if the process is not a node of a store.</summary>
    public StoreUsers? Users { get; private set; }

    public void UseUsers(StoreUsers users)
    {
        Users = users;
        Keys.Register();
    }

    /// <summary>Replaces the keyring if the secret that it is derived from has changed.</summary>
    public void FollowSecret()
    {
        if (IsCurrent())
        {
            return;
        }

        lock (_replacing)
        {
            if (!IsCurrent())
            {
                ApiKeyring keys = _createKeys();
                keys.Register();
                _keys = keys;
            }
        }

        bool IsCurrent() => _keys.Secret.IsOf(_model.SelectSecret(_rootPassword));
    }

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

        Caller caller = Caller.Anybody;
        if (operation == Operation.PutSource)
        {
            caller = await AuthenticateAdministratorAsync(request);
        }
        else if (!IsOpen)
        {
            caller = await AuthenticateAsync(request);
        }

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

    /// <summary>Returns null if the tables are in another store, or if the caller has presented no credential.</summary>
    public CredentialVendor? FindVendor(Caller caller) =>
        _model.Store is not null || ReferenceEquals(caller, Caller.Anybody)
            ? null
            : caller.User?.VendAsync ?? Users?.GetVendor(caller.Name);

    /// <summary>Issues tokens for a pair, or for a key in either field.</summary>
    /// <exception cref="NotSignedInException">There is no such key, or it may not sign in.</exception>
    public Task<Answers.Token> SignInAsync(string? key, string? secret, CancellationToken cancellationToken)
    {
        ApiKeyring keys = Keys;
        Caller? holder =
            IsOpen ? keys.All.First().Caller : keys.Find($"{key}:{secret}") ?? keys.Find(key) ?? keys.Find(secret);
        if (holder is null)
        {
            throw new NotSignedInException("The API key or its secret is wrong. Only API keys get tokens; "
                + "users of the store send ACCESS_KEY:SECRET_KEY as the token.");
        }

        return keys.Tokens.IssueAsync(holder, cancellationToken);
    }

    // A page cannot remove any of these headers. The last test catches a page that reaches this port under its own host name (DNS
    // rebinding) over plain HTTP, where browsers send no Sec-Fetch headers. Node's fetch sends a language and Sec-Fetch-Mode.
    private static bool IsFromWebPage(IHeaderDictionary headers) =>
        headers.Origin.Count > 0
        || headers["Sec-Fetch-Site"] is { Count: > 0 } site && site != "none"
        || (headers.AcceptLanguage.Count > 0 && headers["Sec-Fetch-Mode"].Count == 0);

    public static Exception Translate(S3Exception failure) => failure.Error.Status >= StatusCodes.Status500InternalServerError
        ? new TableException(TableError.Unavailable, failure.Error.Message, failure)
        : new NotSignedInException(failure.Error.Message);

    private static string ReadBearer(string header) =>
        header.StartsWith(Bearer, StringComparison.OrdinalIgnoreCase) ? header[Bearer.Length..] : header;

    /// <summary>Authenticates a caller who names a broker, which needs credentials even on an open node.</summary>
    private async ValueTask<Caller> AuthenticateAdministratorAsync(HttpRequest request)
    {
        string authorization = request.Headers.Authorization.ToString();
        string proof = (string?)request.Headers["X-API-Key"]
            ?? (ReadBasic(authorization) is var (user, password) ? $"{user}:{password}" : ReadBearer(authorization));

        // A separate node has no users, so its own key for the store identifies the administrator.
        if (Users is null && _model.Store is { } store)
        {
            if (ApiKey.NameOf(proof) != ApiKey.NameOf($"{store.AccessKey}:{store.SecretKey}"))
            {
                throw new NotSignedInException("Adding or changing a source needs the credentials that this node uses "
                    + "for its store. Send them as ACCESS_KEY:SECRET_KEY in place of the API key. "
                    + "For cairn sql, set TABLES_API_KEY=ACCESS_KEY:SECRET_KEY.");
            }

            Caller holder = new("store credentials", static (_, _) => true);
            Caller admitted = await Keys.AdmitAsync(holder, isLasting: false, request.HttpContext.RequestAborted);
            return admitted with { MayNameBrokers = static () => true };
        }

        if (proof.Length == 0)
        {
            throw new NotSignedInException($"{Rights.BrokerRule} Send ACCESS_KEY:SECRET_KEY in the header X-API-Key.");
        }

        return await AuthenticateAsync(request);
    }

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

            proof = ReadBearer(authorization);
        }

        // A secret key of the store is not accepted in the URL, which proxies log.
        bool isInHeader = proof is not null;
        proof ??= (string?)request.Query["api_key"]
            ?? throw new NotSignedInException("Send an API key in the header X-API-Key. The command cairn tables key prints one. "
                + (Users is null ? "" : "A user of the store sends ACCESS_KEY:SECRET_KEY instead. ")
                + "To serve tables without keys, set auth_enabled: false under server in the configuration file.");
        ApiKeyring keys = Keys;
        if (keys.Find(proof) is { } holder)
        {
            return keys.AdmitAsync(holder, isLasting: false, request.HttpContext.RequestAborted);
        }

        if (isInHeader && proof.Split(':', 2) is [var accessKey, var secret])
        {
            return AuthenticateUserAsync(request.HttpContext, new KeyProof(accessKey, secret, request.Headers[KeyProof.TokenHeader]));
        }

        return proof.AsSpan().Count('.') == 2
            ? Tokens.VerifyAsync(proof, request.HttpContext.RequestAborted)
            : throw new NotSignedInException("The API key is wrong.");
    }

    private ValueTask<Caller> AuthenticateAsync(HttpContext http, KeyProof proof)
    {
        ApiKeyring keys = Keys;
        return (keys.Find($"{proof.AccessKey}:{proof.Secret}") ?? keys.Find(proof.Secret)) is { } holder
            ? keys.AdmitAsync(holder, isLasting: false, http.RequestAborted)
            : AuthenticateUserAsync(http, proof);
    }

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
}
