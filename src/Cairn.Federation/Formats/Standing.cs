namespace Cairn.Federation.Formats;

/// <summary>What tells a site that was restored from a backup, and so may hold what all others have removed and forgotten.</summary>
/// <param name="Burials">How often this site has taken in removals that were about to be forgotten.</param>
/// <param name="Forgotten">By site: its Burials when removals were last forgotten. A site that shows fewer has gone back in time.</param>
/// <param name="ForgottenAt">When that was. What was written later cannot be among them.</param>
internal sealed record Standing(long Burials, IReadOnlyDictionary<ulong, long> Forgotten, DateTimeOffset ForgottenAt)
{
    public static Standing First { get; } = new(0, new Dictionary<ulong, long>(), default);

    public bool IsBehind(ulong site, long burials) => burials < Forgotten.GetValueOrDefault(site);

    /// <summary>This standing with what another site knows of forgetting; null: it knows nothing more.</summary>
    public Standing? Learn(Standing other) => other.Forgotten.All(known => known.Value <= Forgotten.GetValueOrDefault(known.Key))
        ? null
        : this with
        {
            Forgotten = Forgotten.Concat(other.Forgotten).GroupBy(known => known.Key, known => known.Value)
                .ToDictionary(site => site.Key, site => site.Max()),
            ForgottenAt = other.ForgottenAt > ForgottenAt ? other.ForgottenAt : ForgottenAt,
        };
}
