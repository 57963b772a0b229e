using System.Globalization;
using Cairn.Http.Errors;
using Cairn.Objects;

namespace Cairn.S3.Requests;

/// <summary>The upload, and the part of it, that a request names.</summary>
internal static class UploadAddress
{
    private const int MaxPartNumber = 10_000;

    /// <summary>Opaque; an empty one is no upload's.</summary>
    public static string IdOf(S3Call call) => call.Query.Find("uploadId") ?? "";

    /// <summary>The S3 error for a store error of an upload request; it names the upload if that is missing.</summary>
    public static S3Error ToError(S3Call call, ObjectError error) => error switch
    {
        ObjectError.NoSuchUpload => S3Error.NoSuchUpload.With("UploadId", IdOf(call)),
        ObjectError.CustomerKeyRequired => S3Error.InvalidRequest.Because(
            "The multipart upload initiate requested encryption. Subsequent part requests must include the appropriate encryption "
            + "parameters."),
        ObjectError.CustomerKeyWrong => S3Error.InvalidArgument.Because(
            "The provided encryption parameters did not match the ones used originally."),
        ObjectError.CustomerKeyNotUsed => S3Error.InvalidRequest.Because(
            "The multipart upload initiate did not request encryption with a customer's key. Please resend the request without it."),
        _ => error.ToS3(),
    };

    public static S3Error? ReadPartNumber(S3Call call, out int number)
    {
        string? text = call.Query.Find("partNumber");
        return int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out number)
            && number is >= 1 and <= MaxPartNumber
                ? null
                : S3Error.InvalidArgument
                    .Because("Part number must be an integer between 1 and 10000, inclusive")
                    .With("ArgumentName", "partNumber")
                    .With("ArgumentValue", text ?? "");
    }
}
