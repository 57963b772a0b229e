using Cairn.Cli.Credentials;

namespace Cairn.Cli.Mc;

/// <summary>The aliases that exist in the images of MinIO and Bitnami without any command.</summary>
/// <remarks>Invariants: an alias leads to this machine or to a host that the user has named.</remarks>
internal static class BuiltInAliases
{
    public static readonly string[] Names = ["local", "minio"];

    public static ServerAlias? Find(string name, Func<string, string?> environment)
    {
        CredentialReader variables = new(environment);
        if (name == "minio" && variables.ReadFirst("MINIO_SERVER_HOST") is { } host)
        {
            return Read("MINIO_SERVER_", host, "MINIO_SERVER_PORT_NUMBER");
        }

        if (name != "local")
        {
            return null;
        }

        // Only Bitnami's image gives this alias the root credential, and only its users set these variables.
        return variables.ReadFirst("MINIO_DEFAULT_BUCKETS", "MINIO_API_PORT_NUMBER", "MINIO_SCHEME") is null
            ? new("http://localhost:9000")
            : Read("MINIO_", "localhost", "MINIO_API_PORT_NUMBER");

        ServerAlias Read(string prefix, string server, string port) => new(
            $"{variables.ReadFirst(prefix + "SCHEME") ?? "http"}://{server}:{variables.ReadFirst(port) ?? "9000"}",
            variables.ReadFirst(prefix + "ROOT_USER", prefix + "ACCESS_KEY") ?? "",
            variables.ReadFirst(prefix + "ROOT_PASSWORD", prefix + "SECRET_KEY") ?? "");
    }
}
