namespace Cairn.Federation.Formats;

/// <summary>Which changes of each field of an item a site has seen, as version vectors: the ticks of the last change by site.</summary>
/// <param name="Whole">The vector of all fields that are not listed, also of those that the item does not have.</param>
/// <param name="Fields">The vectors of the fields that have changed since.</param>
internal sealed record ItemHistory(
    IReadOnlyDictionary<ulong, long> Whole, IReadOnlyDictionary<string, IReadOnlyDictionary<ulong, long>> Fields)
{
    public static ItemHistory None { get; } =
        new(new Dictionary<ulong, long>(), new Dictionary<string, IReadOnlyDictionary<ulong, long>>());

    /// <summary>The history of an item of which only the last change is known. What a store had before it joined has none.</summary>
    public static ItemHistory Of(ItemStamp stamp) => stamp.Ticks <= ItemStamp.BeforeJoining ? None : None.Note(changed: null, stamp);

    /// <summary>Whether a vector includes all changes of another one.</summary>
    public static bool Covers(IReadOnlyDictionary<ulong, long> vector, IReadOnlyDictionary<ulong, long> other) =>
        other.All(change => vector.GetValueOrDefault(change.Key) >= change.Value);

    public IReadOnlyDictionary<ulong, long> VectorOf(string field) => Fields.GetValueOrDefault(field, Whole);

    /// <summary>Adds a change that was made here.</summary>
    /// <param name="changed">Its fields; null for all of them.</param>
    /// <param name="stamp">Its stamp.</param>
    public ItemHistory Note(IEnumerable<string>? changed, ItemStamp stamp)
    {
        Dictionary<ulong, long> change = new() { [stamp.Site] = stamp.Ticks };
        return changed is null
            ? None with { Whole = Fields.Values.Aggregate(Join(Whole, change), Join) }
            : Join(None with { Fields = changed.ToDictionary(field => field, _ => (IReadOnlyDictionary<ulong, long>)change) });
    }

    public ItemHistory Join(ItemHistory other) => new(
        Join(Whole, other.Whole),
        Fields.Keys.Union(other.Fields.Keys).ToDictionary(field => field, field => Join(VectorOf(field), other.VectorOf(field))));

    public bool Covers(ItemHistory other) =>
        Covers(Whole, other.Whole) && Fields.Keys.Union(other.Fields.Keys).All(field => Covers(VectorOf(field), other.VectorOf(field)));

    private static IReadOnlyDictionary<ulong, long> Join(IReadOnlyDictionary<ulong, long> one, IReadOnlyDictionary<ulong, long> other) =>
        one.Keys.Union(other.Keys).ToDictionary(site => site, site => Math.Max(one.GetValueOrDefault(site), other.GetValueOrDefault(site)));
}
