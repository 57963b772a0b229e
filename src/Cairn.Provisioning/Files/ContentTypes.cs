using Microsoft.AspNetCore.StaticFiles;

namespace Cairn.Provisioning.Files;

/// <summary>Chooses the Content-Type of an upload from the extension of its file name.</summary>
public static class ContentTypes
{
    /// <summary>The table of ASP.NET Core, with the common types that it lacks or has in an outdated form.</summary>
    private static readonly FileExtensionContentTypeProvider Table = new()
    {
        Mappings =
        {
            [".avif"] = "image/avif",
            [".flac"] = "audio/flac",
            [".gz"] = "application/gzip",
            [".heic"] = "image/heic",
            [".map"] = "application/json",
            [".parquet"] = "application/vnd.apache.parquet",
            [".rss"] = "application/rss+xml",
            [".ttf"] = "font/ttf",
            [".vtt"] = "text/vtt",
            [".woff"] = "font/woff",
            [".yaml"] = "application/yaml",
            [".yml"] = "application/yaml",
            [".zip"] = "application/zip",
        },
    };

    public static string Guess(string fileName) => Table.TryGetContentType(fileName, out string? type) ? type : "application/octet-stream";
}
