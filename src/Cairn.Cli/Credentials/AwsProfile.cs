using Cairn.Provisioning.Files;

namespace Cairn.Cli.Credentials;

/// <summary>One profile from the AWS CLI's files, ~/.aws/config and ~/.aws/credentials.</summary>
/// <remarks>Only stored keys are supported. A profile that assumes a role, signs in or runs a program has no keys here.</remarks>
internal sealed class AwsProfile
{
    /// <summary>A nested setting has a name such as "s3.addressing_style".</summary>
    private readonly Dictionary<string, string> _settings = new(StringComparer.OrdinalIgnoreCase);

    public bool Exists { get; private set; }

    public string? Region => Find("region");

    public string? Endpoint => Find("s3.endpoint_url") ?? Find("endpoint_url");

    public string? CaBundle => Find("ca_bundle");

    public string? MaxAttempts => Find("max_attempts");

    public string? IgnoresEndpoints => Find("ignore_configured_endpoint_urls");

    /// <summary>The settings that tune the transfers of the AWS CLI, and have no effect here.</summary>
    public IEnumerable<string> TransferSettings =>
        ((string[])["max_bandwidth", "max_concurrent_requests", "multipart_chunksize", "multipart_threshold"])
        .Where(name => Find("s3." + name) is not null);

    public bool UsesVirtualHosts => Find("s3.addressing_style") == "virtual";

    public AccessKeys? Keys =>
        Find("role_arn") is null ? AccessKeys.Find(Find, "aws_access_key_id", "aws_secret_access_key", "aws_session_token") : null;

    public static AwsProfile Read(string name, Func<string, string?> environment)
    {
        return Parse(name, ReadFile("AWS_CONFIG_FILE", "config"), ReadFile("AWS_SHARED_CREDENTIALS_FILE", "credentials"));

        string ReadFile(string variable, string fileName)
        {
            string path = environment(variable) is { Length: > 0 } given ? given : $"~/.aws/{fileName}";
            path = HomeFolder.Expand(path, environment, OperatingSystem.IsWindows());
            return File.Exists(path) ? TextInput.Decode(File.ReadAllBytes(path), path) : "";
        }
    }

    public static AwsProfile Parse(string name, string configuration, string credentials)
    {
        AwsProfile profile = new();
        profile.AddSection(name == "default" ? configuration : "", name);
        profile.AddSection(configuration, $"profile {name}");
        profile.AddSection(credentials, name);
        if (profile.Find("services") is { } services)
        {
            profile.AddSection(configuration, $"services {services}");
        }

        return profile;
    }

    private string? Find(string name) => _settings.GetValueOrDefault(name);

    private void AddSection(string text, string section)
    {
        bool isInside = false;
        (string Prefix, int Indent) parent = ("", 0);
        foreach (string line in text.Split('\n').Where(line => line.Trim() is [not ('#' or ';'), ..]))
        {
            if (line.Trim() is ['[', .. var header])
            {
                string[] words = header.Split(']')[0].Split([' ', '\t', '"', '\''], StringSplitOptions.RemoveEmptyEntries);
                isInside = string.Join(' ', words) == section;
                Exists |= isInside;
                parent = ("", 0);
            }
            else if (isInside && line.Split('=', 2, StringSplitOptions.TrimEntries) is [var name, var value])
            {
                int indent = line.Length - line.TrimStart().Length;
                parent = value.Length == 0 ? (name + ".", indent) : indent > parent.Indent ? parent : ("", 0);
                if (value.Length > 0)
                {
                    _settings[parent.Prefix + name] = value;
                }
            }
        }
    }
}
