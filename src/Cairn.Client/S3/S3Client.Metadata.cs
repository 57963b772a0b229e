using System.Text;
using System.Xml.Linq;

namespace Cairn.Client.S3;

/// <summary>Requests about a bucket's journal table and inventory table. A cancelled change may or may not take effect.</summary>
public sealed partial class S3Client
{
    private const string MetadataSetting = "metadataConfiguration";

    /// <summary>Switches the journal on, and optionally the inventory. It fails with status 409 if the journal is on already.</summary>
    /// <param name="bucket">The bucket.</param>
    /// <param name="hasInventory">Whether the bucket also gets an inventory table.</param>
    /// <param name="journalDays">How long the journal keeps a record, at least 7; null for no limit.</param>
    /// <param name="cancellationToken">The tables may or may not be switched on.</param>
    public async Task CreateMetadataTablesAsync(string bucket, bool hasInventory, int? journalDays, CancellationToken cancellationToken)
    {
        XElement document = new("MetadataConfiguration", DescribeJournal(journalDays), DescribeInventory(hasInventory));
        S3Request request = new(HttpMethod.Post, bucket) { Body = ToUtf8(document) };
        using HttpResponseMessage response = await SendAsync(request.With(MetadataSetting, ""), cancellationToken);
    }

    /// <summary>Enables or deletes the inventory table of a bucket that has a journal.</summary>
    public Task SetInventoryTableAsync(string bucket, bool isEnabled, CancellationToken cancellationToken) =>
        PutBucketSettingAsync(bucket, "metadataInventoryTable", ToUtf8(DescribeInventory(isEnabled)), cancellationToken);

    /// <summary>Sets how many days the journal keeps a record. Null means no limit.</summary>
    public Task SetJournalExpiryAsync(string bucket, int? days, CancellationToken cancellationToken) =>
        PutBucketSettingAsync(bucket, "metadataJournalTable", ToUtf8(DescribeJournal(days)), cancellationToken);

    /// <summary>Switches both tables off. Cairn also deletes their rows.</summary>
    public Task DeleteMetadataTablesAsync(string bucket, CancellationToken cancellationToken) =>
        DeleteBucketSettingAsync(bucket, MetadataSetting, cancellationToken);

    /// <summary>Returns null if the bucket does not exist or keeps no tables.</summary>
    public async Task<S3MetadataStatus?> FindMetadataStatusAsync(string bucket, CancellationToken cancellationToken)
    {
        if (await FindBucketSettingAsync(bucket, MetadataSetting, cancellationToken) is not { } text)
        {
            return null;
        }

        XElement result = XElement.Parse(text);
        static XElement? Find(XElement? parent, string name) => parent?.Descendants(parent.Name.Namespace + name).FirstOrDefault();
        return new S3MetadataStatus(
            Find(Find(result, "JournalTableConfigurationResult"), "TableStatus")?.Value ?? "DISABLED",
            Find(Find(result, "InventoryTableConfigurationResult"), "TableStatus")?.Value ?? "DISABLED",
            (int?)Find(result, "Days"),
            (long?)Find(result, "LagSeconds"),
            Find(result, "ErrorMessage")?.Value);
    }

    private static byte[] ToUtf8(XElement document) => Encoding.UTF8.GetBytes(document.ToString(SaveOptions.DisableFormatting));

    private static XElement DescribeInventory(bool isEnabled) =>
        new("InventoryTableConfiguration", new XElement("ConfigurationState", isEnabled ? "ENABLED" : "DISABLED"));

    private static XElement DescribeJournal(int? days) => new("JournalTableConfiguration", new XElement(
        "RecordExpiration",
        new XElement("Expiration", days is null ? "DISABLED" : "ENABLED"),
        days is null ? null : new XElement("Days", days)));
}
