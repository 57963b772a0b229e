using Cairn.Http.Bodies;
using Cairn.Http.Xml;
using Cairn.Objects.Versions;
using Cairn.Primitives.Checksums;
using Cairn.Security;

namespace Cairn.S3.Listings;

/// <summary>One object of a listing.</summary>
internal static class ObjectEntry
{
    /// <param name="xml">The listing.</param>
    /// <param name="encoding">Of keys.</param>
    /// <param name="entry">The object.</param>
    /// <param name="owner">Null: the listing does not name owners.</param>
    /// <param name="metadata">What else was asked for.</param>
    public static void Render(
        XmlOutput xml, KeyEncoding encoding, ObjectDescription entry, Account? owner, ListedMetadata metadata)
    {
        xml.Open("Contents"u8);
        encoding.Element(xml, "Key"u8, entry.Key);
        RenderDate(xml, entry);
        RenderContent(xml, entry, metadata);
        if (owner is not null)
        {
            xml.Owner("Owner"u8, owner);
        }

        xml.Close("Contents"u8);
    }

    /// <summary>Writes whole seconds like AWS, so that the date equals the Last-Modified header.</summary>
    /// <remarks>
    /// A version from another store keeps its milliseconds. Otherwise its original would always look newer.
    /// </remarks>
    public static void RenderDate(XmlOutput xml, ObjectDescription entry)
    {
        if (entry.Origin is null)
        {
            xml.Element("LastModified"u8, entry.LastModified);
        }
        else
        {
            xml.PreciseDate("LastModified"u8, entry.LastModified);
        }
    }

    /// <summary>What a version and a current object have in common.</summary>
    public static void RenderContent(XmlOutput xml, ObjectDescription entry, ListedMetadata metadata)
    {
        xml.ETag(entry.ETag);
        if (entry.Checksum is { } checksum)
        {
            xml.Element("ChecksumAlgorithm"u8, ChecksumKind.Of(checksum.Algorithm).Name);
            xml.Element("ChecksumType"u8, ChecksumText.FormatType(checksum.Type));
        }

        xml.Element("Size"u8, entry.Size);
        xml.Element("StorageClass"u8, entry.StorageClass);
        metadata.Render(xml, entry);
    }
}
