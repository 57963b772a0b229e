using System.Text.Json.Nodes;

namespace Cairn.Cli.Mc;

/// <summary>The server and the credentials that an alias stands for.</summary>
internal sealed record ServerAlias(string Url, string AccessKey = "", string SecretKey = "")
{
    public string? SessionToken { get; init; }

    /// <summary>"auto", "on" or "off".</summary>
    public string PathStyle { get; init; } = "auto";

    public Uri Endpoint => EndpointOptions.ParseServer(Url);

    /// <summary>Parses SCHEME://KEY:SECRET[:TOKEN]@HOST. As in MinIO's client, nothing is percent-decoded.</summary>
    public static ServerAlias FromVariable(string value)
    {
        if (value.Split("://", 2) is not [var scheme, var rest] || rest.LastIndexOf('@') is not (>= 0 and var at))
        {
            return new(value);
        }

        string[] keys = rest[..at].Split(':', 3);
        return new($"{scheme}://{rest[(at + 1)..]}", keys[0], keys.ElementAtOrDefault(1) ?? "")
        {
            SessionToken = keys is [_, _, { Length: > 0 } token] ? token : null,
        };
    }

    public static ServerAlias FromJson(JsonObject entry) =>
        new($"{entry["url"]}", $"{entry["accessKey"]}", $"{entry["secretKey"]}")
        {
            SessionToken = $"{entry["sessionToken"]}" is { Length: > 0 } token ? token : null,
            PathStyle = entry["path"]?.ToString() ?? "auto",
        };

    public JsonObject ToJson() => new()
    {
        ["url"] = Url,
        ["accessKey"] = AccessKey,
        ["secretKey"] = SecretKey,
        ["api"] = "s3v4",
        ["path"] = PathStyle,
    };

    /// <summary>Leaves out the secret.</summary>
    public override string ToString() => $"{Url} as {AccessKey}";
}
