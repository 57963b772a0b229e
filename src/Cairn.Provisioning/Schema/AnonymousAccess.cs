using System.Text.Json.Nodes;

namespace Cairn.Provisioning.Schema;

/// <summary>The bucket policies that grant what the levels of "mc anonymous set" grant.</summary>
public static class AnonymousAccess
{
    public const string ListAction = "s3:ListBucket";

    public static readonly string[] Levels = ["none", "private", "download", "upload", "public"];

    /// <summary>Returns the actions that a level allows on the bucket and on its objects.</summary>
    public static (List<string> OnBucket, List<string> OnObjects) ListActions(string level)
    {
        List<string> onBucket = ["s3:GetBucketLocation"];
        List<string> onObjects = [];
        if (level is "download" or "public")
        {
            onBucket.Add(ListAction);
            onObjects.Add("s3:GetObject");
        }

        if (level is "upload" or "public")
        {
            onBucket.Add("s3:ListBucketMultipartUploads");
            onObjects.AddRange(["s3:AbortMultipartUpload", "s3:DeleteObject", "s3:ListMultipartUploadParts", "s3:PutObject"]);
        }

        return (onObjects.Count == 0 ? [] : onBucket, onObjects);
    }

    /// <returns>Null for a private bucket.</returns>
    internal static JsonObject? CreatePolicy(string bucket, string level)
    {
        (List<string> onBucket, List<string> onObjects) = ListActions(level);
        return onObjects.Count == 0
            ? null
            : new() { ["Version"] = "2012-10-17", ["Statement"] = new JsonArray(Allow(onBucket, bucket), Allow(onObjects, $"{bucket}/*")) };
    }

    private static JsonObject Allow(List<string> actions, string resource) => new()
    {
        ["Effect"] = "Allow",
        ["Principal"] = new JsonObject { ["AWS"] = new JsonArray("*") },
        ["Action"] = FieldValues.FromNames(actions),
        ["Resource"] = new JsonArray($"arn:aws:s3:::{resource}"),
    };
}
