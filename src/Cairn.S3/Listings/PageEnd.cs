using System.Text;
using Cairn.Http.Errors;
using Cairn.Http.Xml;
using Cairn.Objects.Listing;
using Cairn.Objects.Multipart;

namespace Cairn.S3.Listings;

/// <summary>Ends a page where its client can go on.</summary>
/// <remarks>
/// Purpose: a client sends the last name of a page back to get the next one. If XML cannot hold that name, the client got
/// another one, which lies further on: the next page would begin behind keys that nobody has seen. So a page ends with a
/// name that was shown as it is; what is cut off stands at the beginning of the next page.
/// </remarks>
internal static class PageEnd
{
    private static readonly S3Error NoEnd = S3Error.InvalidRequest.Because(
        "The listing cannot continue because the key names cannot be represented in XML. Use encoding-type=url.");

    public static S3Error? Adjust(KeyEncoding encoding, ref ObjectPage page)
    {
        if (IsGood(encoding, page.Next))
        {
            return null;
        }

        (int objects, int prefixes, string? last) = Find([.. page.Objects.Select(entry => entry.Key)], page.CommonPrefixes);
        page = new ObjectPage([.. page.Objects.Take(objects)], [.. page.CommonPrefixes.Take(prefixes)], last);
        return last is null ? NoEnd : null;
    }

    public static S3Error? Adjust(KeyEncoding encoding, ref VersionPage page)
    {
        if (IsGood(encoding, page.NextKey))
        {
            return null;
        }

        (int versions, int prefixes, string? last) = Find([.. page.Versions.Select(entry => entry.Key)], page.CommonPrefixes);
        page = new VersionPage(
            [.. page.Versions.Take(versions)],
            [.. page.CommonPrefixes.Take(prefixes)],
            last,
            versions > 0 && page.Versions[versions - 1].Key == last ? page.Versions[versions - 1].Version : null);
        return last is null ? NoEnd : null;
    }

    public static S3Error? Adjust(KeyEncoding encoding, ref UploadPage page)
    {
        if (IsGood(encoding, page.NextKey))
        {
            return null;
        }

        (int uploads, int prefixes, string? last) = Find([.. page.Uploads.Select(entry => entry.Key)], page.CommonPrefixes);
        page = new UploadPage(
            [.. page.Uploads.Take(uploads)],
            [.. page.CommonPrefixes.Take(prefixes)],
            last,
            uploads > 0 && page.Uploads[uploads - 1].Key == last ? page.Uploads[uploads - 1].UploadId : null);
        return last is null ? NoEnd : null;
    }

    private static bool IsGood(KeyEncoding encoding, string? next) =>
        encoding.IsUrl || next is null || next.All(XmlOutput.IsReadable);

    // Both lists are in the order of the listing; the one that reaches further holds the last name of the page.
    private static (int Keys, int Prefixes, string? Last) Find(string[] keys, IReadOnlyList<string> prefixes)
    {
        int keyCount = keys.Length;
        int prefixCount = prefixes.Count;
        while (keyCount + prefixCount > 0)
        {
            bool isPrefix = keyCount == 0
                || (prefixCount > 0 && IsBehind(prefixes[prefixCount - 1], keys[keyCount - 1]));
            string last = isPrefix ? prefixes[prefixCount - 1] : keys[keyCount - 1];
            if (last.All(XmlOutput.IsReadable))
            {
                return (keyCount, prefixCount, last);
            }

            keyCount -= isPrefix ? 0 : 1;
            prefixCount -= isPrefix ? 1 : 0;
        }

        return (0, 0, null);
    }

    private static bool IsBehind(string left, string right) =>
        Encoding.UTF8.GetBytes(left).AsSpan().SequenceCompareTo(Encoding.UTF8.GetBytes(right)) > 0;
}
