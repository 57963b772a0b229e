using System.Text;
using Cairn.Http.Errors;
using Cairn.Http.Targets;
using Cairn.Primitives.Codecs;

namespace Cairn.Http.Xml;

/// <summary>Tags, from a header or a document, within S3's limits. Stored tags are never checked again.</summary>
public static class TagSet
{
    public const int MaxOfObject = 10;
    public const int MaxOfBucket = 50;

    private const int MaxKeyLength = 128;
    private const int MaxValueLength = 256;
    private const string AllowedSigns = "+-=._:/@";

    /// <summary>Reads x-amz-tagging: encoded like a query.</summary>
    public static S3Error? TryParseHeader(string? header, out IReadOnlyList<KeyValuePair<string, string>> tags)
    {
        tags = [];
        if (string.IsNullOrEmpty(header))
        {
            return null;
        }

        // Clients that send an unencoded comma took it for the separator of tags.
        if (header.Contains(',', StringComparison.Ordinal) || !S3Query.TryParse(header, out S3Query query))
        {
            return MalformedHeader(header);
        }

        tags = query.Parameters.ToArray();
        bool areNamed = tags.All(tag => tag.Key.Length > 0) && tags.DistinctBy(tag => tag.Key).Count() == tags.Count;
        return areNamed ? Check(tags, MaxOfObject) : MalformedHeader(header);
    }

    /// <summary>Reads a Tagging document.</summary>
    /// <exception cref="S3Exception">MalformedXML, InvalidTag, or BadRequest for too many.</exception>
    public static IReadOnlyList<KeyValuePair<string, string>> Parse(ReadOnlyMemory<byte> document, int maxTags)
    {
        XmlElement set = XmlInput.Parse(document, "Tagging").Child("TagSet")
            ?? throw new S3Exception(S3Error.MalformedXml);
        return Parse(set, maxTags);
    }

    /// <summary>Reads the Tag elements of an element.</summary>
    /// <exception cref="S3Exception">MalformedXML, InvalidTag, or BadRequest for too many.</exception>
    public static IReadOnlyList<KeyValuePair<string, string>> Parse(XmlElement set, int maxTags)
    {
        var tags = new List<KeyValuePair<string, string>>();
        foreach (XmlElement tag in set.ChildrenNamed("Tag"))
        {
            tags.Add(new(
                tag.ChildText("Key") ?? throw new S3Exception(S3Error.MalformedXml),
                tag.ChildText("Value") ?? throw new S3Exception(S3Error.MalformedXml)));
        }

        return Check(tags, maxTags) is { } error ? throw new S3Exception(error) : tags;
    }

    /// <summary>Writes a Tagging document.</summary>
    public static void Render(XmlOutput xml, IReadOnlyList<KeyValuePair<string, string>> tags)
    {
        xml.OpenResult("Tagging"u8);
        xml.Open("TagSet"u8);
        foreach (KeyValuePair<string, string> tag in tags)
        {
            xml.Open("Tag"u8);
            xml.Element("Key"u8, tag.Key);
            xml.Element("Value"u8, tag.Value);
            xml.Close("Tag"u8);
        }

        xml.Close("TagSet"u8);
        xml.Close("Tagging"u8);
    }

    /// <summary>Tags as the header x-amz-tagging has them: encoded like a query.</summary>
    public static string Format(IReadOnlyList<KeyValuePair<string, string>> tags) => string.Join(
        '&',
        tags.Select(tag =>
            $"{PercentEncoding.Encode(tag.Key, keepSlash: false)}={PercentEncoding.Encode(tag.Value, keepSlash: false)}"));

    private static S3Error MalformedHeader(string header) => S3Error.InvalidArgument
        .Because(
            "The header 'x-amz-tagging' shall be encoded as UTF-8 then URLEncoded URL query parameters without tag name "
            + "duplicates.")
        .With("ArgumentName", "x-amz-tagging")
        .With("ArgumentValue", header);

    // S3 judges each tag before it counts them.
    private static S3Error? Check(IReadOnlyList<KeyValuePair<string, string>> tags, int maxTags)
    {
        var keys = new HashSet<string>(StringComparer.Ordinal);
        foreach ((string key, string value) in tags)
        {
            if (key.Length is 0 or > MaxKeyLength || !HasOnlyAllowed(key))
            {
                return S3Error.InvalidTag.Because("The TagKey you have provided is invalid").With("TagKey", key);
            }

            if (value.Length > MaxValueLength || !HasOnlyAllowed(value))
            {
                return S3Error.InvalidTag.Because("The TagValue you have provided is invalid").With("TagValue", value);
            }

            if (key.StartsWith("aws:", StringComparison.OrdinalIgnoreCase))
            {
                return S3Error.InvalidTag.Because("System tags cannot be added/updated by requester");
            }

            if (!keys.Add(key))
            {
                return S3Error.InvalidTag.Because("Cannot provide multiple Tags with the same key").With("TagKey", key);
            }
        }

        return tags.Count <= maxTags
            ? null
            : S3Error.BadRequest.Because(maxTags == MaxOfObject
                ? $"Object tags cannot be greater than {maxTags}"
                : $"Bucket tag count cannot be greater than {maxTags}");
    }

    /// <summary>Letters, digits and spaces of any script, and AWS's list of signs.</summary>
    private static bool HasOnlyAllowed(string text)
    {
        foreach (Rune rune in text.EnumerateRunes())
        {
            bool isAllowed = Rune.IsLetter(rune) || Rune.IsNumber(rune) || Rune.IsSeparator(rune)
                || (rune.IsAscii && AllowedSigns.Contains((char)rune.Value));
            if (!isAllowed)
            {
                return false;
            }
        }

        return true;
    }
}
