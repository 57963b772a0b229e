using Microsoft.AspNetCore.StaticFiles;

namespace Cairn.Provisioning.Files;

/// <summary>Chooses the Content-Type of an upload from the extension of its file name.</summary>
public static class ContentTypes
{
    /// <summary>The end of a type whose text is declared as UTF-8.</summary>
    public const string Utf8Suffix = "; charset=utf-8";

    /// <summary>The table of ASP.NET Core, with the common types that it lacks or has in an outdated form.</summary>
    private static readonly FileExtensionContentTypeProvider Table = new()
    {
        Mappings =
        {
            [".7z"] = "application/x-7z-compressed",
            [".apk"] = "application/vnd.android.package-archive",
            [".apng"] = "image/apng",
            [".avif"] = "image/avif",
            [".bz2"] = "application/x-bzip2",
            [".cjs"] = "text/javascript",
            [".deb"] = "application/vnd.debian.binary-package",
            [".epub"] = "application/epub+zip",
            [".flac"] = "audio/flac",
            [".geojson"] = "application/geo+json",
            [".glb"] = "model/gltf-binary",
            [".gltf"] = "model/gltf+json",
            [".gz"] = "application/gzip",
            [".heic"] = "image/heic",
            [".heif"] = "image/heif",
            [".jsonl"] = "application/x-ndjson",
            [".jsonld"] = "application/ld+json",
            [".jxl"] = "image/jxl",
            [".log"] = "text/plain",
            [".m3u8"] = "application/vnd.apple.mpegurl",
            [".m4s"] = "video/iso.segment",
            [".map"] = "application/json",
            [".mka"] = "audio/x-matroska",
            [".mkv"] = "video/x-matroska",
            [".mpd"] = "application/dash+xml",
            [".ndjson"] = "application/x-ndjson",
            [".odp"] = "application/vnd.oasis.opendocument.presentation",
            [".ods"] = "application/vnd.oasis.opendocument.spreadsheet",
            [".odt"] = "application/vnd.oasis.opendocument.text",
            [".ogg"] = "audio/ogg",
            [".opus"] = "audio/ogg",
            [".parquet"] = "application/vnd.apache.parquet",
            [".rar"] = "application/vnd.rar",
            [".rss"] = "application/rss+xml",
            [".rst"] = "text/plain",
            [".sql"] = "application/sql",
            [".srt"] = "text/plain",
            [".tgz"] = "application/gzip",
            [".toml"] = "application/toml",
            [".ts"] = "video/mp2t",
            [".ttf"] = "font/ttf",
            [".vtt"] = "text/vtt",
            [".weba"] = "audio/webm",
            [".woff"] = "font/woff",
            [".xz"] = "application/x-xz",
            [".yaml"] = "application/yaml",
            [".yml"] = "application/yaml",
            [".zip"] = "application/zip",
            [".zst"] = "application/zstd",
        },
    };

    /// <summary>
    /// Returns the type for a file name. Text that cannot declare its own encoding is declared as UTF-8.
    /// </summary>
    public static string Guess(string fileName)
    {
        if (!Table.TryGetContentType(fileName, out string? type))
        {
            return "application/octet-stream";
        }

        // Browsers would show these in a legacy encoding. For HTML, CSS and XML, a charset would override the
        // file's own.
        bool needsCharset = type is "text/plain" or "text/markdown" or "text/csv" or "text/tab-separated-values"
            or "text/calendar" or "text/x-vcard";
        return needsCharset ? type + Utf8Suffix : type;
    }
}
