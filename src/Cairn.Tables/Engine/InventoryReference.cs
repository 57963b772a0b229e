using System.Security.Cryptography;

namespace Cairn.Tables.Engine;

/// <summary>A call of bucket_inventory or bucket_journal in a statement.</summary>
public sealed record InventoryReference(string Bucket, string Prefix, bool IsJournal)
{
    public const string InventoryFunction = "bucket_inventory";
    public const string JournalFunction = "bucket_journal";

    /// <summary>The schema of the views that replace such calls. No statement can name it.</summary>
    public const string Schema = "@bucket";

    /// <summary>The name of its view. It depends only on the arguments, so it means the same in a statement and in its views.</summary>
    public string ComputeName() => Convert.ToHexStringLower(SHA256.HashData(JsonText.Encode(this)), 0, 16);
}
