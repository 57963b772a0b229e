using System.Text.RegularExpressions;
using Cairn.Cli.Remote;

namespace Cairn.Cli.Mc;

/// <summary>Turns the flags of <c>mc cp</c> into the headers of new objects.</summary>
internal static partial class McHeaders
{
    private static readonly string[] EncryptionVariables =
        ["MC_ENC_KMS", "MC_ENC_S3", "MC_ENC_C", "MC_ENCRYPT", "MC_ENCRYPT_KEY"];

    public static Dictionary<string, string> Read(McArguments arguments)
    {
        string? variable = Array.Find(EncryptionVariables, name => Environment.GetEnvironmentVariable(name) is [_, ..]);
        if (variable is not null)
        {
            throw new UsageException($"Cairn's mc does not support {variable}. Encrypt with 'cairn cp --sse'.");
        }

        string attributes = arguments.Find("attr") ?? "";
        MatchCollection pairs = Attribute().Matches(attributes);
        if (pairs.Sum(pair => pair.Length) != attributes.Length)
        {
            throw new UsageException("Write attributes as NAME=VALUE;NAME=VALUE, and quote a value with a semicolon.");
        }

        Dictionary<string, string> headers = [];
        foreach (Match pair in pairs)
        {
            string name = pair.Groups["name"].Value.ToLowerInvariant();
            if (!ContentHeaders.IsStored(name) && name.StartsWith("x-amz-", StringComparison.Ordinal))
            {
                // MinIO ignores an ACL, but Cairn would publish the object.
                throw new UsageException($"Cairn's mc does not support the attribute {name}. See 'cairn cp --help'.");
            }

            headers[ContentHeaders.IsStored(name) ? name : "x-amz-meta-" + name] =
                string.Concat(pair.Groups["value"].Captures.Select(capture => capture.Value));
        }

        if (arguments.Find("tags") is { } tags)
        {
            headers["x-amz-tagging"] = tags;
            headers["x-amz-tagging-directive"] = "REPLACE";
        }

        if (arguments.Find("storage-class") is { } storageClass)
        {
            headers["x-amz-storage-class"] = storageClass.ToUpperInvariant();
        }

        if (headers.Values.Any(value => value.Any(char.IsControl)))
        {
            throw new UsageException("Attributes and tags must not contain line breaks or other control characters.");
        }

        return headers;
    }

    [GeneratedRegex("""\G(?<name>[A-Za-z0-9_.-]+)=("(?<value>[^"]*)"|'(?<value>[^']*)'|(?<value>[^;"']))*(;|\z)""")]
    private static partial Regex Attribute();
}
