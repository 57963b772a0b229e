using System.Globalization;
using Cairn.Objects.Lifecycle;
using Cairn.Objects.Versions;
using Cairn.Primitives.Codecs;
using Cairn.S3.Requests;

namespace Cairn.S3.Objects;

/// <summary>Says with a current version when it will expire, and by which rule. Costs nothing where a bucket has no rules.</summary>
internal static class ExpiryHeader
{
    private const string Name = "x-amz-expiration";

    public static void Write(S3Call call, PutReceipt receipt)
    {
        if (call.BucketModel.Lifecycle is { } rules)
        {
            Write(call, rules.FindExpiry(call.Key, receipt.Size, receipt.Tags, receipt.LastModified, call.Options.LifecycleDay));
        }
    }

    /// <summary>A version that is asked for by its id may be no current one, for which the header would be wrong.</summary>
    public static void Write(S3Call call, ObjectDescription description)
    {
        if (call.BucketModel.Lifecycle is { } rules && !call.Query.Has("versionId"))
        {
            Write(call, rules.FindExpiry(
                call.Key, description.Size, description.Tags, description.LastModified, call.Options.LifecycleDay));
        }
    }

    private static void Write(S3Call call, LifecycleEnd? end)
    {
        if (end is not null)
        {
            string date = end.At.ToString("R", CultureInfo.InvariantCulture);
            call.Response.Headers[Name] =
                $"expiry-date=\"{date}\", rule-id=\"{PercentEncoding.Encode(end.Rule, keepSlash: false)}\"";
        }
    }
}
