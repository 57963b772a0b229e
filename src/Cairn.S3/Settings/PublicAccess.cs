using System.Text;
using Cairn.Http.Errors;
using Cairn.Http.Xml;
using Cairn.Security.Policies;

namespace Cairn.S3.Settings;

/// <summary>The document of a bucket's public access block.</summary>
internal static class PublicAccess
{
    private const string Root = "PublicAccessBlockConfiguration";

    /// <exception cref="S3Exception">MalformedXML.</exception>
    public static string Parse(ReadOnlyMemory<byte> document)
    {
        PublicAccessBlock block = Read(XmlInput.Parse(document, Root));
        using var xml = new XmlOutput();
        xml.OpenResult("PublicAccessBlockConfiguration"u8);
        xml.Element("BlockPublicAcls"u8, block.BlocksPublicAcls);
        xml.Element("IgnorePublicAcls"u8, block.IgnoresPublicAcls);
        xml.Element("BlockPublicPolicy"u8, block.BlocksPublicPolicy);
        xml.Element("RestrictPublicBuckets"u8, block.RestrictsPublicBuckets);
        xml.Close("PublicAccessBlockConfiguration"u8);
        return Encoding.UTF8.GetString(xml.Bytes.Span);
    }

    /// <summary>What a kept document says; null: nothing is blocked.</summary>
    public static PublicAccessBlock Read(string? text) =>
        text is null ? PublicAccessBlock.None : Read(XmlInput.Parse(Encoding.UTF8.GetBytes(text), Root));

    private static PublicAccessBlock Read(XmlElement block) => new(
        IsSet(block, "BlockPublicAcls"),
        IsSet(block, "IgnorePublicAcls"),
        IsSet(block, "BlockPublicPolicy"),
        IsSet(block, "RestrictPublicBuckets"));

    // A word that is neither must not pass for "false": it would leave open what was to be closed.
    private static bool IsSet(XmlElement block, string name) => block.ChildText(name)?.Trim().ToUpperInvariant() switch
    {
        "TRUE" => true,
        "FALSE" or null => false,
        _ => throw new S3Exception(DocumentShape.Malformed($"{name} must be true or false.")),
    };
}
