using System.Globalization;
using System.Text;
using System.Xml.Linq;
using Cairn.Client.Admin;
using Cairn.Client.S3;
using static Cairn.Client.Settings.BucketSettingTable;

namespace Cairn.Client.Settings;

/// <summary>Reads and writes any supported setting of one bucket as a document. A quota is a number of bytes.</summary>
/// <remarks>Failure: the exceptions of the two clients are passed on. A canceled write may take effect.</remarks>
public sealed class BucketSettingClient(S3Client s3, AdminClient admin, string bucket)
{
    /// <summary>Returns the document, or null if the bucket does not use the setting.</summary>
    public async Task<string?> FindAsync(string name, CancellationToken cancellationToken)
    {
        if (name == Quota)
        {
            long size = (await admin.GetQuotaAsync(bucket, cancellationToken)).Size;
            return size > 0 ? size.ToString(CultureInfo.InvariantCulture) : null;
        }

        string? response = await s3.FindBucketSettingAsync(bucket, name, cancellationToken);
        return response is null ? null : Find(name)!.FindDocument(response);
    }

    /// <summary>Replaces a setting, or removes it if the document is null.</summary>
    public Task PutAsync(string name, string? document, CancellationToken cancellationToken)
    {
        if (name == Quota)
        {
            long size = long.Parse(document ?? "0", CultureInfo.InvariantCulture);
            return admin.SetQuotaAsync(bucket, size, cancellationToken);
        }

        if (name == Notification)
        {
            // S3 has no request that deletes notifications. An empty list of rules does that.
            document ??= "<NotificationConfiguration/>";
        }

        if (document is null)
        {
            return s3.DeleteBucketSettingAsync(bucket, name, cancellationToken);
        }

        return name == MetadataTables
            ? PutTablesAsync(MetadataTablesModel.Parse(XElement.Parse(document)), cancellationToken)
            : s3.PutBucketSettingAsync(bucket, name, Encoding.UTF8.GetBytes(document), cancellationToken);
    }

    // Deleting the tables and creating them again would lose the journal's records.
    private async Task PutTablesAsync(MetadataTablesModel tables, CancellationToken cancellationToken)
    {
        if (await FindAsync(MetadataTables, cancellationToken) is null)
        {
            await s3.CreateMetadataTablesAsync(bucket, tables.HasInventory, tables.JournalDays, cancellationToken);
            return;
        }

        await s3.SetJournalExpiryAsync(bucket, tables.JournalDays, cancellationToken);
        await s3.SetInventoryTableAsync(bucket, tables.HasInventory, cancellationToken);
    }
}
