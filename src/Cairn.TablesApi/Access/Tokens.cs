using System.Collections.Concurrent;
using System.Security.Cryptography;
using Cairn.TablesApi.Configuration;
using Cairn.TablesApi.Contracts;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Tokens;

namespace Cairn.TablesApi.Access;

/// <summary>Issues and verifies JSON web tokens. Any node takes the tokens of any other.</summary>
/// <remarks>
/// Invariants: each API key signs with a key of its own, so its tokens end when it is removed. All tokens that descend from one
/// sign-in have the same session, and a revocation ends the session. A refresh token works once.
/// Concurrency: a node trusts its look at the revocations for <see cref="Trust"/>, counted from before the look. A revocation waits
/// that long before it answers, so afterwards no node takes the token.
/// </remarks>
internal sealed class Tokens(IEnumerable<(ApiKey Key, Caller Caller)> keys, NodeSecret secret, TokenMarks marks, TimeProvider time)
{
    public static readonly TimeSpan RefreshLife = TimeSpan.FromDays(7);

    private const string Access = "access";
    private const string Refresh = "refresh";

    /// <summary>Tokens that are remembered as verified; more make the node start anew.</summary>
    private const int MaxRemembered = 10_000;

    private static readonly TimeSpan AccessLife = TimeSpan.FromHours(1);
    private static readonly TimeSpan Trust = TimeSpan.FromSeconds(1);

    private readonly JsonWebTokenHandler _handler = new() { SetDefaultTimesOnTokenCreation = false };
    private readonly ConcurrentDictionary<string, (Caller Caller, long LookedAt)> _verified = new();
    private readonly Dictionary<string, (SecurityKey Key, Caller Caller)> _signers = keys.ToDictionary(
        each => each.Caller.Name, each => ((SecurityKey)new SymmetricSecurityKey(secret.Derive("token " + each.Key.Name)), each.Caller));

    public Answers.Token Issue(Caller caller) => Issue(caller.Name, NewId());

    public async ValueTask<Caller> VerifyAsync(string token, CancellationToken cancellationToken)
    {
        if (_verified.TryGetValue(token, out var known) && time.GetElapsedTime(known.LookedAt) < Trust)
        {
            return known.Caller;
        }

        long now = time.GetTimestamp();
        Caller caller = _signers[(await ReadLiveAsync(token, Access, cancellationToken)).Subject].Caller;
        if (known.Caller is null && _verified.Count >= MaxRemembered)
        {
            _verified.Clear();
        }

        _verified[token] = (caller, now);
        return caller;
    }

    public async Task<Answers.Token> RefreshAsync(string? token, CancellationToken cancellationToken)
    {
        JsonWebToken read = await ReadLiveAsync(token, Refresh, cancellationToken);
        return await marks.TryUseAsync(read.Id, cancellationToken)
            ? Issue(read.Subject, SessionOf(read))
            : throw new NotSignedInException("This refresh token was already used. Use the one that replaced it, or sign in again.");
    }

    /// <summary>Gives new tokens of the same session for an access token that still counts.</summary>
    public async Task<Answers.Token> RenewAsync(string? token, CancellationToken cancellationToken)
    {
        JsonWebToken read = await ReadLiveAsync(token, Access, cancellationToken);
        return Issue(read.Subject, SessionOf(read));
    }

    /// <summary>Ends the session of a token of either kind, even of one that has expired.</summary>
    public async Task<Answers.Done> RevokeAsync(string? token, CancellationToken cancellationToken)
    {
        await marks.RevokeAsync(SessionOf(await ReadAsync(token)), cancellationToken);
        await Task.Delay(Trust * 1.1, time, cancellationToken);
        return new("Revoked the token and all other tokens from the same sign-in.");
    }

    private static string NewId() => RandomNumberGenerator.GetHexString(32, lowercase: true);

    private static string SessionOf(JsonWebToken token) => token.GetPayloadValue<string>("sid");

    private Answers.Token Issue(string subject, string session) =>
        new(Sign(subject, session, Access, AccessLife), Sign(subject, session, Refresh, RefreshLife), (long)AccessLife.TotalSeconds);

    private string Sign(string subject, string session, string use, TimeSpan life) => _handler.CreateToken(new SecurityTokenDescriptor
    {
        Claims = new Dictionary<string, object> { ["sub"] = subject, ["sid"] = session, ["jti"] = NewId(), ["use"] = use },
        IssuedAt = time.GetUtcNow().UtcDateTime,
        Expires = (time.GetUtcNow() + life).UtcDateTime,
        SigningCredentials = new SigningCredentials(_signers[subject].Key, SecurityAlgorithms.HmacSha256),
    });

    private async Task<JsonWebToken> ReadLiveAsync(string? token, string use, CancellationToken cancellationToken)
    {
        JsonWebToken read = await ReadAsync(token);
        return read.GetPayloadValue<string>("use") != use
            ? throw new NotSignedInException($"This is the wrong kind of token. Send the {use} token here.")
            : read.ValidTo <= time.GetUtcNow().UtcDateTime ? throw new NotSignedInException("The token has expired. Get a new one.")
            : await marks.IsRevokedAsync(SessionOf(read), cancellationToken)
                ? throw new NotSignedInException("The token was revoked. Sign in again.")
            : read;
    }

    private async Task<JsonWebToken> ReadAsync(string? token)
    {
#pragma warning disable CA5404 // Nobody else has the key, so there is no other issuer or audience. The caller checks the time.
        TokenValidationResult result = await _handler.ValidateTokenAsync(token ?? "", new TokenValidationParameters
        {
            ValidateIssuer = false,
            ValidateAudience = false,
            ValidateLifetime = false,
            ValidAlgorithms = [SecurityAlgorithms.HmacSha256],
            IssuerSigningKeyResolver = (_, read, _, _) =>
                _signers.TryGetValue(((JsonWebToken)read).Subject, out var signer) ? [signer.Key] : [],
        });
#pragma warning restore CA5404
        return result.IsValid
            ? (JsonWebToken)result.SecurityToken
            : throw new NotSignedInException("The key or token is not valid here. Get a new token from /v1/auth/token.");
    }
}
