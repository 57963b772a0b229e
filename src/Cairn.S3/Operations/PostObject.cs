using Cairn.Http.Authentication;
using Cairn.Http.Bodies;
using Cairn.Http.Calls;
using Cairn.Http.Errors;
using Cairn.Http.Targets;
using Cairn.Objects;
using Cairn.Objects.Records;
using Cairn.Objects.Versions;
using Cairn.S3.Encryption;
using Cairn.S3.Forms;
using Cairn.S3.Objects;
using Cairn.S3.Requests;

namespace Cairn.S3.Operations;

/// <summary>Takes a file that a browser uploads by a form.</summary>
/// <remarks>
/// Steps: (1) the fields, up to the file; from here on they are the headers of a put; (2) who signed the form's policy; (3) what
/// the policy demands; (4) the put is authorised and checked as any other; (5) the file.
/// Invariants: headers of the browser decide nothing about the object: no policy covers them.
/// </remarks>
internal static class PostObject
{
    public static async Task<S3Error?> HandleAsync(S3Call call, OperationRow put, Func<S3Call, S3Error?> checkInputs)
    {
        if (call.Signature.Mechanism != SignatureMechanism.None)
        {
            return S3Error.InvalidRequest.Because("A POST upload can be signed only through its form fields.");
        }

        if (call.Request.ContentType?.StartsWith("multipart/form-data", StringComparison.OrdinalIgnoreCase) != true)
        {
            return call.Authorize(put.Action, call.Bucket, "")
                ?? S3Error.PreconditionFailed.With("Condition", "Bucket POST must be of the enclosure-type multipart/form-data");
        }

        using UploadForm form = await UploadForm.ReadAsync(call); // (1)
        FormPolicy? policy = null;
        S3Error? error = TakeFields(call, form)
            ?? await AuthenticateAsync(call, form) // (2)
            ?? await VendedTable.ReadAsync(call)
            ?? CheckPolicy(call, form, out policy); // (3)
        if (error is not null)
        {
            return error;
        }

        if (call.BucketModel.Owner is null)
        {
            return call.Authorize(put.Action, call.Bucket, call.Key) ?? S3Error.NoSuchBucket;
        }

        PutRequest? request = null;
        ChecksumClaim checksum = default;
        error = await RequestLimits.AdmitAsync(call, call.Authorize(put.Action, call.Bucket, call.Key)) // (4)
            ?? checkInputs(call)
            ?? ObjectWrite.TryParse(call, out request)
            ?? ChecksumClaim.TryParse(call, out checksum)
            ?? await call.Memory.ReserveAsync(call, call.Store.Transfers.EstimateWrite(sizeBytes: null));
        if (error is not null)
        {
            return error;
        }

        // These bytes arrived before the caller and its limits were known.
        await call.PaceAsync(form.ConsumedBytes);
        (long Least, long Most) size = (policy?.LeastSize ?? 0, Math.Min(policy?.MostSize ?? long.MaxValue, BodyClaims.MaxSize));
        using var body = new FormBody(call, form, size, checksum); // (5)
        ObjectResult<PutReceipt> result = await call.Store.PutAsync(request! with { Method = WriteMethod.Post }, body, call.Cancellation);
        if (!result.IsOk)
        {
            return await ObjectWrite.ToErrorAsync(call, request!, result.Error);
        }

        EncryptionHeaders.Write(call, result.Value.Encryption);
        await FormAnswer.RespondAsync(call, form, result.Value);
        return null;
    }

    private static async ValueTask<S3Error?> AuthenticateAsync(S3Call call, UploadForm form)
    {
        S3Error? error = call.Authenticator.AuthenticateForm(call, form.Fields, out RequestSignature signature);
        if (ReferenceEquals(error, Authenticator.IdentitiesNotLoaded))
        {
            error = await call.Authenticator.LoadIdentitiesAsync(call)
                ?? call.Authenticator.AuthenticateForm(call, form.Fields, out signature);
        }

        call.Signature = error is null ? signature : RequestSignature.Anonymous;
        return error;
    }

    private static S3Error? CheckPolicy(S3Call call, UploadForm form, out FormPolicy? policy)
    {
        policy = form.Fields.TryGetValue("policy", out string? encoded) ? FormPolicy.Parse(encoded) : null;
        return policy?.Check(form, call.Bucket, call.Authenticator.Clock);
    }

    private static S3Error? TakeFields(S3Call call, UploadForm form)
    {
        if (form.Find("key") is not { Length: > 0 } key)
        {
            return S3Error.InvalidArgument
                .Because("Bucket POST must contain a field named 'key'. If it is specified, please check the order of the fields.")
                .With("ArgumentName", "key");
        }

        if (ObjectKey.Check(key) is { } wrong)
        {
            return wrong;
        }

        call.Address = call.Address with { Key = key };
        call.ForgetHeaders();
        FormHeaders.Replace(call.Request.Headers, form);
        return null;
    }
}
