namespace Cairn.MinioDrives;

/// <summary>The secrets that MinIO ran with. Whatever needs a missing one is reported as unreadable.</summary>
public sealed class MinioSecrets
{
    /// <summary>The value of MINIO_KMS_SECRET_KEY: a name, a colon and 32 bytes in Base64.</summary>
    public string? KmsSecretKey { get; init; }

    public string? RootUser { get; init; }

    /// <summary>Older releases encrypt their identities with the root credentials.</summary>
    public string? RootPassword { get; init; }
}
