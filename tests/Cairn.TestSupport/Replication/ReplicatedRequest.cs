namespace Cairn.TestSupport.Replication;

/// <summary>One request of a store that replicates a bucket into another one.</summary>
/// <param name="Method">HTTP method.</param>
/// <param name="Target">Path and query as sent.</param>
/// <param name="Status">What the recorded target answered.</param>
/// <param name="Headers">Without signature and length.</param>
/// <param name="Body">Text, "N bytes" for any of that size, or "PARTS" for the list of an upload's parts; null: none.</param>
public sealed record ReplicatedRequest(
    string Method, string Target, int Status, IReadOnlyList<KeyValuePair<string, string>> Headers, string? Body)
{
    public string Key => Target.Split('?')[0];

    /// <summary>Empty where the request names no version.</summary>
    public string Version => Target.Split("versionId=") is [_, string version] ? version : "";

    /// <summary>It makes a version or a delete marker, alone or with other requests.</summary>
    public bool Creates =>
        (Method == "PUT" && Find("X-Amz-Copy-Source") is null) || Method == "POST" || Find("X-Minio-Source-Deletemarker") is not null;

    public bool Changes => Method is "PUT" or "POST" or "DELETE";

    public string? Find(string header) => Headers.FirstOrDefault(pair => pair.Key == header).Value;
}
