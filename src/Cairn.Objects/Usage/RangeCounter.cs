using Cairn.Drives.Registers;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Records;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Usage;

/// <summary>Counts the versions of a run of keys by listing them.</summary>
/// <param name="engine">Lists.</param>
/// <param name="bucket">Holds the keys.</param>
/// <param name="prefix">Only keys that begin with it count.</param>
internal sealed class RangeCounter(StoreEngine engine, BucketId bucket, byte[] prefix)
{
    /// <summary>A listing has no last key, so up to one page is read in vain.</summary>
    private const int PageEntries = 500;

    /// <param name="from">The first key.</param>
    /// <param name="end">The first key that does not count; null: there is none.</param>
    /// <param name="enough">Counting stops before the next key when it has so many entries.</param>
    /// <param name="cancellationToken">There is no result.</param>
    /// <returns>What was counted, and the key before which it stopped (null at the end); or ReadQuorumLost.</returns>
    public async ValueTask<ObjectResult<(KeyRange Range, byte[]? Next)>> CountAsync(
        byte[] from, byte[]? end, long enough, CancellationToken cancellationToken)
    {
        Ballot counted = engine.Clock.Next();
        int today = DayBytes.DayOf(engine.Clock.DateOf(counted));
        UsageTotals totals = default;
        Dictionary<int, long> written = [];
        ReadOnlyMemory<byte> last = default;
        ListRequest request = new()
        {
            Space = RegisterSpace.Objects, Bucket = bucket, Prefix = prefix, From = from, AllVersions = true, Limit = PageEntries,
        };
        while (true)
        {
            ObjectResult<RegisterPage> page = await engine.Quorum.ListAsync(request, cancellationToken);
            if (!page.IsOk)
            {
                return page.Error;
            }

            foreach (RegisterRow row in page.Value.Rows)
            {
                bool isNewKey = !row.Name.Span.SequenceEqual(last.Span);
                bool isBehind = end is not null && row.Name.Span.SequenceCompareTo(end) >= 0;
                if (isBehind || (isNewKey && totals.Entries >= enough))
                {
                    return Finish(isBehind ? null : row.Name.ToArray());
                }

                last = row.Name;
                for (int index = 0; index < row.Values.Count; index++)
                {
                    Add(row.Values[index], isCurrent: isNewKey && index == 0);
                }
            }

            if (page.Value.IsEnd)
            {
                return Finish(null);
            }

            request = page.Value.Rows[^1] is { IsCut: true } cut
                ? request with { From = last, OlderThan = cut.Values[^1].Birth }
                : request with { From = RegisterNames.After(last.Span), OlderThan = null };
        }

        void Add(RegisterValue version, bool isCurrent)
        {
            VersionHead head = VersionRecordCodec.DecodeListedHead(version.Body.Span);
            totals = totals.Plus(head.IsDeleteMarker ? new UsageTotals { DeleteMarkers = 1 }
                : isCurrent ? new UsageTotals { Bytes = head.Size, Versions = 1, CurrentBytes = head.Size, Objects = 1 }
                : new UsageTotals { Bytes = head.Size, Versions = 1 });
            if (DayBytes.DayOf(RecordDates.GetCreated(version)) is var day && day > today - DayBytes.Kept && day <= today + 1)
            {
                written[day] = written.GetValueOrDefault(day) + head.Size;
            }
        }

        (KeyRange, byte[]?) Finish(byte[]? next) => (
            new KeyRange(from, totals, DayBytes.Sum(written.Select(day => new DayBytes(day.Key, day.Value))), counted, IsStale: false),
            next);
    }
}
