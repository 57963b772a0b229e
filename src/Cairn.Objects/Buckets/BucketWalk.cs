using System.Text;
using Cairn.Drives.Registers;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Engine.Commit.Listing;
using Cairn.Objects.Records;

namespace Cairn.Objects.Buckets;

/// <summary>Lists all buckets for background work: one whose record cannot be read keeps nobody from the others.</summary>
internal sealed class BucketWalk(StoreEngine engine)
{
    /// <returns>By name; null when too few drives answer.</returns>
    public async ValueTask<IReadOnlyList<BucketEntry>?> TryListAsync(CancellationToken cancellationToken)
    {
        List<BucketEntry> buckets = [];
        ReadOnlyMemory<byte> from = default;
        bool isEnd = false;
        while (!isEnd)
        {
            ObjectResult<RegisterPage> page = await engine.Quorum.ListAsync(
                new ListRequest { Space = RegisterSpace.Buckets, Bucket = default, From = from, Limit = ListLimits.WalkEntries },
                cancellationToken);
            if (!page.IsOk)
            {
                return null;
            }

            foreach (RegisterRow row in page.Value.Rows)
            {
                buckets.Add(Read(row));
                from = RegisterNames.After(row.Name.Span);
            }

            isEnd = page.Value.IsEnd || page.Value.Rows.Count == 0;
        }

        return buckets;
    }

    private BucketEntry Read(RegisterRow row)
    {
        string name = Encoding.UTF8.GetString(row.Name.Span);
        try
        {
            return new BucketEntry(name, BucketRecordCodec.Decode(row.Values[0].Body.Span), null);
        }
        catch (RecordFormatException problem)
        {
            engine.Losses.Suspect(RegisterNames.OfBucket(name), row.Values[0].Slot);
            return new BucketEntry(name, null, problem) { Id = BucketRecordCodec.FindId(row.Values[0].Body.Span) };
        }
    }
}
