using Cairn.Objects.Buckets;
using Cairn.Objects.Documents;
using Cairn.Objects.Engine.Commit.Listing;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Usage;

/// <summary>Reads the summaries of some buckets, at a cost that does not grow with all other buckets.</summary>
/// <remarks>
/// Summaries are ordered by the random ids of their buckets. Each page therefore starts at the next wanted summary,
/// and its size follows the number of wanted ones that the previous page covered.
/// </remarks>
internal static class SummaryLookup
{
    /// <returns>The summaries that exist; or ReadQuorumLost.</returns>
    public static async ValueTask<ObjectResult<Dictionary<BucketId, UsageSummary>>> ReadAsync(
        DocumentCatalog documents, IReadOnlyList<BucketDescription> buckets, CancellationToken cancellationToken)
    {
        Dictionary<string, BucketId> wanted =
            buckets.Select(bucket => bucket.Id).Distinct().ToDictionary(UsageSummary.NameOf);
        Queue<string> left = new(wanted.Keys.Order(StringComparer.Ordinal));
        Dictionary<BucketId, UsageSummary> summaries = [];
        int covered = left.Count;
        while (left.TryPeek(out string? first))
        {
            // Without its last digit, the name also precedes up to 15 lower ids. A page always reaches past them.
            int limit = Math.Min(Math.Max(1, covered) * RegisterCursor.RowsPerStep, ListLimits.WalkEntries);
            ObjectResult<DocumentPage> page = await documents.ListAsync(
                UsageSummary.Folder, first[..^1], limit, cancellationToken);
            if (!page.IsOk)
            {
                return page.Error;
            }

            foreach (Document document in page.Value.Documents)
            {
                if (wanted.TryGetValue(document.Name, out BucketId bucket))
                {
                    summaries[bucket] = document.Decode(UsageCodec.DecodeSummary);
                }
            }

            if (page.Value.Next is not { } last)
            {
                break;
            }

            for (covered = 0; left.TryPeek(out string? name) && string.CompareOrdinal(name, last) <= 0; covered++)
            {
                left.Dequeue();
            }
        }

        return summaries;
    }
}
