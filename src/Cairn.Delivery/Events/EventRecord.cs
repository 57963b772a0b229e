using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using Cairn.Objects.Events;
using Cairn.Objects.Versions;
using Cairn.Primitives.Codecs;

namespace Cairn.Delivery.Events;

/// <summary>An event in the JSON of S3, with MinIO's names.</summary>
/// <remarks>The change log does not know who made a change: those fields are there for parsers, and empty.</remarks>
public static class EventRecord
{
    /// <summary>As MinIO sends it to targets, with the key encoded as in a query.</summary>
    public static byte[] ForTarget(ObjectEvent told, string region) => Encode(new JsonObject
    {
        ["EventName"] = EventNames.Of(told.Kind),
        ["Key"] = KeyOf(told),
        ["Records"] = RecordsOf(told, region),
    });

    /// <summary>As MinIO keeps it in a row of a table, or a field of a hash.</summary>
    public static byte[] ForRow(ObjectEvent told, string region) => Encode(new JsonObject { ["Records"] = RecordsOf(told, region) });

    /// <summary>As MinIO appends it to a list of Redis.</summary>
    public static byte[] ForList(ObjectEvent told, string region) =>
        Encode(new JsonArray(new JsonObject { ["Event"] = RecordsOf(told, region), ["EventTime"] = TimeOf(told) }));

    public static string KeyOf(ObjectEvent told) => $"{told.Bucket}/{told.Change.Key}";

    /// <summary>As MinIO sends it to listeners, with the key as it is.</summary>
    public static byte[] ForListener(ObjectEvent told, string region) =>
        Encode(new JsonObject { ["Records"] = new JsonArray(Describe(told, told.Change.Key, region)) });

    private static JsonArray RecordsOf(ObjectEvent told, string region) => new(Describe(
        told, PercentEncoding.Encode(told.Change.Key, keepSlash: false).Replace("%20", "+", StringComparison.Ordinal), region));

    private static string TimeOf(ObjectEvent told) =>
        told.Change.Time.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture);

    private static byte[] Encode(JsonNode document) => Encoding.UTF8.GetBytes(document.ToJsonString());

    private static JsonObject Describe(ObjectEvent told, string key, string region) => new()
    {
        ["eventVersion"] = "2.0",
        ["eventSource"] = "minio:s3",
        ["awsRegion"] = region,
        ["eventTime"] = TimeOf(told),
        ["eventName"] = EventNames.Of(told.Kind),
        ["userIdentity"] = new JsonObject { ["principalId"] = "" },
        ["requestParameters"] = new JsonObject { ["sourceIPAddress"] = "" },
        ["responseElements"] = new JsonObject(),
        ["s3"] = new JsonObject
        {
            ["s3SchemaVersion"] = "1.0",
            ["configurationId"] = told.RuleId,
            ["bucket"] = new JsonObject
            {
                ["name"] = told.Bucket,
                ["ownerIdentity"] = new JsonObject { ["principalId"] = "" },
                ["arn"] = "arn:aws:s3:::" + told.Bucket,
            },
            ["object"] = DescribeObject(told, key),
        },
        ["source"] = new JsonObject { ["host"] = "", ["port"] = "", ["userAgent"] = "" },
    };

    private static JsonObject DescribeObject(ObjectEvent told, string key)
    {
        JsonObject described = new() { ["key"] = key, ["sequencer"] = told.Change.Ballot.ToString().ToUpperInvariant() };
        if (!told.Change.Version.IsNull)
        {
            described["versionId"] = told.Version?.VersionName ?? told.Change.VersionName;
        }

        if (told is { Version: { IsDeleteMarker: false } version, Change.IsDeleteMarker: false })
        {
            JsonObject metadata = [];
            foreach ((string name, string value) in version.Metadata.Where(entry => entry.Key != VersionOrigin.MigrationMark))
            {
                metadata[name.StartsWith("x-amz-meta-", StringComparison.Ordinal) ? Capitalize(name) : name] = value;
            }

            described["size"] = version.Size;
            described["eTag"] = version.ETag;
            described["contentType"] = (string?)metadata["content-type"] ?? "";
            described["userMetadata"] = metadata;
        }

        return described;
    }

    // Receivers that were written for MinIO look for X-Amz-Meta-Name.
    private static string Capitalize(string name) =>
        string.Concat(name.Select((letter, index) => index == 0 || name[index - 1] == '-' ? char.ToUpperInvariant(letter) : letter));
}
