using System.Text;
using Cairn.Http.Xml;
using Cairn.Objects.Versions;
using Cairn.S3.Requests;

namespace Cairn.S3.Listings;

/// <summary>MinIO's extension of listings: with metadata=true each entry has its headers and tags.</summary>
/// <remarks>
/// Two elements, as MinIO writes them: UserMetadata with one element for each stored header, and UserTags encoded like a
/// query. A client that may list an object but not read it gets the plain entry.
/// </remarks>
internal readonly struct ListedMetadata
{
    private readonly S3Call? _call;

    private ListedMetadata(S3Call call) => _call = call;

    public static bool IsWanted(S3Call call) =>
        string.Equals(call.Query.Find("metadata"), "true", StringComparison.OrdinalIgnoreCase);

    /// <summary>What the request asks for: nothing, in most cases.</summary>
    public static ListedMetadata Of(S3Call call) => IsWanted(call) ? new ListedMetadata(call) : default;

    /// <summary>Writes the two elements, each where there is something to say.</summary>
    public void Render(XmlOutput xml, ObjectDescription entry)
    {
        if (_call is null)
        {
            return;
        }

        if (entry.Metadata.Count > 0 && MayRead(_call, entry, "s3:GetObject", "s3:GetObjectVersion"))
        {
            xml.Open("UserMetadata"u8);
            foreach ((string name, string value) in entry.Metadata)
            {
                if (IsElementName(name) && name != VersionOrigin.MigrationMark)
                {
                    xml.Element(ToMinio(name), value);
                }
            }

            xml.Close("UserMetadata"u8);
        }

        if (entry.Tags.Count > 0 && MayRead(_call, entry, "s3:GetObjectTagging", "s3:GetObjectVersionTagging"))
        {
            xml.Element("UserTags"u8, TagSet.Format(entry.Tags));
        }
    }

    private static bool MayRead(S3Call call, ObjectDescription entry, string action, string onVersion)
    {
        bool isOlder = call.Operation?.Name == "ListObjectVersions" && !entry.IsLatest;
        return call.AuthorizeOther(isOlder ? onVersion : action, call.Bucket, entry.Key, isOlder ? entry.VersionName : null) is null;
    }

    // MinIO's clients look for X-Amz-Meta-Colour, in the spelling that Go gives to headers, and for content-type.
    private static string ToMinio(string name)
    {
        if (!name.StartsWith("x-amz-", StringComparison.Ordinal))
        {
            return name;
        }

        var text = new StringBuilder(name);
        for (int index = 0; index < text.Length; index++)
        {
            if (index == 0 || text[index - 1] == '-')
            {
                text[index] = char.ToUpperInvariant(text[index]);
            }
        }

        return text.ToString();
    }

    // A header may have characters that an element's name cannot have; one such name would spoil the whole page.
    private static bool IsElementName(string name)
    {
        foreach (char c in name)
        {
            if (!char.IsAsciiLetterOrDigit(c) && c is not ('-' or '.' or '_'))
            {
                return false;
            }
        }

        return true;
    }
}
