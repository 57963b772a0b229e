namespace Cairn.Cli.Remote;

/// <summary>The standard headers that S3 stores with an object. Mirror and backup both preserve them.</summary>
internal static class ContentHeaders
{
    public static readonly string[] Names =
    [
        "cache-control", "content-disposition", "content-encoding", "content-language", "content-type", "expires",
        "x-amz-website-redirect-location",
    ];
}
