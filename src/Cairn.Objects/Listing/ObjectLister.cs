using System.Text;
using Cairn.Drives.Registers;
using Cairn.Objects.Buckets;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Engine.Commit.Listing;
using Cairn.Objects.Records;
using Cairn.Objects.Versions;

namespace Cairn.Objects.Listing;

/// <summary>Lists the current versions of a bucket's keys.</summary>
/// <remarks>
/// Cost: the drives cannot tell a delete marker from an object, so a page reads every marker in its range of keys.
/// </remarks>
internal sealed class ObjectLister(RegisterQuorum registers, BucketCatalog buckets, TimeProvider time)
{
    public async ValueTask<ObjectResult<ObjectPage>> ListAsync(ObjectQuery query, CancellationToken cancellationToken)
    {
        ObjectResult<BucketDescription> bucket = await buckets.FindAsync(query.Bucket, cancellationToken);
        if (!bucket.IsOk)
        {
            return bucket.Error;
        }

        ListRequest request = new()
        {
            Space = RegisterSpace.Objects,
            Bucket = bucket.Value.Id,
            Prefix = Encoding.UTF8.GetBytes(query.Prefix),
            Delimiter = Encoding.UTF8.GetBytes(query.Delimiter),
            ShowsUndecided = !query.IsStrict,
            IsStrict = query.IsStrict,
            Limit = 1,
        };
        byte[] after = Encoding.UTF8.GetBytes(query.After);
        byte[]? from = query.IsInsidePrefix
            ? RegisterNames.After(after)
            : ListStart.Behind(request.Prefix.Span, request.Delimiter.Span, after);
        if (query.Limit <= 0 || from is null)
        {
            return new ObjectPage([], [], null);
        }

        ObjectPageBuilder page = new(request, query.Limit, bucket.Value.ShowsVersions(), query.WithMetadata);
        ListingDeadline deadline = new(query.TimeLimit, time);

        // One entry more than wanted tells whether there is a next page.
        int limit = Math.Min(query.Limit, ListLimits.MostEntries - 1) + 1;
        ObjectError error = await FillAsync(
            page, request with { From = from, Limit = limit }, deadline, cancellationToken);
        return error != ObjectError.None ? error : page.Build();
    }

    private async ValueTask<ObjectError> FillAsync(
        ObjectPageBuilder page, ListRequest request, ListingDeadline deadline, CancellationToken cancellationToken)
    {
        // All common prefixes share one cursor, so that many small ones do not cost a listing each.
        RegisterCursor? keys = null;
        while (true)
        {
            ObjectResult<RegisterPage> rows = await registers.ListAsync(request, cancellationToken);
            if (rows.Error != ObjectError.None)
            {
                return rows.Error;
            }

            foreach (RegisterRow row in rows.Value!.Rows)
            {
                ObjectError error = ObjectError.None;
                if (page.IsHiddenPrefix(row))
                {
                    keys ??= new(registers, request with { Delimiter = default, Limit = RegisterCursor.RowsPerStep });
                    error = await LookInsideAsync(page, row, keys, deadline, cancellationToken);
                }
                else
                {
                    page.Add(row);
                }

                if (error != ObjectError.None || page.IsTruncated)
                {
                    return error;
                }
            }

            if (rows.Value.IsEnd || page.FindNextName() is not { } next)
            {
                return ObjectError.None;
            }

            if (deadline.HasPassed)
            {
                page.EndEarly();
                return ObjectError.None;
            }

            // Some of the rows were delete markers, and many more may follow.
            request = request with { From = next, Limit = ListLimits.WalkEntries };
        }
    }

    // The row that stands for a common prefix is a delete marker. The prefix is listed only if it also holds an object.
    private static async ValueTask<ObjectError> LookInsideAsync(
        ObjectPageBuilder page,
        RegisterRow marker,
        RegisterCursor keys,
        ListingDeadline deadline,
        CancellationToken cancellationToken)
    {
        ReadOnlyMemory<byte> prefix = page.CommonPrefixOf(marker);
        while (!deadline.HasPassed)
        {
            ObjectResult<RegisterRow?> found = await keys.FindAsync(
                RegisterNames.After(marker.Name.Span), cancellationToken);
            if (found.Error != ObjectError.None)
            {
                return found.Error;
            }

            if (found.Value is not { } next || !next.Name.Span.StartsWith(prefix.Span))
            {
                page.Pass(marker);
                return ObjectError.None;
            }

            if (!VersionRecordCodec.DecodeListedHead(next.Values[0].Body.Span).IsDeleteMarker)
            {
                page.Add(next);
                return ObjectError.None;
            }

            marker = next;
        }

        page.EndInsidePrefix(marker);
        return ObjectError.None;
    }
}
