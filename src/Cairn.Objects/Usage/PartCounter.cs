using Cairn.Drives.Registers;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Engine.Commit.Listing;
using Cairn.Objects.Records;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Usage;

/// <summary>Adds up the parts of a bucket's incomplete uploads. Parts are not in the change log, so this lists them.</summary>
internal static class PartCounter
{
    /// <returns>The bytes without parity, but with the overhead of encryption: a part does not record whether it is encrypted.</returns>
    public static async ValueTask<ObjectResult<long>> SumAsync(RegisterQuorum registers, BucketId bucket)
    {
        RecordPieces records = new();
        long bytes = 0;
        byte[]? from = [];
        while (from is not null)
        {
            ListRequest request = new()
            {
                Space = RegisterSpace.Parts,
                Bucket = bucket,
                From = from,
                ShowsUndecided = true,
                Limit = ListLimits.WalkEntries,
            };
            ObjectResult<RegisterPage> page = await registers.ListAsync(request, CancellationToken.None);
            if (!page.IsOk)
            {
                return page.Error;
            }

            bytes += page.Value.Rows
                .SelectMany(row => records.GetPieces(RegisterSpace.Parts, row.Values[0].Body))
                .Sum(piece => piece.Size);
            from = page.Value.IsEnd ? null : RegisterNames.After(page.Value.Rows[^1].Name.Span);
        }

        return bytes;
    }
}
