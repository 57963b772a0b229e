using System.Buffers.Binary;
using System.Text;
using Cairn.Drives.Index;
using Cairn.Drives.Registers;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Salvage;

/// <summary>The part of a lost range of an index that concerns one kind of record in one bucket.</summary>
/// <param name="Kind">What the records describe, in the plural.</param>
/// <param name="Bucket">The bucket's name, or null if the records belong to no bucket.</param>
/// <param name="From">No lost name sorts before this text. Null if there is no such bound.</param>
/// <param name="To">No lost name sorts after this text. Null if there is no such bound.</param>
public sealed record LostKeys(string Kind, string? Bucket, string? From, string? To)
{
    private static readonly (RegisterSpace Space, string Kind)[] StoreKinds =
    [
        (RegisterSpace.Buckets, "buckets"),
        (RegisterSpace.Documents, "users and settings"),
        (RegisterSpace.Changes, "change log segments"),
    ];

    private static readonly (RegisterSpace Space, string Kind)[] BucketKinds =
        [(RegisterSpace.Objects, "objects"), (RegisterSpace.Uploads, "unfinished uploads"), (RegisterSpace.Parts, "unfinished uploads")];

    /// <summary>Splits a range by kind and bucket. The ranges of shards and of a drive's own rows yield nothing.</summary>
    internal static IEnumerable<LostKeys> Split(IndexRange range, IReadOnlyList<(BucketId Id, string Name)> buckets)
    {
        IEnumerable<LostKeys?> parts = range.Family switch
        {
            IndexFamily.Heads => StoreKinds.Select(kind => Cut(range, kind, default, null)).Concat(
                from bucket in buckets from kind in BucketKinds select Cut(range, kind, bucket.Id, bucket.Name)),
            IndexFamily.Versions => buckets.Select(bucket => Cut(range, (RegisterSpace.Objects, "older versions"), bucket.Id, bucket.Name)),
            _ => [],
        };
        return parts.OfType<LostKeys>().Distinct();
    }

    private static LostKeys? Cut(IndexRange range, (RegisterSpace Space, string Kind) kind, BucketId id, string? bucket)
    {
        byte[] prefix = new byte[RegisterKey.HeaderSize];
        prefix[0] = (byte)kind.Space;
        BinaryPrimitives.WriteUInt64BigEndian(prefix.AsSpan(1), id.Value);
        bool startsBefore = range.Lower.Span.StartsWith(prefix) || range.Lower.Span.SequenceCompareTo(prefix) < 0;
        return startsBefore && range.Upper.Span.SequenceCompareTo(prefix) > 0
            ? new LostKeys(kind.Kind, bucket, FindName(range.Lower.Span, prefix), FindName(range.Upper.Span, prefix))
            : null;
    }

    // A NUL separates a name from a version or an upload. The numbers of segments are not text.
    private static string? FindName(ReadOnlySpan<byte> bound, byte[] prefix)
    {
        ReadOnlySpan<byte> name = bound.StartsWith(prefix) && prefix[0] != (byte)RegisterSpace.Changes ? bound[prefix.Length..] : [];
        name = name.IndexOf((byte)0) is var end and >= 0 ? name[..end] : name;
        return name.IsEmpty ? null : Encoding.UTF8.GetString(name);
    }
}
