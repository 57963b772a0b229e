using System.Collections.Concurrent;
using System.Security.Cryptography;
using Cairn.Http.Tables;
using Cairn.Primitives.Clocks;
using Cairn.TablesApi.Contracts;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Tokens;

namespace Cairn.TablesApi.Access;

/// <summary>Issues and verifies JSON web tokens. Any node takes the tokens of any other.</summary>
/// <remarks>
/// Invariants: each API key signs with a key of its own, so its tokens end when it is removed. All tokens that descend from one
/// sign-in have the same session, and a revocation ends the session. A refresh token works once.
/// A token records its origin, and ends with it.
/// Concurrency: a node trusts its look at the revocations for <see cref="Trust"/>, counted from before the look. A revocation waits
/// that long before it answers, so afterwards no node takes the token.
/// </remarks>
internal sealed class Tokens(ApiKeyring keys, TokenMarks marks, TimeProvider time)
{
    public static readonly TimeSpan RefreshLife = TimeSpan.FromDays(7);

    private const string Access = "access";
    private const string Refresh = "refresh";
    private const string OriginClaim = "origin";
    private const string RenewalClaim = "renewal";
    private const string KeyStartClaim = "key_start";

    /// <summary>Tokens that are remembered as verified; more make the node start anew.</summary>
    private const int MaxRemembered = 10_000;

    private static readonly TimeSpan AccessLife = TimeSpan.FromHours(1);
    private static readonly TimeSpan Trust = TimeSpan.FromSeconds(1);

    private readonly JsonWebTokenHandler _handler = new() { SetDefaultTimesOnTokenCreation = false };
    private readonly ConcurrentDictionary<string, Caller> _verified = new();
    private readonly Dictionary<string, (SecurityKey Key, Caller Caller)> _signers = keys.All.ToDictionary(
        each => each.Caller.Name,
        each => ((SecurityKey)new SymmetricSecurityKey(keys.Secret.Derive("token " + each.Key.Name)), each.Caller));

    public async Task<Answers.Token> IssueAsync(Caller holder, CancellationToken cancellationToken) =>
        Issue(await keys.AdmitAsync(holder, isLasting: true, cancellationToken), NewId());

    public async ValueTask<Caller> VerifyAsync(string token, CancellationToken cancellationToken)
    {
        if (_verified.TryGetValue(token, out Caller? known) && !AccessWatch.IsDue(known.AdmittedAt))
        {
            await known.RefreshAsync(cancellationToken);
            return known;
        }

        (_, Caller caller) = await ReadLiveAsync(token, Access, cancellationToken);
        if (known is null && _verified.Count >= MaxRemembered)
        {
            _verified.Clear();
        }

        _verified[token] = caller;
        return caller;
    }

    public async Task<Answers.Token> RefreshAsync(string? token, CancellationToken cancellationToken)
    {
        (JsonWebToken read, Caller caller) = await ReadLiveAsync(token, Refresh, cancellationToken);
        Answers.Token renewed = await ReissueAsync(read, caller, cancellationToken);
        return await marks.TryUseAsync(read.Id, cancellationToken)
            ? renewed
            : throw new NotSignedInException("This refresh token was already used. Use the one that replaced it, or sign in again.");
    }

    /// <summary>Gives new tokens of the same session for an access token that still counts.</summary>
    public async Task<Answers.Token> RenewAsync(string? token, CancellationToken cancellationToken)
    {
        (JsonWebToken read, Caller caller) = await ReadLiveAsync(token, Access, cancellationToken);
        return await ReissueAsync(read, caller, cancellationToken);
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

    // The origin of the sign-in stays, so that no revocation is missed. The present one adds the date of the new tokens.
    private async Task<Answers.Token> ReissueAsync(JsonWebToken token, Caller caller, CancellationToken cancellationToken)
    {
        Caller present = await keys.AdmitAsync(caller, isLasting: true, cancellationToken);
        return Issue(caller, SessionOf(token), present.Origin?.Text);
    }

    private Answers.Token Issue(Caller caller, string session, string? renewal = null) => new(
        Sign(caller, session, renewal, Access, AccessLife),
        Sign(caller, session, renewal, Refresh, RefreshLife),
        (long)AccessLife.TotalSeconds);

    private string Sign(Caller caller, string session, string? renewal, string use, TimeSpan life)
    {
        Dictionary<string, object> claims =
            new() { ["sub"] = caller.Name, ["sid"] = session, ["jti"] = NewId(), ["use"] = use };
        if (caller.Origin?.Text is { } origin)
        {
            claims[OriginClaim] = origin;
        }

        if (renewal is not null)
        {
            claims[RenewalClaim] = renewal;
        }

        if (keys.History?.FindFutureStart(caller.Name) is { } start)
        {
            claims[KeyStartClaim] = start;
        }

        return _handler.CreateToken(new SecurityTokenDescriptor
        {
            Claims = claims,
            IssuedAt = time.GetUtcNow().UtcDateTime,
            Expires = (time.GetUtcNow() + life).UtcDateTime,
            SigningCredentials = new SigningCredentials(_signers[caller.Name].Key, SecurityAlgorithms.HmacSha256),
        });
    }

    private async Task<(JsonWebToken Token, Caller Caller)> ReadLiveAsync(
        string? token, string use, CancellationToken cancellationToken)
    {
        JsonWebToken read = await ReadAsync(token);
        if (read.GetPayloadValue<string>("use") != use)
        {
            throw new NotSignedInException($"This is the wrong kind of token. Send the {use} token here.");
        }

        Caller holder = await keys.AdmitAsync(_signers[read.Subject].Caller, isLasting: false, cancellationToken);
        long? keyStart = read.TryGetPayloadValue(KeyStartClaim, out long second) ? second : null;
        if (keys.History?.WasRemovedAfter(holder.Name, read.IssuedAt, keyStart) == true)
        {
            throw new NotSignedInException("The API key was removed after this token was issued. Sign in again.");
        }

        CallerOrigin? origin = read.TryGetPayloadValue(OriginClaim, out string recorded)
            ? holder.Origin?.Read(recorded)
            : holder.Origin?.Backdate(read.IssuedAt);
        long lookedAt = await DemandLiveAsync(read, cancellationToken);
        Caller caller = new(holder.Name, holder.May) { Origin = origin, RecheckAsync = RecheckAsync };
        await caller.RefreshAsync(cancellationToken);
        if (read.TryGetPayloadValue(RenewalClaim, out string renewal))
        {
            await (caller with { Origin = holder.Origin?.Read(renewal) }).RefreshAsync(cancellationToken);
        }

        return (read, caller);

        async Task RecheckAsync(CancellationToken stop)
        {
            keys.DemandSource();
            if (time.GetElapsedTime(Volatile.Read(ref lookedAt)) >= Trust)
            {
                Volatile.Write(ref lookedAt, await DemandLiveAsync(read, stop));
            }
        }
    }

    /// <returns>The timestamp from which the result may be trusted.</returns>
    private async Task<long> DemandLiveAsync(JsonWebToken token, CancellationToken cancellationToken)
    {
        long now = time.GetTimestamp();
        DateTimeOffset date = time.GetUtcNow();
        DateTimeOffset issued = new(token.IssuedAt.Ticks, TimeSpan.Zero);
        if (token.ValidTo <= date.UtcDateTime || issued.IsAheadOf(date, StoredTime.WideSkew))
        {
            throw new NotSignedInException("The token has expired. Get a new one.");
        }

        if (await marks.IsRevokedAsync(SessionOf(token), cancellationToken))
        {
            throw new NotSignedInException("The token was revoked. Sign in again.");
        }

        return now;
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
