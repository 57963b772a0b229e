using Cairn.Primitives.Codecs;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Records;

/// <summary>A version vector of one null version: the latest write of each site that is known.</summary>
/// <remarks>A site's writes to one key rise, and each replaces all before it. So the latest stands for them all. Immutable.</remarks>
public sealed class SiteVector
{
    private readonly WriteId[] _latest;

    private SiteVector(WriteId[] latest) => _latest = latest;

    public static SiteVector Empty { get; } = new([]);

    /// <summary>In the order of the sites' ids.</summary>
    public IReadOnlyList<WriteId> Latest => _latest;

    public bool IsEmpty => _latest.Length == 0;

    public bool Knows(WriteId write) => Array.Exists(_latest, latest => latest.Site == write.Site && latest.Birth >= write.Birth);

    public bool Knows(SiteVector other)
    {
        ArgumentNullException.ThrowIfNull(other);
        return Array.TrueForAll(other._latest, Knows);
    }

    public SiteVector With(WriteId write) => Knows(write)
        ? this
        : new([.. _latest.Where(latest => latest.Site != write.Site).Append(write).OrderBy(latest => latest.Site)]);

    public SiteVector With(SiteVector other)
    {
        ArgumentNullException.ThrowIfNull(other);
        return IsEmpty ? other : other._latest.Aggregate(this, static (vector, write) => vector.With(write));
    }

    /// <summary>Returns a vector that knows the predecessors of a latest write, but not the write itself.</summary>
    internal SiteVector Without(Ballot birth) =>
        new(Array.ConvertAll(_latest, latest => latest.Birth == birth ? latest with { Birth = birth.Previous } : latest));

    internal static SiteVector Read(ref ByteReader reader) =>
        ReadIds(ref reader).Aggregate(Empty, static (vector, write) => vector.With(write));

    internal static WriteId[] ReadIds(ref ByteReader reader)
    {
        int count = reader.Count();
        WriteId[] ids = count == 0 ? [] : new WriteId[count];
        for (int i = 0; i < ids.Length; i++)
        {
            ids[i] = new WriteId(reader.BigEndian64(), reader.Ballot());
        }

        return ids;
    }

    internal static void Write(ref ByteWriter writer, IReadOnlyList<WriteId> ids)
    {
        writer.Number(ids.Count);
        foreach ((ulong site, Ballot birth) in ids)
        {
            writer.BigEndian64(site);
            writer.Ballot(birth);
        }
    }
}
