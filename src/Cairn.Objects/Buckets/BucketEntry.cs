using Cairn.Objects.Records;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Buckets;

/// <summary>A bucket of the list of all.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Record">Null when it cannot be read.</param>
/// <param name="Problem">Why it cannot be read.</param>
internal readonly record struct BucketEntry(string Name, BucketRecord? Record, RecordFormatException? Problem)
{
    /// <summary>The ID under which the bucket's registers are stored, or null if even that cannot be read.</summary>
    public BucketId? Id { get; init; } = Record?.Id;

    /// <exception cref="RecordFormatException">It cannot be read.</exception>
    public BucketRecord Demand() => Record ?? throw Problem!;
}
