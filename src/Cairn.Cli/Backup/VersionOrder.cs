using Cairn.Backup.Format;

namespace Cairn.Cli.Backup;

/// <summary>Orders the saved versions of a key, so that the last one that exists at a time is the current one.</summary>
/// <remarks>
/// Invariants: the versions that the bucket has follow its listing, and those that are gone keep their places. Dates decide only
/// between a new version and one that is gone, because they have whole seconds and may come from a wrong clock.
/// </remarks>
internal static class VersionOrder
{
    /// <param name="versions">The new entries of the key. Those of one version, which differ in tags or locks, are oldest first.</param>
    /// <param name="pair">The former entries and the listing.</param>
    public static SavedVersion[] Sort(IEnumerable<SavedVersion> versions, KeyPair pair)
    {
        ILookup<Identity, SavedVersion> entries = versions.ToLookup(Identity.Of);
        Dictionary<Identity, int> places =
            pair.Saved.Select(Identity.Of).Distinct().Index().ToDictionary(saved => saved.Item, saved => saved.Index);
        Dictionary<string, Identity> live = [];
        foreach (IGrouping<Identity, SavedVersion> version in entries.Where(version => version.Any(entry => entry.Until is null)))
        {
            live[version.Key.Id] = version.Key;
        }

        Identity[] listed = [.. pair.Listed.Select(version => version.Id).Where(live.ContainsKey).Select(id => live[id])];
        Queue<Identity> gone = new(entries.Select(version => version.Key).Except(listed).OrderBy(PlaceOf));

        // A version must precede every later one in the listing, and so must whatever is put before it.
        int[] limits = new int[listed.Length];
        for (int index = listed.Length - 1, limit = int.MaxValue; index >= 0; index--)
        {
            limits[index] = limit = Math.Min(limit, PlaceOf(listed[index]));
        }

        List<Identity> order = [];
        foreach ((int index, Identity version) in listed.Index())
        {
            while (gone.TryPeek(out Identity older) && PlaceOf(older) < limits[index]
                && (places.ContainsKey(version) || IsOlder(older, version)))
            {
                order.Add(gone.Dequeue());
            }

            order.Add(version);
        }

        return [.. order.Concat(gone).SelectMany(version => entries[version])];

        int PlaceOf(Identity version) => places.GetValueOrDefault(version, int.MaxValue);

        // A version that is dated in the future is at most as new as its arrival.
        bool IsOlder(Identity older, Identity version) =>
            older.Modified <= version.Modified || entries[older].First().From <= version.Modified;
    }

    /// <summary>Every write reuses the ID null.</summary>
    private readonly record struct Identity(string Id, DateTimeOffset Modified, string ETag)
    {
        public static Identity Of(SavedVersion version) => new(version.Id, version.Modified, version.ETag);
    }
}
