namespace Cairn.Federation.Formats;

/// <summary>What a site tells another one about itself as the receiver of that one's changes.</summary>
/// <param name="Queued">The number of versions whose states have arrived, but that are not merged.</param>
/// <param name="QueuedBytes">Their size.</param>
/// <param name="BehindMs">The age of the oldest change that it lacks because of its queue or a resync.</param>
/// <param name="Problems">What keeps it from storing or serving objects, in sentences.</param>
/// <param name="LocalBuckets">The buckets that it never shares.</param>
/// <param name="WindowBytes">How many bytes its memory lets the other site request on one connection.</param>
internal sealed record Receipt(
    long Queued, long QueuedBytes, long BehindMs, IReadOnlyList<string> Problems, IReadOnlyList<string> LocalBuckets, long WindowBytes);
