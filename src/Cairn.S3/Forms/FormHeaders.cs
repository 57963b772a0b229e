using System.Text;
using Cairn.Http;
using Cairn.Http.Errors;
using Cairn.Http.Xml;
using Microsoft.AspNetCore.Http;

namespace Cairn.S3.Forms;

/// <summary>Puts the fields of an upload form into the place of headers, where all that a put understands is read.</summary>
internal static class FormHeaders
{
    /// <summary>Headers of the browser that say nothing of the object.</summary>
    private static readonly string[] Kept =
    [
        "Connection", "Content-Length", "Expect", "Host", "Origin", "Referer", "Transfer-Encoding", "User-Agent",
    ];

    /// <summary>Fields that a put has as headers of the same name, beside x-amz-*.</summary>
    private static readonly string[] Stored =
        ["Cache-Control", "Content-Disposition", "Content-Encoding", "Content-Language", "Content-Type", "Expires"];

    /// <exception cref="S3Exception">A field could not be a header.</exception>
    public static void Replace(IHeaderDictionary headers, UploadForm form)
    {
        foreach (string name in headers.Keys.Except(Kept, StringComparer.OrdinalIgnoreCase).ToArray())
        {
            headers.Remove(name);
        }

        foreach (string field in form.Fields.Keys)
        {
            string text = form.Find(field)!;
            switch (field.ToLowerInvariant())
            {
                case "acl":
                    headers["x-amz-acl"] = text;
                    break;
                case "tagging" when text.Length > 0:
                    headers["x-amz-tagging"] =
                        TagSet.Format(TagSet.Parse(Encoding.UTF8.GetBytes(text), TagSet.MaxOfObject));
                    break;
                case var name when name.StartsWith("x-amz-", StringComparison.Ordinal)
                    || Stored.Contains(name, StringComparer.OrdinalIgnoreCase):
                    headers[HeaderText.IsName(name) ? name : throw Malformed(field)] = text;
                    break;
            }
        }
    }

    private static S3Exception Malformed(string field) => new(S3Error.InvalidArgument
        .Because("A form field name contains characters that are not allowed in a header.")
        .With("ArgumentName", field));
}
