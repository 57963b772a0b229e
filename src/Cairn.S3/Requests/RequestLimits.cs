using Cairn.Http.Errors;
using Cairn.Objects;
using Cairn.Security.Identities;
using Cairn.Security.Limits;
using Microsoft.AspNetCore.Http;

namespace Cairn.S3.Requests;

/// <summary>Applies the limits of accounts and access keys to a request of any protocol.</summary>
/// <remarks>
/// Invariants: a signed request counts once its signature has been verified, even if it is denied. An anonymous request counts only if
/// it is authorized. A forged request therefore uses up nobody's allowance.
/// See: docs/access/rate-limits.md.
/// </remarks>
public static class RequestLimits
{
    /// <summary>Whether AdmitAsync has anything to do. This needs no lookup.</summary>
    public static bool MayApply(S3Call call) => call.Signature.Signer?.Limits is not null || IsForOtherTenant(call);

    /// <summary>Counts a request, and gives it its bandwidth and storage limits. Call this once, after authentication.</summary>
    /// <param name="call">The request.</param>
    /// <param name="denial">The error that the request has so far, if any.</param>
    /// <returns>The error that the request ends with, or null if it may run.</returns>
    public static async ValueTask<S3Error?> AdmitAsync(S3Call call, S3Error? denial = null)
    {
        if (denial is null && call.Row is { IsExemptFromLimits: true })
        {
            return null;
        }

        IReadOnlyList<LimitRule>? rules = call.Signature.Signer?.Limits;
        if (denial is null && IsForOtherTenant(call))
        {
            ObjectResult<LimitRecord> limits = await StoredLimits.FindAsync(call.Store.Documents, call.BucketOwner, call.Cancellation);
            if (!limits.IsOk && call.Key.Length > 0 && (HttpMethods.IsPut(call.Request.Method) || HttpMethods.IsPost(call.Request.Method)))
            {
                // The write might exceed the storage limit. Reads go on, because their excess does no lasting harm.
                denial = limits.Error.ToS3();
            }

            call.AccountQuota = limits.Value.StoredBytes;
            if (call.Signature.Signer is null && limits.Value != default)
            {
                rules = [new LimitRule(LimitScope.Anonymous, call.BucketOwner.Id, limits.Value)];
            }
        }
        else if (rules is [.., { Scope: LimitScope.Account } widest] && widest.Account == call.BucketOwner.Id)
        {
            call.AccountQuota = widest.Limits.StoredBytes;
        }

        call.Throttle = rules is null ? null : call.Allowances?.FindThrottle(rules);
        if (call.Throttle?.Admit() is { } usedUp)
        {
            return await RefuseAsync(call, usedUp);
        }

        // Some bodies had to be read to authenticate or authorize the request.
        await call.PaceAsync(call.ReceivedBytes);
        call.PaceResponse();
        return denial;
    }

    internal static async Task<S3Error> RefuseAsync(S3Call call, Allowance usedUp)
    {
        call.Memory.Dispose();
        await call.Throttle!.RefuseAsync(usedUp, call.Cancellation);
        string subject = usedUp.Rule.Scope switch
        {
            LimitScope.Key => "The access key",
            LimitScope.Account => "The account",
            _ => "Anonymous access to this bucket's account",
        };
        return S3Error.SlowDown
            .Because($"Please reduce your request rate. {subject} has reached its limit on requests or bandwidth.")
            .WithHeader("Retry-After", "1");
    }

    private static bool IsForOtherTenant(S3Call call) =>
        call.BucketModel.Owner is { IsStore: false } owner && owner.Id != call.Signature.Identity.Account.Id;
}
