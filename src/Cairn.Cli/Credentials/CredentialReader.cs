using System.Collections;
using Cairn.Client.S3;

namespace Cairn.Cli.Credentials;

/// <summary>Reads the credentials of every command from its flags and its environment.</summary>
/// <remarks>
/// Purpose: a command in a node's container inherits the node's variables, so it accepts each form that the node does.
/// Invariants: the variables of other products apply only to a server on this machine, because they may be meant for
/// another store.
/// See: docs/use/objects.md, which lists the sources in the order of their precedence.
/// </remarks>
internal sealed class CredentialReader(Func<string, string?> environment)
{
    private const string RootUser = "CAIRN_ROOT_USER";
    private const string RootPassword = "CAIRN_ROOT_PASSWORD";

    private static readonly string[] UserNames =
        [RootUser, "MINIO_ROOT_USER", "MINIO_ACCESS_KEY", "RUSTFS_ROOT_USER", "RUSTFS_ACCESS_KEY"];

    private static readonly string[] PasswordNames =
        [RootPassword, "MINIO_ROOT_PASSWORD", "MINIO_SECRET_KEY", "RUSTFS_ROOT_PASSWORD", "RUSTFS_SECRET_KEY"];

    /// <summary>Returns the problem and its remedy for a command that has found no credentials.</summary>
    /// <param name="endpoint">The server.</param>
    /// <param name="alternative">What else the command accepts, to follow the word "or".</param>
    public static string DescribeMissing(Uri endpoint, string alternative) =>
        $"found no credentials for {endpoint.Authority}; set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or {alternative}. "
        + "For a node that is running on this machine, you can also name its credentials file in CAIRN_CREDENTIALS_FILE";

    /// <summary>Adds the credentials of a command that reads no AWS profiles.</summary>
    /// <param name="options">The server, with the keys from the flags or with empty keys.</param>
    /// <param name="allowsLocal">Whether the credentials of a local node may stand in for missing ones.</param>
    /// <param name="hasEndpoint">Whether the user chose the endpoint.</param>
    public S3ClientOptions Read(S3ClientOptions options, bool allowsLocal, bool hasEndpoint)
    {
        S3ClientOptions? found = FindExplicit(options) ?? FindRoot(options);
        if (found is null && allowsLocal && Find("AWS_PROFILE") is null)
        {
            found = LocalNode.Find(options, hasEndpoint, environment) ?? FindNodeRoot(options);
        }

        return found ?? options;
    }

    /// <summary>Completes the keys from the flags with AWS's variables. One of the two may still be empty.</summary>
    /// <returns>Null if neither source has any part of the credentials.</returns>
    public S3ClientOptions? FindExplicit(S3ClientOptions options)
    {
        string? key = options.AccessKey.Length > 0 ? options.AccessKey : Find("AWS_ACCESS_KEY_ID");
        string? secret = options.SecretKey.Length > 0 ? options.SecretKey : Find("AWS_SECRET_ACCESS_KEY");
        return key is null && secret is null ? null : options with
        {
            AccessKey = key ?? ReadFirst(RootUser) ?? "",
            SecretKey = secret ?? ReadFirst(RootPassword) ?? "",
            SessionToken = key is not null && key == Find("AWS_ACCESS_KEY_ID") ? Find("AWS_SESSION_TOKEN") : null,
        };
    }

    /// <summary>Finds the root credential under the usual names of one product.</summary>
    public S3ClientOptions? FindRoot(S3ClientOptions options, string product = "CAIRN") =>
        AccessKeys.Find(name => ReadFirst(product + name), "_ROOT_USER", "_ROOT_PASSWORD")?.ApplyTo(options);

    /// <summary>Finds the root credential that a node on this machine would take from the same environment.</summary>
    public S3ClientOptions? FindNodeRoot(S3ClientOptions options)
    {
        if (!options.Endpoint.IsLoopback || (Find("AWS_ENDPOINT_URL") ?? Find("AWS_ENDPOINT_URL_S3")) is not null)
        {
            return null;
        }

        Hashtable file = [];
        if (Find(MinioVariableFile.Variable) is { } path && File.Exists(path))
        {
            try
            {
                MinioVariableFile.Read(path, file);
            }
            catch (IOException failure)
            {
                throw new IOException($"{MinioVariableFile.Variable}: {path} cannot be used: {failure.Message}");
            }
        }

        CredentialReader node = new(name => (string?)file[name] ?? environment(name));
        return node.ReadFirst(UserNames) is { } user && node.ReadFirst(PasswordNames) is { } password
            ? options with { AccessKey = user, SecretKey = password, BypassesProxy = true }
            : null;
    }

    /// <summary>Reads the first variable that is set, or else the first file that a _FILE form names.</summary>
    /// <remarks>As in MinIO, a relative path may be the name of a Docker secret.</remarks>
    public string? ReadFirst(params string[] names)
    {
        IEnumerable<string> contents =
            from path in names.Select(name => Find(name + "_FILE")).OfType<string>()
            from candidate in (string[])[path, Path.Combine("/run/secrets", path)]
            where File.Exists(candidate)
            select File.ReadAllText(candidate).TrimEnd('\r', '\n');
        return names.Select(Find).OfType<string>().Concat(contents).FirstOrDefault();
    }

    private string? Find(string name) => environment(name) is { Length: > 0 } value ? value : null;
}
