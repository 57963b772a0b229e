using System.Security.Cryptography;
using Cairn.Primitives.Inventory;
using Cairn.Tables.Catalog;

namespace Cairn.Tables.Inventory;

/// <summary>The permissions with which a stored result read an inventory or a journal. Its cursors end when they change.</summary>
internal sealed record InventoryRead(string Bucket, string Prefix, string Digest)
{
    public static string DigestOf(InventoryAccess access) => Convert.ToHexString(SHA256.HashData(JsonText.Encode(access)));

    public static async Task<bool> AreValidAsync(IEnumerable<InventoryRead> reads, TableAccess caller, CancellationToken cancellationToken)
    {
        foreach (InventoryRead read in reads)
        {
            if (caller.Inventories is not { } find || DigestOf(await find(read.Bucket, read.Prefix, cancellationToken)) != read.Digest)
            {
                return false;
            }
        }

        return true;
    }
}
