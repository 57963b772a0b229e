namespace Cairn.Server.Options;

/// <summary>Accepts the settings with which MinIO starts, but which Cairn otherwise refuses.</summary>
/// <remarks>
/// Invariants: valid settings are never changed, and every change comes with a warning that names the line to correct.
/// The mode supplies no root credential.
/// See: docs/operate/minio-image.md.
/// </remarks>
internal static class MinioMode
{
    public static readonly Setting Enable = new(
        "MINIO_MODE",
        "on|off",
        "Whether the node prints the lines that tools expect from MinIO, reads the restrictions in policies as MinIO does, "
            + "and starts with a warning if the certificate directory is empty, a domain is invalid or the cluster secret is missing. "
            + "The -minio image sets this.",
        "on, off")
    {
        Default = "off",
    };

    private const string NoCredential =
        "No root credential is set, and there is no default password, so the node uses a generated one. If your "
        + "clients expect minioadmin, add two lines to the container's environment: \"MINIO_ROOT_USER=minioadmin\" and "
        + "\"MINIO_ROOT_PASSWORD=minioadmin\". Everybody knows that password, so use it only for development and tests";

    /// <summary>Changes the values if the mode is on, and returns the warnings for the log.</summary>
    public static IReadOnlyList<string> Apply(SettingValues values, IReadOnlyList<string> drives)
    {
        if (!IsOn(values, Enable))
        {
            return [];
        }

        string?[] warnings =
        [
            values[ServerSettings.RootUser] is null ? NoCredential : null,
            DropEmptyCertificateDirectory(values),
            DropInvalidDomains(values),
            drives.Any(drive => drive.Contains("://", StringComparison.Ordinal)) ? DeriveClusterSecret(values) : null,
        ];
        return [.. warnings.OfType<string>()];
    }

    /// <summary>Returns the cluster secret that a node derives from these variables, or null.</summary>
    public static string? FindDerivedSecret(Func<string, string?> environment)
    {
        SettingValues values = new(_ => null, environment);
        values.Resolve([Enable, ServerSettings.RootUser, ServerSettings.RootPassword, ServerSettings.RootAccess]);
        bool isDerived = IsOn(values, Enable) && DeriveClusterSecret(values) is not null;
        return isDerived ? values[ServerSettings.ClusterSecret] : null;
    }

    /// <summary>Returns the reason to refuse a command that asks for a gateway to other storage, or null.</summary>
    /// <remarks>"gateway s3 /folder" comes from MinIODB's guide, where it means a store in that folder.</remarks>
    public static string? FindGatewayProblem(string[] arguments, Func<string, string?> environment)
    {
        if (arguments is not ["gateway", ..] or [_, "s3", ['/', ..], ..])
        {
            return null;
        }

        SettingValues values = new(_ => null, environment);
        values.Resolve([Enable]);
        return IsOn(values, Enable)
            ? "Cairn has no gateway mode. Point the clients at the other storage, or change the command to "
                + "'server /data' to store the objects in Cairn."
            : null;
    }

    private static bool IsOn(SettingValues values, Setting setting) =>
        values[setting]!.ToLowerInvariant() is "on" or "true";

    private static string? DropEmptyCertificateDirectory(SettingValues values)
    {
        if (values.Find(ServerSettings.CertificateDirectory) is not { } given || MayHoldCertificates(given.Text))
        {
            return null;
        }

        values.Replace(ServerSettings.CertificateDirectory, null);
        return $"{given.Name}: {given.Text} is empty, so the node serves HTTP without TLS. For HTTPS, put public.crt "
            + "and private.key there";
    }

    // A misnamed or unreadable certificate shows that TLS was intended, so it must still prevent the start.
    private static bool MayHoldCertificates(string directory)
    {
        try
        {
            return Directory.EnumerateFiles(directory, "*", SearchOption.AllDirectories)
                .Any(path => !Path.GetFileName(path).StartsWith('.'));
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return failure is not DirectoryNotFoundException || File.Exists(directory);
        }
    }

    private static string? DropInvalidDomains(SettingValues values)
    {
        if (values.Find(ServerSettings.Domain) is not { } given || given.Text.Split(',').All(S3Settings.IsHostName))
        {
            return null;
        }

        string valid = string.Join(',', given.Text.Split(',').Where(S3Settings.IsHostName));
        values.Replace(ServerSettings.Domain, valid.Length == 0 ? null : given with { Text = valid });
        return $"{given.Name}: entries of '{given.Text}' that are not DNS names have no effect. For "
            + "virtual-hosted-style requests, write the name without a scheme or a port, such as s3.example.com";
    }

    // MinIO's nodes also authenticate each other with the root credential. If root may not use the APIs, its password
    // must not open the drives either.
    private static string? DeriveClusterSecret(SettingValues values)
    {
        if ((values[ServerSettings.ClusterSecret] ?? values[ServerSettings.ClusterCertificates]) is not null
            || values[ServerSettings.RootUser] is not { } user
            || values.Find(ServerSettings.RootPassword) is not { } password
            || !IsOn(values, ServerSettings.RootAccess))
        {
            return null;
        }

        string secret = new RootCredential(user, password.Text).DeriveSecret("cairn nodes 1");
        values.Replace(ServerSettings.ClusterSecret, password with { Text = secret });
        return "The nodes authenticate each other with the root password, so all must restart together after it "
            + $"changes. For production, set {ServerSettings.ClusterSecret.EnvironmentName} to the same random value "
            + "on all nodes";
    }
}
