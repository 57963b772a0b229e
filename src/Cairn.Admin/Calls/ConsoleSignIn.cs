using System.Globalization;
using System.Net;
using Cairn.Admin.Sts.OpenId;
using Cairn.Client.Admin;
using Cairn.Http.Authentication;
using Cairn.Http.Calls;
using Cairn.Http.Errors;
using Cairn.S3.Requests;
using Cairn.Security;
using Cairn.Security.Eras;
using Cairn.Security.Identities;
using Cairn.Security.Identities.Sessions;
using Cairn.Security.Ldap;
using Cairn.Security.Policies;
using Microsoft.AspNetCore.Http;

namespace Cairn.Admin.Calls;

/// <summary>Lets people in to the web console who know the secret of an access key, or their password in the directory.</summary>
/// <remarks>
/// Invariants: a wrong password and an unknown name get the same answer after the same time. The password of an access key goes nowhere
/// else: the directory is asked for names alone that no access key has.
/// Concurrency: any caller.
/// </remarks>
/// <param name="directory">Knows the access keys.</param>
/// <param name="ldap">The directory of an organization; null: there is none.</param>
/// <param name="cookie">What a browser gets.</param>
/// <param name="time">The clock.</param>
public sealed class ConsoleSignIn(CredentialDirectory directory, LdapSignIn? ldap, SessionCookie cookie, TimeProvider time)
{
    /// <summary>A day at work.</summary>
    private static readonly TimeSpan Duration = TimeSpan.FromHours(12);

    /// <summary>A refusal takes a multiple of this, as in <see cref="LdapSignIn"/>, whoever was asked.</summary>
    private static readonly TimeSpan RefusalStep = TimeSpan.FromSeconds(1);

    private static readonly SessionRequest Session = new("console", Duration) { IsOfConsole = true };

    private static readonly S3Error Refused = S3Error.AccessDenied.Because("The user name or the password is wrong.");

    private static readonly S3Error NoUsers = S3Error.NotImplemented.Because("This server has only the root user.");

    private readonly FailedSignIns _failures = new(time);

    /// <summary>The identity providers whose users may sign in.</summary>
    public IReadOnlyList<OpenIdProvider> Providers { get; init; } = [];

    /// <summary>Signs somebody in: the answer will have the cookie, and the request the rights of the session.</summary>
    /// <returns>Why not.</returns>
    public async Task<S3Error?> SignInAsync(S3Call call, SignInRequest request)
    {
        if (directory.Identities is not { } identities)
        {
            return NoUsers;
        }

        long began = time.GetTimestamp();
        (S3Error? error, SessionKeys? keys) = await FindAsync(call, request, identities);
        if (ReferenceEquals(error, Refused))
        {
            TimeSpan elapsed = time.GetElapsedTime(began);
            await Task.Delay(RefusalStep - TimeSpan.FromTicks(elapsed.Ticks % RefusalStep.Ticks), time, call.Cancellation);
        }

        return keys is null ? error : await AdmitAsync(call, keys, identities);
    }

    /// <summary>Signs in a user whose token an identity provider has signed.</summary>
    /// <returns>Why not.</returns>
    public async Task<S3Error?> SignInAsync(S3Call call, FederatedUser user)
    {
        if (directory.Identities is not { } identities)
        {
            return NoUsers;
        }

        (S3Error? error, SessionKeys? keys) = Describe(await identities.Sessions.IssueAsync(user, Session, call.Cancellation));
        return keys is null ? error : await AdmitAsync(call, keys, identities);
    }

    private async Task<S3Error?> AdmitAsync(S3Call call, SessionKeys keys, IdentityStore identities)
    {
        call.Audit?.IssuedKey = keys.Credential.AccessKey;
        call.KeyToLoad = keys.Credential.AccessKey;
        if (await call.Authenticator.LoadIdentitiesAsync(call) is { } problem)
        {
            if (keys.Identity is not { Kind: IdentityKind.Root, Account.IsStore: true })
            {
                return problem;
            }

            call.Identities = identities.RootAlone;
        }

        KeyLookup lookup =
            directory.FindSession(keys.Credential.AccessKey, keys.Credential.SessionToken!, call.Identities, out Signer? signer);
        if (lookup != KeyLookup.Found)
        {
            return lookup == KeyLookup.Unavailable ? S3Error.ServiceUnavailable.Because(CredentialEras.Unread) : SessionCookie.NotSignedIn;
        }

        cookie.Set(call, keys);
        call.Signature = new RequestSignature(signer!.Identity, SignatureMechanism.Cookie, default, null) { Signer = signer };
        return null;
    }

    /// <summary>Has the browser forget its session. Whoever has copied the cookie keeps it until it ends or is revoked.</summary>
    public void SignOut(S3Call call) => cookie.Clear(call);

    private async Task<(S3Error? Error, SessionKeys? Keys)> FindAsync(S3Call call, SignInRequest request, IdentityStore identities)
    {
        KeyLookup lookup = directory.Find(request.User, call.Identities, out Signer? signer);
        if (lookup == KeyLookup.NotLoaded)
        {
            call.KeyToLoad = request.User;
            if (await call.Authenticator.LoadIdentitiesAsync(call) is { } problem)
            {
                return (problem, null);
            }

            directory.Find(request.User, call.Identities, out signer);
        }

        IPAddress? address = call.Http.Connection.RemoteIpAddress;
        if (_failures.Try(request.User, address, () => CredentialDirectory.IsSecretOf(signer, request.Password), out TimeSpan wait))
        {
            call.KeyUses.Note(signer, call.Time.GetTimestamp());
            return Describe(await identities.Of(signer!.Identity.Account).Sessions.IssueAsync(signer, Session, call.Cancellation));
        }

        if (wait > TimeSpan.Zero)
        {
            return (TooManyFailures(wait), null);
        }

        if (ldap is null || signer is not null)
        {
            return (Refused, null);
        }

        LdapVerdict verdict = await ldap.SignInAsync(request.User, request.Password, address, call.Cancellation);
        if (verdict.Outcome == LdapOutcome.Unavailable)
        {
            // Nobody has judged the password.
            _failures.Forgive(request.User, address);
        }

        if (verdict.User is { } user)
        {
            _failures.Forgive(request.User, address);
            return Describe(await identities.Sessions.IssueAsync(user, Session, call.Cancellation));
        }

        return (verdict.Outcome switch
        {
            LdapOutcome.TooManyFailures => TooManyFailures(TimeSpan.FromMinutes(5)).Because(verdict.Message),
            LdapOutcome.Unavailable => S3Error.ServiceUnavailable.Because(verdict.Message),
            _ => Refused,
        }, null);
    }

    private static (S3Error? Error, SessionKeys? Keys) Describe((SessionKeys? Keys, IdentityProblem? Problem) issued) =>
        (issued.Problem?.ToError(), issued.Keys);

    private static S3Error TooManyFailures(TimeSpan wait)
    {
        string seconds = Math.Ceiling(wait.TotalSeconds).ToString("0", CultureInfo.InvariantCulture);
        return new S3Error(
            "TooManyFailures", StatusCodes.Status429TooManyRequests, $"Too many failed sign-in attempts. Try again in {seconds} seconds.")
            .WithHeader("Retry-After", seconds);
    }
}
