using System.Text.Unicode;
using Cairn.Migration.Sources;
using Cairn.MinioCiphers;
using Cairn.MinioDrives.Formats;
using Cairn.MinioDrives.Storage;

namespace Cairn.MinioDrives.Catalog;

/// <summary>Reads and decrypts the users, groups, policies and service accounts. Temporary credentials are left out.</summary>
/// <remarks>
/// Failure: an unreadable policy, group or attachment may have denied something. No policy is attached then, so that damage never
/// gives a user more permissions.
/// </remarks>
/// <param name="deployment">The drives.</param>
/// <param name="masterKey">The key with which MinIO encrypts these files if it has a KMS.</param>
/// <param name="passwords">The passwords with which older releases of MinIO, or RustFS, may have encrypted them.</param>
internal sealed class IdentityReader(Deployment deployment, KmsKey? masterKey, IReadOnlyList<string> passwords)
{
    private const string Folder = "config/iam/";

    public async Task<Dictionary<string, byte[]>> ReadAsync(List<UnreadableItem> unreadable, CancellationToken cancellationToken)
    {
        IdentityExport export = new();
        bool mayLackDenials = false;
        foreach (StoredKey key in deployment.List(deployment.SystemFolder, Folder))
        {
            cancellationToken.ThrowIfCancellationRequested();
            string path = key.Key[Folder.Length..];
            string kind = path.Split('/')[0];
            try
            {
                if (kind is not ("sts" or "format.json") && Deployment.ReadDocument(key) is { } file && !path.EndsWith('/'))
                {
                    export.Add(path, await DecryptAsync(key.Key, file, cancellationToken));
                }
            }
            catch (Exception error) when (Decoding.IsReadFailure(error))
            {
                unreadable.Add(new UnreadableItem($"identities in {deployment.SystemFolder}/{key.Key}", error.Message));
                mayLackDenials |= kind is "" or "policies" or "groups" or "policydb"
                    && path.Split('/') is not ["policydb", "sts-users" or "service-accounts", ..];
            }
        }

        if (mayLackDenials && export.RemoveAttachments())
        {
            unreadable.Add(new UnreadableItem(
                "policy attachments",
                "No policy is attached to any user or group, because an unreadable file may have restricted their permissions. "
                + "Attach the policies with cairn admin policy attach."));
        }

        return export.ToFiles();
    }

    private async Task<byte[]> DecryptAsync(string key, byte[] file, CancellationToken cancellationToken)
    {
        byte[]? plain = Utf8.IsValid(file) ? file : null;
        foreach (string context in (string[])[$"{Drive.MinioFolder}/{key}", key])
        {
            plain ??= masterKey?.DecryptFile(file, [new(Drive.MinioFolder, context)]);
        }

        // Each password costs a run of Argon2, so they are not tried on a file with the header of the KMS.
        foreach (string password in file is [1, _, _, 0, 0, (byte)'{', ..] ? [] : passwords)
        {
            plain ??= await SealedBody.OpenAsync(file, password, cancellationToken);
        }

        return plain ?? throw new InvalidDataException(
            "The file cannot be decrypted. Set MINIO_KMS_SECRET_KEY, MINIO_ROOT_USER and MINIO_ROOT_PASSWORD as they were set for MinIO.");
    }
}
