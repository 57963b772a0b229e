using System.Security.Cryptography;
using System.Text;
using Cairn.Http.Calls;
using Cairn.Http.Errors;
using Cairn.Primitives.SigV4;
using Cairn.Security.Identities;

namespace Cairn.Http.Authentication;

/// <summary>Verifies who signed the policy of an upload form.</summary>
/// <remarks>
/// The signature covers the policy alone. The fields count only as far as the policy covers them, which is checked by itself.
/// A form is good until its policy expires, and so the time of the signature is not compared with now.
/// </remarks>
internal static class FormSignature
{
    /// <summary>Finds out who signed a form; nobody, when it has neither a policy nor a signature.</summary>
    public static S3Error? Verify(
        ApiCall call, IReadOnlyDictionary<string, string> form, CredentialDirectory directory, out RequestSignature signature)
    {
        signature = RequestSignature.Anonymous;
        string? policy = form.GetValueOrDefault("policy");
        string? v4 = form.GetValueOrDefault("x-amz-signature");
        string? v2 = form.GetValueOrDefault("signature");
        if (policy is null && v4 is null && v2 is null)
        {
            return null;
        }

        if (policy is null)
        {
            return Missing("policy");
        }

        return v4 is not null ? VerifyV4(call, form, (policy, v4), directory, out signature)
            : v2 is null ? Missing("x-amz-signature")
            : call.Options.AllowSignatureV2 ? VerifyV2(call, form, (policy, v2), directory, out signature)
            : S3Error.InvalidRequest.Because(
                "The authorization mechanism you have provided is not supported. Please use AWS4-HMAC-SHA256.");
    }

    private static S3Error? VerifyV4(
        ApiCall call,
        IReadOnlyDictionary<string, string> form,
        (string Policy, string Claimed) signed,
        CredentialDirectory directory,
        out RequestSignature signature)
    {
        signature = RequestSignature.Anonymous;
        if (form.GetValueOrDefault("x-amz-algorithm") != SigV4Signature.Algorithm)
        {
            return Missing("x-amz-algorithm", $"It must be {SigV4Signature.Algorithm}.");
        }

        var claim = default(SigV4Claim);
        if (!claim.TryParseCredential(form.GetValueOrDefault("x-amz-credential"), call.SignedService))
        {
            return Missing("x-amz-credential", "Error parsing the field; " + claim.Fault);
        }

        if (!SigV4Time.TryParse(form.GetValueOrDefault("x-amz-date") ?? "", out DateTimeOffset time)
            || SigV4Time.DayOf(time) != claim.Day)
        {
            return Missing("x-amz-date", "It must be a time such as 20300102T030405Z, on the date given in x-amz-credential.");
        }

        string region = claim.Region.ToString();
        if (region != call.Options.Region && !call.Options.AcceptsAnyRegion)
        {
            return Missing("x-amz-credential", $"The region '{region}' is wrong; expecting '{call.Options.Region}'.");
        }

        if (SignerLookup.Find(call, directory, claim.AccessKey, SignatureMechanism.FormV4, out Signer? signer) is { } unknown)
        {
            return unknown;
        }

        byte[] key = SigningKeyCache.Derive(SecretOf(signer), new SigV4Scope(claim.Day, region, "s3"));
        string expected = Convert.ToHexStringLower(HMACSHA256.HashData(key, Encoding.UTF8.GetBytes(signed.Policy)));
        signature = Describe(signer, SignatureMechanism.FormV4);
        return Check(call, claim.AccessKey.ToString(), (expected, signed.Claimed), signer);
    }

    private static S3Error? VerifyV2(
        ApiCall call,
        IReadOnlyDictionary<string, string> form,
        (string Policy, string Claimed) signed,
        CredentialDirectory directory,
        out RequestSignature signature)
    {
        signature = RequestSignature.Anonymous;
        string accessKey = form.GetValueOrDefault("AWSAccessKeyId") ?? "";
        if (SignerLookup.Find(call, directory, accessKey, SignatureMechanism.FormV2, out Signer? signer) is { } unknown)
        {
            return unknown;
        }

        byte[] key = Encoding.UTF8.GetBytes(SecretOf(signer));
#pragma warning disable CA5350 // Version 2 is defined over SHA-1.
        string expected = Convert.ToBase64String(HMACSHA1.HashData(key, Encoding.UTF8.GetBytes(signed.Policy)));
#pragma warning restore CA5350
        signature = Describe(signer, SignatureMechanism.FormV2);
        return Check(call, accessKey, (expected, signed.Claimed), signer);
    }

    private static string SecretOf(Signer? signer) => (signer?.Credential ?? CredentialDirectory.Nobody).SecretKey;

    private static RequestSignature Describe(Signer? signer, SignatureMechanism mechanism) => signer is null
        ? RequestSignature.Anonymous
        : new RequestSignature(signer.Identity, mechanism, default, null) { Signer = signer };

    private static S3Error? Check(
        ApiCall call, string accessKey, (string Expected, string Claimed) signatures, Signer? signer)
    {
        bool isGood = CryptographicOperations.FixedTimeEquals(
            Encoding.UTF8.GetBytes(signatures.Expected), Encoding.UTF8.GetBytes(signatures.Claimed));
        // Never by the signature alone: the secret that stands in for an unknown key is no secret.
        return signer is null ? S3Error.InvalidAccessKeyId.With("AWSAccessKeyId", accessKey)
            : isGood ? SessionToken.Check(call, signer.Credential, SignatureMechanism.FormV4)
            : S3Error.SignatureDoesNotMatch.With("AWSAccessKeyId", accessKey).With("SignatureProvided", signatures.Claimed);
    }

    private static S3Error Missing(string field, string? reason = null) => S3Error.InvalidArgument
        .Because(
            $"Bucket POST must contain a field named '{field}'. {reason ?? "If it is specified, please check the order of the fields."}")
        .With("ArgumentName", field);
}
