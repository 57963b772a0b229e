using System.Text;
using Cairn.Http.Errors;
using Cairn.Http.Xml;
using Cairn.Objects.Buckets.Settings;

namespace Cairn.S3.Settings;

/// <summary>S3's setting of who owns the objects of a bucket, which also decides whether ACLs apply there.</summary>
public static class ObjectOwnership
{
    /// <summary>The bucket's owner owns all objects, and lists do not count.</summary>
    public const string Enforced = S3Options.OwnershipEnforced;

    public const string Preferred = "BucketOwnerPreferred";
    private const string Writer = "ObjectWriter";
    private const string Root = "OwnershipControls";

    /// <summary>As at AWS, a bucket whose controls were deleted behaves like ObjectWriter. Earlier releases skip the comment.</summary>
    public static string Deleted { get; } = Render(Writer) + "<!--deleted-->";

    public static bool IsKnown(string? value) => value is Enforced or Preferred or Writer;

    /// <exception cref="S3Exception">MalformedXML.</exception>
    public static string Parse(ReadOnlyMemory<byte> document)
    {
        XmlElement controls = XmlInput.Parse(document, Root);
        return controls.ChildrenNamed("Rule").Count() == 1 && IsKnown(ReadValue(controls))
            ? XmlText.Render(controls)
            : throw new S3Exception(S3Error.MalformedXml.Because(
                $"{S3Error.MalformedXml.Message}. Specify one Rule whose ObjectOwnership is BucketOwnerEnforced, BucketOwnerPreferred "
                + "or ObjectWriter."));
    }

    /// <summary>The document that says a value.</summary>
    public static string Render(string value) =>
        XmlText.Render(new XmlElement(
            Root,
            "",
            [new XmlElement("Rule", "", [new XmlElement("ObjectOwnership", value, [], null)], null)],
            null));

    /// <summary>The value that was set for a bucket; null when none was.</summary>
    public static string? Read(BucketSettings settings) => settings.Find(SettingNames.Ownership) is { } text
        ? ReadValue(XmlInput.Parse(Encoding.UTF8.GetBytes(text), Root))
        : null;

    /// <summary>Lists that open a bucket must go before they stop to count: nobody would see any more what they said.</summary>
    public static S3Error? FindObstacle(BucketSettings settings, string text) =>
        text == Render(Enforced) && AclDocument.Find(settings) is { } list && !AclDocument.IsPrivate(list)
            ? S3Error.InvalidBucketAclWithObjectOwnership
            : null;

    private static string? ReadValue(XmlElement controls) => controls.Child("Rule")?.ChildText("ObjectOwnership")?.Trim();
}
