using System.CommandLine;

namespace Cairn.Cli.Commands.Objects;

/// <summary>The options that set the headers of new objects. They have the same names as in the AWS CLI.</summary>
internal sealed class HeaderOptions
{
    private readonly Dictionary<string, Option<string?>> _options = new()
    {
        ["content-type"] = Text("--content-type", "The Content-Type of new objects (default: guessed from the file name)."),
        ["cache-control"] = Text("--cache-control", "The Cache-Control of new objects, such as max-age=3600."),
        ["content-encoding"] = Text("--content-encoding", "The Content-Encoding of new objects, such as gzip."),
        ["content-disposition"] = Text("--content-disposition", "The Content-Disposition of new objects, such as attachment."),
        ["x-amz-acl"] = Text("--acl", "The canned ACL of new objects, such as public-read."),
        ["x-amz-storage-class"] = Text("--storage-class", "The storage class of new objects."),
        ["x-amz-server-side-encryption"] = Text("--sse", "The server-side encryption of new objects: AES256 or aws:kms."),
    };

    private readonly Option<string[]> _metadata = new("--metadata")
    {
        Description = "One entry of user metadata for new objects. Repeat the option for more.",
        HelpName = "name=value",
    };

    public HeaderOptions(Command command) => _options.Values.Append<Option>(_metadata).ToList().ForEach(command.Add);

    public Dictionary<string, string> Read(ParseResult parsed)
    {
        Dictionary<string, string> headers = _options.Where(option => parsed.GetValue(option.Value) is not null)
            .ToDictionary(option => option.Key, option => parsed.GetValue(option.Value)!);
        foreach (string entry in parsed.GetValue(_metadata) ?? [])
        {
            if (entry.Split('=', 2) is not [{ Length: > 0 } name, var value]
                || !name.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '-' or '_' or '.'))
            {
                throw new UsageException("--metadata: expected NAME=VALUE, with a name of letters, digits, dots, hyphens and underscores");
            }

            headers["x-amz-meta-" + name.ToLowerInvariant()] = value;
        }

        return headers.FirstOrDefault(header => header.Value.Any(char.IsControl)).Key is { } broken
            ? throw new UsageException($"the value for {broken} must not contain line breaks or other control characters")
            : headers;
    }

    private static Option<string?> Text(string name, string description) => new(name) { Description = description, HelpName = "value" };
}
