using System.Globalization;
using Cairn.Http.Errors;
using Cairn.Http.Xml;
using Cairn.Objects;
using Cairn.Primitives.Checksums;

namespace Cairn.Http.Bodies;

/// <summary>Checksums as clients see them.</summary>
public static class ChecksumText
{
    /// <summary>Base64; a checksum of checksums also says of how many, unless that is 0.</summary>
    public static string Format(ObjectChecksum checksum, int partCount)
    {
        string text = Convert.ToBase64String(checksum.Value.Span);
        return checksum.Type == ChecksumType.Composite && partCount > 0
            ? string.Create(CultureInfo.InvariantCulture, $"{text}-{partCount}")
            : text;
    }

    public static string FormatType(ChecksumType type) => type == ChecksumType.Composite ? "COMPOSITE" : "FULL_OBJECT";

    /// <summary>Reads COMPOSITE or FULL_OBJECT, in any case.</summary>
    public static bool TryParseType(string text, out ChecksumType type)
    {
        type = text.Equals("COMPOSITE", StringComparison.OrdinalIgnoreCase)
            ? ChecksumType.Composite
            : ChecksumType.FullObject;
        return text.Equals(FormatType(type), StringComparison.OrdinalIgnoreCase);
    }

    /// <summary>The element with a checksum's value.</summary>
    public static void Render(XmlOutput xml, ObjectChecksum? checksum, int partCount)
    {
        if (checksum is not null)
        {
            xml.Element(ChecksumKind.Of(checksum.Algorithm).Element, Format(checksum, partCount));
        }
    }

    /// <summary>The one checksum element among an element's children; null when there is none.</summary>
    /// <exception cref="S3Exception">The value is not one.</exception>
    public static ObjectChecksum? Parse(XmlElement element)
    {
        foreach (ChecksumKind kind in ChecksumKind.All)
        {
            if (element.ChildText(kind.Element) is { } text)
            {
                return kind.TryParse(text.AsSpan().Trim(), out byte[] value)
                    ? new ObjectChecksum(kind.Algorithm, ChecksumType.FullObject, value)
                    : throw new S3Exception(S3Error.InvalidRequest.Because($"Value for {kind.Element} is invalid."));
            }
        }

        return null;
    }
}
