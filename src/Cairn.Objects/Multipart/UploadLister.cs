using System.Text;
using Cairn.Drives.Registers;
using Cairn.Objects.Buckets;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Engine.Commit.Listing;
using Cairn.Objects.Records;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Multipart;

/// <summary>Lists a bucket's unfinished uploads, by key and then by start.</summary>
/// <remarks>
/// The delimiter is applied here and not by the drives: to them an upload id is part of the name, and a delimiter could
/// be found in it.
/// </remarks>
internal sealed class UploadLister(RegisterQuorum registers, BucketCatalog buckets, LossJournal losses)
{
    // Sorts behind KeyEnd and before every other byte that can follow a key.
    private const byte BehindKeyEnd = RegisterNames.KeyEnd + 1;

    public async ValueTask<ObjectResult<UploadPage>> ListAsync(UploadQuery query, CancellationToken cancellationToken)
    {
        ObjectResult<BucketDescription> bucket = await buckets.FindAsync(query.Bucket, cancellationToken);
        if (!bucket.IsOk)
        {
            return bucket.Error;
        }

        byte[] delimiter = Encoding.UTF8.GetBytes(query.Delimiter);
        ListRequest request = new()
        {
            Space = RegisterSpace.Uploads,
            Bucket = bucket.Value.Id,
            Prefix = Encoding.UTF8.GetBytes(query.Prefix),
            ShowsUndecided = true,
            Limit = Math.Min(query.Limit, ListLimits.MostEntries - 1) + 1,
        };
        byte[]? from = Start(query, request.Prefix.Span, delimiter);
        List<UploadDescription> uploads = [];
        List<string> prefixes = [];
        UploadPage page = new(uploads, prefixes, null, null);
        RegisterCursor cursor = new(registers, request);
        while (from is not null && query.Limit > 0)
        {
            ObjectResult<RegisterRow?> found = await cursor.FindAsync(from, cancellationToken);
            if (found.Error != ObjectError.None)
            {
                return found.Error;
            }

            if (found.Value is not { } row)
            {
                break;
            }

            if (uploads.Count + prefixes.Count == query.Limit)
            {
                return page;
            }

            ReadOnlySpan<byte> key = row.Name.Span[..row.Name.Span.IndexOf(RegisterNames.KeyEnd)];
            int rolled = ListStart.CommonPrefixSize(request.Prefix.Span, delimiter, key);
            if (rolled > 0)
            {
                prefixes.Add(Encoding.UTF8.GetString(key[..rolled]));
                page = page with { NextKey = prefixes[^1], NextUpload = null };
                from = RegisterNames.Behind(key[..rolled]);
                continue;
            }

            uploads.Add(Describe(request.Bucket, row));
            page = page with { NextKey = uploads[^1].Key, NextUpload = uploads[^1].UploadId };
            from = RegisterNames.After(row.Name.Span);
        }

        return page with { NextKey = null, NextUpload = null };
    }

    private static byte[]? Start(UploadQuery query, ReadOnlySpan<byte> prefix, ReadOnlySpan<byte> delimiter)
    {
        byte[] key = Encoding.UTF8.GetBytes(query.AfterKey);
        if (key.Length == 0)
        {
            return [];
        }

        int rolled = ListStart.CommonPrefixSize(prefix, delimiter, key);
        byte[]? from = rolled > 0 ? RegisterNames.Behind(key.AsSpan(0, rolled))
            : query.AfterUpload is { } upload ? RegisterNames.After(RegisterNames.UploadName(query.AfterKey, upload))
            : [.. key, BehindKeyEnd];
        return from is not null && from.AsSpan().SequenceCompareTo(prefix) < 0 ? [] : from;
    }

    private UploadDescription Describe(BucketId bucket, RegisterRow row)
    {
        (string key, string uploadId) = RegisterNames.ParseUpload(row.Name.Span);
        RegisterValue value = row.Values[0];
        if (RecordFormat.TryDecode(value, UploadRecordCodec.Decode) is { } record)
        {
            return UploadCatalog.Describe(key, uploadId, value, record);
        }

        losses.Suspect(RegisterNames.OfUpload(bucket, key, uploadId), value.Slot);
        return new UploadDescription(key, uploadId, value.Birth.Time, "STANDARD", null, null);
    }
}
