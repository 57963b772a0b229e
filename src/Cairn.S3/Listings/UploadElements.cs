using Cairn.Http.Bodies;
using Cairn.Http.Xml;
using Cairn.Objects.Multipart;
using Cairn.Primitives.Checksums;
using Cairn.S3.Requests;
using Cairn.Security;

namespace Cairn.S3.Listings;

/// <summary>What listings of uploads and of parts say about an upload.</summary>
internal static class UploadElements
{
    public static void Render(XmlOutput xml, UploadDescription upload, S3Call call)
    {
        RenderInitiator(xml, upload.Initiator?.Split(':', 6), call.BucketOwner);
        xml.Owner("Owner"u8, call.FindOwner(upload.Owner));
        xml.Element("StorageClass"u8, upload.StorageClass);
        if (upload.Checksum is { } algorithm)
        {
            xml.Element("ChecksumAlgorithm"u8, ChecksumKind.Of(algorithm).Name);
        }

        if (upload.ChecksumType is { } type)
        {
            xml.Element("ChecksumType"u8, ChecksumText.FormatType(type));
        }
    }

    /// <summary>As at AWS, a user is shown by its ARN and name, and the root of an account like an owner.</summary>
    private static void RenderInitiator(XmlOutput xml, string[]? arn, Account bucketOwner)
    {
        if (arn is not [_, _, _, _, string account, string resource])
        {
            xml.Owner("Initiator"u8, bucketOwner);
        }
        else if (resource == "root")
        {
            xml.Owner("Initiator"u8, Account.Of(account));
        }
        else
        {
            xml.Open("Initiator"u8);
            xml.Element("ID"u8, string.Join(':', arn));
            xml.Element("DisplayName"u8, resource.Split('/', 2)[^1]);
            xml.Close("Initiator"u8);
        }
    }
}
