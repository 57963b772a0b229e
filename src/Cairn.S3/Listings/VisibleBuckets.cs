using Cairn.Objects;
using Cairn.Objects.Buckets;
using Cairn.S3.Requests;
using Cairn.S3.Settings;
using Cairn.Security;

namespace Cairn.S3.Listings;

/// <summary>The buckets of the caller's account that he may know of.</summary>
/// <remarks>
/// Purpose: whoever may not list all buckets sees those that he may list or locate, as in MinIO: its clients begin with this list.
/// Buckets of other accounts are never in it, also where they are open to the caller.
/// An unparsable bucket has no known owner, and is shown to those who may list all buckets of the store's own account.
/// </remarks>
public static class VisibleBuckets
{
    /// <summary>
    /// How many are looked through at a time where some are left out: each look asks all drives, however few buckets a client wants.
    /// </summary>
    private const int LookedThrough = 1_000;

    /// <summary>A page of them by name; with seesAll, of all that the account has.</summary>
    public static async Task<ObjectResult<BucketPage>> ListAsync(S3Call call, string prefix, string after, int limit, bool seesAll = false)
    {
        Account account = call.Signature.Identity.Account;
        string owner = account.IsStore ? "" : account.Id;
        seesAll |= call.Authorize("s3:ListAllMyBuckets", "", "") is null;
        var visible = new List<BucketDescription>();
        string? next = after;
        for (int size = limit; next is not null && visible.Count <= limit; size = Math.Max(limit, LookedThrough))
        {
            ObjectResult<BucketPage> page = await call.Store.ListBucketsAsync(prefix, next, size, call.Cancellation);
            if (!page.IsOk)
            {
                return page;
            }

            int found = visible.Count;
            visible.AddRange(page.Value.Buckets.Where(bucket => bucket.Owner == owner && (seesAll || IsVisible(call, bucket))));
            next = page.Value.Next;
            if (found == 0 && visible.Count == limit && account.IsStore && seesAll)
            {
                // The usual case: nothing was left out, and nobody has to look what comes next.
                return page;
            }
        }

        // The name to go on behind is one that the caller sees: a token must not tell of others.
        return visible.Count > limit
            ? new BucketPage(visible[..limit], visible[limit - 1].Name)
            : new BucketPage(visible, null);
    }

    // Only the caller's own policies count. Buckets that are open to everybody would stand in everybody's list.
    private static bool IsVisible(S3Call call, BucketDescription bucket)
    {
        if (bucket.IsUnparsable)
        {
            return false;
        }

        call.OtherBucket = (bucket.Name, BucketModel.None.OwnedBy(bucket.Owner));
        return call.Authorize("s3:ListBucket", bucket.Name, "") is null || call.Authorize("s3:GetBucketLocation", bucket.Name, "") is null;
    }
}
