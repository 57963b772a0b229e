using System.Text.Unicode;
using Cairn.Migration.Sources;
using Cairn.MinioCiphers;
using Cairn.MinioDrives.Formats;
using Cairn.MinioDrives.Storage;

namespace Cairn.MinioDrives.Catalog;

/// <summary>Reads and decrypts the users, groups, policies and service accounts. Temporary credentials are left out.</summary>
/// <remarks>
/// Invariants: nobody gets more permissions than MinIO gave them, and the report names everything that was withheld.
/// Failure: an unreadable policy, group or attachment may have denied something. No policy is attached then.
/// </remarks>
/// <param name="deployment">The drives.</param>
/// <param name="masterKey">The key with which MinIO encrypts these files if it has a KMS.</param>
/// <param name="rootUser">The name of MinIO's root user.</param>
/// <param name="rootPassword">Older releases of MinIO, and RustFS, encrypt identities with the root credentials.</param>
internal sealed class IdentityReader(Deployment deployment, KmsKey? masterKey, string? rootUser, string? rootPassword)
{
    private const string Folder = "config/iam/";

    private readonly IdentityExport _export = new(rootPassword);
    private bool _mayLackDenials;

    public List<UnreadableItem> Unreadable { get; } = [];

    public List<string> Notes { get; } = [];

    /// <summary>Returns the files of an IAM export. Call it only once.</summary>
    public async Task<Dictionary<string, byte[]>> ReadAsync(CancellationToken cancellationToken)
    {
        foreach (StoredKey key in deployment.List(deployment.SystemFolder, Folder))
        {
            cancellationToken.ThrowIfCancellationRequested();
            await AddAsync(key, cancellationToken);
        }

        foreach (string setting in await ReadConfigurationAsync(cancellationToken))
        {
            ApplyServerSetting(setting);
        }

        foreach (string accessKey in _export.RemoveExpiredKeys(DateTimeOffset.UtcNow))
        {
            Notes.Add($"The access key {accessKey} has expired, so it is not copied.");
        }

        if (_mayLackDenials && _export.RemoveAttachments())
        {
            Unreadable.Add(new UnreadableItem(
                "policy attachments",
                "No policy is attached to any user or group, because a file or setting that was not copied may have "
                + "restricted their permissions. Attach the policies with cairn admin policy attach."));
        }

        return _export.ToFiles();
    }

    private async Task AddAsync(StoredKey key, CancellationToken cancellationToken)
    {
        string path = key.Key[Folder.Length..];
        string[] segments = path.Split('/');
        try
        {
            // The listing is sorted, so the format comes before the users, and "policydb" comes before "sts".
            if (segments is ["format.json", ..])
            {
                _export.HasFormatFile |= key.Versions.Count + key.Problems.Count > 0;
            }
            else if (segments is ["sts", var accessKey, ..])
            {
                _export.RemoveTemporaryAttachment(accessKey);
            }
            else if (Deployment.ReadDocument(key) is { } file && !path.EndsWith('/'))
            {
                _export.Add(path, await DecryptAsync(key.Key, file, cancellationToken));
            }
        }
        catch (Exception error) when (Decoding.IsReadFailure(error))
        {
            Unreadable.Add(new UnreadableItem($"identities in {deployment.SystemFolder}/{key.Key}", error.Message));
            _mayLackDenials |= segments is ["" or "policies" or "groups" or "policydb", ..]
                and not ["policydb", "sts-users" or "service-accounts", ..];
        }
    }

    private async Task<List<string>> ReadConfigurationAsync(CancellationToken cancellationToken)
    {
        try
        {
            if (deployment.FindDocument(ServerConfiguration.Key) is { } file)
            {
                byte[] plain = await DecryptAsync(ServerConfiguration.Key, file, cancellationToken);
                return ServerConfiguration.ListUsed(plain);
            }
        }
        catch (Exception error) when (Decoding.IsReadFailure(error))
        {
            Notes.Add($"The server's configuration cannot be read, so its settings are not listed. {error.Message}");
        }

        return [];
    }

    private void ApplyServerSetting(string setting)
    {
        if (ServerConfiguration.OverridesPolicies(setting))
        {
            _mayLackDenials = true;
            Unreadable.Add(new UnreadableItem(
                $"server setting {setting}",
                "It controlled access in MinIO, and is not copied. Replace it with users and policies in Cairn."));
            DisableRootKeys(setting);
            return;
        }

        Notes.Add($"The server setting \"{setting}\" is not copied. Set Cairn's own variables if you still need it.");
        if (setting == ServerConfiguration.Ldap && _export.RemoveUsers() is [_, ..] users)
        {
            Unreadable.Add(new UnreadableItem(
                $"users {string.Join(", ", users)}",
                "MinIO ignores its own users while it uses LDAP, so they are not copied. "
                + "Create those that you need in Cairn."));
        }

        if (setting == ServerConfiguration.NoRootAccess)
        {
            DisableRootKeys(setting);
        }
    }

    /// <summary>These keys need no attached policy, so they would have full access in Cairn.</summary>
    private void DisableRootKeys(string setting)
    {
        foreach (string accessKey in _export.DisableKeysOf(rootUser))
        {
            Notes.Add($"Root's access key {accessKey} is copied as disabled, because \"{setting}\" restricted it.");
        }
    }

    private async Task<byte[]> DecryptAsync(string key, byte[] file, CancellationToken cancellationToken)
    {
        byte[]? plain = Utf8.IsValid(file) ? file : null;
        foreach (string context in (string[])[$"{Drive.MinioFolder}/{key}", key])
        {
            plain ??= masterKey?.DecryptFile(file, [new(Drive.MinioFolder, context)]);
        }

        // Each password costs a run of Argon2, so they are not tried on a file with the header of the KMS.
        if (rootPassword is [_, ..] password && file is not [1, _, _, 0, 0, (byte)'{', ..])
        {
            plain ??= await SealedBody.OpenAsync(file, $"{rootUser}:{password}", cancellationToken);
            plain ??= await SealedBody.OpenAsync(file, password, cancellationToken);
        }

        return plain ?? throw new InvalidDataException(
            "The file cannot be decrypted. Set MINIO_KMS_SECRET_KEY, MINIO_ROOT_USER and MINIO_ROOT_PASSWORD as they were set for MinIO.");
    }
}
