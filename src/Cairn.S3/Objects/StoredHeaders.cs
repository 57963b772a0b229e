using System.Buffers.Text;
using System.Text;
using Cairn.Delivery.Replication;
using Cairn.Http;
using Cairn.Http.Bodies;
using Cairn.Http.Errors;
using Cairn.S3.Requests;
using Microsoft.Extensions.Primitives;

namespace Cairn.S3.Objects;

/// <summary>The headers of an upload that are kept with the object and come back with it.</summary>
internal static class StoredHeaders
{
    /// <summary>
    /// S3's limit for a user's own headers, names without prefix and values together, in UTF-8 bytes.
    /// </summary>
    private const int MaxUserBytes = 2048;

    public const string RedirectLocation = "x-amz-website-redirect-location";

    private static readonly string[] Verbatim =
    [
        "cache-control",
        "content-disposition",
        "content-encoding",
        "content-language",
        "content-type",
        "expires",
        RedirectLocation,
    ];

    public static S3Error? TryCollect(S3Call call, out List<KeyValuePair<string, string>> stored)
    {
        stored = new List<KeyValuePair<string, string>>(4);
        foreach ((string name, StringValues values, _) in call.Headers.Headers)
        {
            Add(stored, name, values);
        }

        if (call.Signature.IsInQuery)
        {
            foreach (KeyValuePair<string, string> parameter in call.Query.Parameters)
            {
                AddFromQuery(stored, parameter);
            }
        }

        return Check(stored);
    }

    private static void Add(List<KeyValuePair<string, string>> stored, string name, StringValues values)
    {
        if (name.StartsWith(HeaderText.UserPrefix, StringComparison.OrdinalIgnoreCase))
        {
            stored.Add(new(name.ToLowerInvariant(), values.ToString()));
            return;
        }

        foreach (string known in Verbatim)
        {
            if (name.Equals(known, StringComparison.OrdinalIgnoreCase))
            {
                string value = values.ToString();
                string? kept = known == "content-encoding" ? ContentEncoding.WithoutAwsChunked(value) : value;
                if (kept is { Length: > 0 })
                {
                    stored.Add(new(known, kept));
                }

                return;
            }
        }
    }

    // Only what a presigner moves there: a parameter such as "expires" is part of a signature, not of the object.
    private static void AddFromQuery(
        List<KeyValuePair<string, string>> stored, KeyValuePair<string, string> parameter)
    {
        string name = parameter.Key.ToLowerInvariant();
        if (name.StartsWith("x-amz-", StringComparison.Ordinal) || name == "content-type")
        {
            if (!stored.Exists(header => header.Key == name))
            {
                Add(stored, name, parameter.Value);
            }
        }
    }

    private static S3Error? Check(List<KeyValuePair<string, string>> stored)
    {
        int userBytes = 0;
        foreach ((string name, string value) in stored)
        {
            // A parameter can carry what no header can; given back in a header it would forge others.
            if (!HeaderText.IsName(name) || HeaderText.ContainsControl(value))
            {
                return S3Error.InvalidArgument.Because("A metadata header contains characters that are not allowed in a header.")
                    .With("ArgumentName", HeaderText.UserPrefix + "*");
            }

            if (name == RedirectLocation && !LeadsSomewhere(value))
            {
                return S3Error.InvalidRedirectLocation;
            }

            // Replication adds its mark to metadata that may be at the limit already.
            bool isMark = name == ReplicaMark.Header && value.Length <= ReplicaMark.MaxLength;
            if (name.StartsWith(HeaderText.UserPrefix, StringComparison.Ordinal) && !isMark)
            {
                userBytes += name.Length - HeaderText.UserPrefix.Length + CountValueBytes(value);
            }
        }

        return userBytes <= MaxUserBytes
            ? null
            : S3Error.MetadataTooLarge
                .With("Size", userBytes.ToString(System.Globalization.CultureInfo.InvariantCulture))
                .With("MaxSizeAllowed", MaxUserBytes.ToString(System.Globalization.CultureInfo.InvariantCulture));
    }

    /// <summary>A value that is not ASCII is returned as a longer encoded word (RFC 2047), which a copy must be able to send.</summary>
    private static int CountValueBytes(string value) =>
        value.StartsWith("=?UTF-8?B?", StringComparison.Ordinal) && value.Length > 12 && value.EndsWith("?=", StringComparison.Ordinal)
        && Base64.IsValid(value.AsSpan()[10..^2], out int decodedBytes) && value.Length - 12 == (decodedBytes + 2) / 3 * 4
            ? decodedBytes
            : Encoding.UTF8.GetByteCount(value);

    private static bool LeadsSomewhere(string location) =>
        location.StartsWith('/')
        || location.StartsWith("http://", StringComparison.Ordinal)
        || location.StartsWith("https://", StringComparison.Ordinal);
}
