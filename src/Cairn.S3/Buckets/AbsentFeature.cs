using System.Text;
using Cairn.Http.Bodies;
using Cairn.Http.Errors;
using Cairn.Http.Xml;
using Cairn.Objects;
using Cairn.Objects.Buckets;
using Cairn.S3.Requests;

namespace Cairn.S3.Buckets;

/// <summary>A feature of AWS's buckets that is always off here, or a list of configurations that is empty.</summary>
/// <remarks>Purpose: tools that manage buckets read these settings, and reset them, without being asked to.</remarks>
/// <param name="Root">The root element of the document.</param>
/// <param name="Element">The only child of the root, or null if an empty document means "off".</param>
/// <param name="Off">The text of that child.</param>
/// <param name="On">The text that would turn the feature on.</param>
internal sealed record AbsentFeature(string Root, string? Element = null, string Off = "", string On = "")
{
    /// <summary>The shape of the document refuses the element that enables logging.</summary>
    public static readonly AbsentFeature Logging = new("BucketLoggingStatus");

    /// <summary>AWS omits a status that was never set, but a tool that has set it expects to read it back.</summary>
    public static readonly AbsentFeature Acceleration =
        new("AccelerateConfiguration", "Status", "Suspended", "Enabled");

    public static readonly AbsentFeature RequestPayment =
        new("RequestPaymentConfiguration", "Payer", "BucketOwner", "Requester");

    public static AbsentFeature EmptyList(string root) => new(root, "IsTruncated", "false");

    public async Task<S3Error?> GetAsync(S3Call call)
    {
        if (await CheckBucketAsync(call) is { } error)
        {
            return error;
        }

        byte[] root = Encoding.ASCII.GetBytes(Root);
        using var xml = new XmlOutput();
        xml.OpenResult(root);
        if (Element is not null)
        {
            xml.Element(Encoding.ASCII.GetBytes(Element), Off);
        }

        xml.Close(root);
        await xml.RespondAsync(call);
        return null;
    }

    public async Task<S3Error?> PutAsync(S3Call call)
    {
        ReadOnlyMemory<byte> body = await BufferedBody.ReadAsync(call, needsIntegrity: false);
        if (body.IsEmpty)
        {
            return S3Error.MissingRequestBody;
        }

        XmlElement document = XmlInput.Parse(body, Root);
        string? wanted = Element is null ? null : document.ChildText(Element)?.Trim();
        if (wanted is null || wanted == Off)
        {
            return await CheckBucketAsync(call);
        }

        return wanted == On
            ? S3Error.NotImplemented.Because($"The {Element} {On} is not implemented in {Root}. Use {Off}.")
            : DocumentShape.Malformed($"{Element} must be {Off} or {On}.");
    }

    private static async Task<S3Error?> CheckBucketAsync(S3Call call)
    {
        ObjectResult<BucketDescription> bucket = await call.Store.GetBucketAsync(call.BucketRef, call.Cancellation);
        return bucket.IsOk ? null : bucket.Error.ToS3();
    }
}
