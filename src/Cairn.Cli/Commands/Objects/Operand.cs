using Cairn.Cli.Credentials;
using Cairn.Cli.Remote;
using Cairn.Cli.Transfers.Local;

namespace Cairn.Cli.Commands.Objects;

/// <summary>An argument that names a local path, or a key or prefix in a bucket.</summary>
/// <param name="Bucket">The bucket, or null for a local path.</param>
/// <param name="Path">The key, the prefix or the local path.</param>
/// <param name="Server">The second server if the argument is an HTTP URL, and otherwise null.</param>
internal sealed record Operand(string? Bucket, string Path, Uri? Server = null)
{
    public const string Scheme = "s3://";

    public bool IsLocal => Bucket is null;

    public bool IsPipe => IsLocal && Path == "-";

    /// <summary>The last segment of the path, which is empty if the path ends with a slash.</summary>
    public string Name => Path[(Path.LastIndexOf('/') + 1)..];

    public Operand Parent => this with { Path = IsLocal && Name == Path ? "." : Path[..^Name.Length] };

    /// <summary>The path as a folder. It ends with a slash, so that "logs" does not include "logs-old".</summary>
    public string Prefix => Name.Length == 0 ? Path : Path + "/";

    /// <summary>The full path of a local folder with a slash at its end. It is empty for a bucket.</summary>
    public string FullFolder =>
        IsLocal ? LocalFiles.Join(System.IO.Path.GetFullPath(Path), "").TrimEnd('/') + "/" : "";

    public bool IsFolder => Name.Length == 0 || (IsLocal && !IsPipe && Directory.Exists(Path));

    /// <summary>Parses a local path, an s3:// URL, whose key is taken literally, or an HTTP URL, whose key is percent-encoded.</summary>
    public static Operand Parse(string text) => Parse(text, OperatingSystem.IsWindows());

    /// <inheritdoc cref="Parse(string)"/>
    public static Operand Parse(string text, bool isWindows)
    {
        if (text.Split("://", 2) is not [var scheme, var rest] || !Uri.CheckSchemeName(scheme)
            || (isWindows && HasDrive(text)))
        {
            return text.Length == 0 || text.StartsWith("s3:", StringComparison.OrdinalIgnoreCase)
                ? throw new UsageException($"'{text}' is neither a path nor a URL such as s3://BUCKET/KEY")
                : new Operand(null, isWindows ? ConvertWindowsPath(text) : text);
        }

        if (scheme is "s3" or "S3")
        {
            return ParseKey(rest, server: null);
        }

        return rest.Split('/', 2) is [var host, var path] && !path.AsSpan().ContainsAny('?', '#')
            && Uri.TryCreate($"{scheme}://{host}", UriKind.Absolute, out Uri? server)
            && server is { Scheme: "http" or "https", UserInfo: "", PathAndQuery: "/", Fragment: "" }
            ? ParseKey(Uri.UnescapeDataString(path), server)
            : throw new UsageException("expected s3://BUCKET/KEY, or https://HOST/BUCKET/KEY without a password or a query");
    }

    /// <summary>Parses an argument that must be an s3:// URL.</summary>
    public static Operand ParseRemote(string text) => Parse(text) is { IsLocal: false, Server: null } operand
        ? operand
        : throw new UsageException($"{text}: expected a URL that starts with s3://, such as s3://photos");

    /// <summary>Parses an s3:// URL that must have a key.</summary>
    public static Operand ParseObject(string text) => ParseRemote(text) is { Path.Length: > 0 } operand
        ? operand
        : throw new UsageException($"{text} names a bucket, but this needs an object such as s3://photos/cat.jpg");

    public override string ToString() => IsLocal ? Path : $"{Server?.ToString() ?? Scheme}{Bucket}/{Path}";

    /// <summary>Whether a path starts with a Windows drive, such as C:.</summary>
    public static bool HasDrive(string path) => path is [var drive, ':', ..] && char.IsAsciiLetter(drive);

    /// <summary>
    /// Returns the same path with slashes, so that its last segment can be found as on other systems.
    /// </summary>
    private static string ConvertWindowsPath(string text)
    {
        // The shells of Windows do not expand ~ for programs.
        string path = HomeFolder.Expand(text, Environment.GetEnvironmentVariable, isWindows: true).Replace('\\', '/');

        // C:name is a name in the current folder of drive C.
        return HasDrive(path) && path is not [_, _, '/', ..] ? path.Insert(2, "./") : path;
    }

    private static Operand ParseKey(string text, Uri? server)
    {
        string[] parts = text.Split('/', 2);
        return S3Location.IsBucketName(parts[0])
            ? new Operand(parts[0], parts.ElementAtOrDefault(1) ?? "", server)
            : throw new UsageException($"'{parts[0]}' is not a bucket name; use lowercase letters, digits, dots and hyphens");
    }
}
