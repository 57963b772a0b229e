using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using Cairn.Client.Admin;
using Cairn.Client.S3;
using Cairn.Provisioning.Schema;

namespace Cairn.Provisioning.Stores;

/// <summary>The clients of one store. It reads and writes bucket settings as canonical values, where null means not set.</summary>
internal sealed class StoreConnection(S3ClientOptions options) : IDisposable
{
    public S3Client S3 { get; } = new(options);

    public AdminClient Admin { get; } = new(options);

    public string AccessKey => options.AccessKey;

    /// <summary>Returns false for a quota that the caller may not read. Tenants can never read or change their quotas.</summary>
    public async Task<bool> IsVisibleAsync(string bucket, BucketSetting setting, CancellationToken cancellationToken)
    {
        try
        {
            await (setting == BucketSettings.Quota ? Admin.GetQuotaAsync(bucket, cancellationToken) : Task.CompletedTask);
            return true;
        }
        catch (AdminException failure) when (failure.Code == "AccessDenied")
        {
            return false;
        }
    }

    public async Task<JsonNode?> ReadAsync(string bucket, BucketSetting setting, CancellationToken cancellationToken)
    {
        if (setting == BucketSettings.Quota)
        {
            return SizeText.FromLimit((await Admin.GetQuotaAsync(bucket, cancellationToken)).Size);
        }

        string? document;
        try
        {
            document = await S3.FindBucketSettingAsync(bucket, setting.Resource, cancellationToken);
        }
        catch (S3Exception failure) when (failure.Status == HttpStatusCode.NotImplemented)
        {
            // An older server does not have this setting.
            return null;
        }

        // A bucket whose ownership controls were deleted behaves like ObjectWriter.
        return document is null ? (setting == BucketSettings.Ownership ? "ObjectWriter" : null)
            : setting == BucketSettings.Policy ? JsonNode.Parse(document.TrimStart('\uFEFF'))
            : setting == BucketSettings.Acl ? AclGrants.Read(document)
            : FieldXml.Read(setting.Field, document);
    }

    public async Task WriteAsync(string bucket, BucketSetting setting, JsonNode? value, CancellationToken cancellationToken)
    {
        if (setting == BucketSettings.Quota)
        {
            await Admin.SetQuotaAsync(bucket, SizeText.ToLimit((string?)value), cancellationToken);
        }
        else if (setting == BucketSettings.Acl)
        {
            string current = await S3.FindBucketSettingAsync(bucket, setting.Resource, cancellationToken)
                ?? throw new ProvisioningException($"The bucket {bucket} was removed while its settings were being changed.");
            await PutAsync(AclGrants.Replace(current, value));
        }
        else if (value is null && setting != BucketSettings.Notifications)
        {
            await S3.DeleteBucketSettingAsync(bucket, setting.Resource, cancellationToken);
        }
        else
        {
            // S3 has no request that deletes notifications. An empty list of rules does that.
            value ??= new JsonArray();
            await PutAsync(setting == BucketSettings.Policy ? PolicyJson.Write(value) : FieldXml.Write(setting.Field, value));
        }

        Task PutAsync(string document) =>
            S3.PutBucketSettingAsync(bucket, setting.Resource, Encoding.UTF8.GetBytes(document), cancellationToken);
    }

    /// <summary>Checks a secret key by signing a request with it, because no API returns secrets.</summary>
    /// <returns>Null if the store checks no signature of this key, for example because the key is disabled.</returns>
    public async Task<bool?> HasSecretAsync(string accessKey, string secret, CancellationToken cancellationToken)
    {
        using S3Client client = new(options with { AccessKey = accessKey, SecretKey = secret, SessionToken = null });
        try
        {
            await client.ListBucketsAsync(cancellationToken);
            return true;
        }
        catch (S3Exception failure) when (failure.Status == HttpStatusCode.Forbidden)
        {
            return failure.Code switch { "AccessDenied" => true, "SignatureDoesNotMatch" => false, _ => null };
        }
        catch (S3Exception failure) when (failure.Code == "SlowDown")
        {
            // Limits apply only after the signature has been verified.
            return true;
        }
    }

    public void Dispose()
    {
        S3.Dispose();
        Admin.Dispose();
    }
}
