using Cairn.Migration.Sources;

namespace Cairn.Migration.Versions;

/// <summary>The parts in which a version is uploaded.</summary>
/// <param name="Parts">Empty for a single PUT.</param>
/// <param name="IsOriginal">Whether the source's version has the same parts.</param>
internal sealed record PartPlan(IReadOnlyList<SourcePart> Parts, bool IsOriginal)
{
    // S3's limits, which some servers do not enforce.
    private const long MinPartBytes = 5L << 20;
    private const long MaxPartBytes = 5L << 30;

    public static PartPlan Compute(long size, string etag, IReadOnlyList<SourcePart> known)
    {
        int count = ETagText.CountParts(etag);
        if (count == 0 && size <= MaxPartBytes)
        {
            return new PartPlan([], IsOriginal: true);
        }

        if (known.Count == count && known.Sum(part => part.Size) == size
            && known.All(part => part.Size <= MaxPartBytes) && known.SkipLast(1).All(part => part.Size >= MinPartBytes))
        {
            return new PartPlan(known, IsOriginal: true);
        }

        // Cairn keeps the ETag if the number of parts stays the same.
        long partSize = count == 0 ? MaxPartBytes : Math.Clamp((size + count - 1) / count, MinPartBytes, MaxPartBytes);
        List<SourcePart> parts = [];
        for (long offset = 0; offset < size || parts.Count == 0; offset += partSize)
        {
            parts.Add(new SourcePart(parts.Count + 1, Math.Min(partSize, size - offset)));
        }

        return new PartPlan(parts, IsOriginal: count == 1 && parts.Count == 1);
    }
}
