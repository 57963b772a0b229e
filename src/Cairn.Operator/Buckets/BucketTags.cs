using System.Text;
using System.Xml.Linq;
using Cairn.Client.S3;
using Cairn.Operator.Resources;

namespace Cairn.Operator.Buckets;

/// <summary>Reads and writes the tags in which a bucket records its resource.</summary>
internal static class BucketTags
{
    public const string Prefix = $"{ResourceKind.Group}/";

    /// <summary>Holds NAMESPACE/NAME, also after the resource has been deleted.</summary>
    public const string Owner = Prefix + "owner";

    /// <summary>Holds the UID for as long as the resource exists. The policies of all keys require it.</summary>
    public const string Uid = Prefix + "uid";

    /// <summary>Holds the ID of the Kubernetes cluster in which the resource is.</summary>
    public const string Cluster = Prefix + "cluster";

    private static readonly XNamespace S3 = "http://s3.amazonaws.com/doc/2006-03-01/";

    /// <summary>Returns null if the bucket does not exist.</summary>
    public static async Task<Dictionary<string, string>?> ReadAsync(S3Client client, string bucket, CancellationToken cancellationToken)
    {
        if (await client.FindBucketSettingAsync(bucket, "tagging", cancellationToken) is not { } document)
        {
            return await client.HasBucketAsync(bucket, cancellationToken) ? [] : null;
        }

        return XElement.Parse(document).Descendants(S3 + "Tag")
            .ToDictionary(tag => tag.Element(S3 + "Key")!.Value, tag => tag.Element(S3 + "Value")!.Value);
    }

    /// <summary>Creates a bucket and its tags atomically. It fails if the bucket exists.</summary>
    public static async Task CreateAsync(
        S3Client client, string bucket, Dictionary<string, string> tags, CancellationToken cancellationToken)
    {
        S3Request request = new(HttpMethod.Put, bucket) { Body = Render("CreateBucketConfiguration", "Tags", tags) };
        using HttpResponseMessage response = await client.SendRequestAsync(request, cancellationToken);
    }

    public static Task WriteAsync(S3Client client, string bucket, Dictionary<string, string> tags, CancellationToken cancellationToken) =>
        client.PutBucketSettingAsync(bucket, "tagging", Render("Tagging", "TagSet", tags), cancellationToken);

    private static byte[] Render(string root, string list, Dictionary<string, string> tags)
    {
        IEnumerable<XElement> elements =
            tags.Select(tag => new XElement(S3 + "Tag", new XElement(S3 + "Key", tag.Key), new XElement(S3 + "Value", tag.Value)));
        return Encoding.UTF8.GetBytes(new XElement(S3 + root, new XElement(S3 + list, elements)).ToString(SaveOptions.DisableFormatting));
    }
}
