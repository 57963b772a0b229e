using System.Security.Cryptography;
using System.Text;
using Cairn.Client.Copying;
using Cairn.Migration.Sources;

namespace Cairn.Migration.Versions;

/// <summary>A source version with the ID and the date that its copy gets. Runs agree on the ID and the second.</summary>
internal sealed record VersionPlan(string Key, SourceVersion Source, string Id, DateTimeOffset Modified)
{
    public bool IsNull => Id == SourceVersion.NullId;

    /// <summary>What a listing shows of the copy. The date has whole seconds, because sources round the rest in different ways.</summary>
    private VersionFacts Facts => new(DateTimeOffset.FromUnixTimeSeconds(Modified.ToUnixTimeSeconds()), Source.Size, Source.ETag);

    /// <summary>Plans the versions of a key, oldest first.</summary>
    /// <param name="key">The key in the source.</param>
    /// <param name="replacesNullId">Whether the null version gets a real ID, which Cairn requires for a lock.</param>
    public static List<VersionPlan> PlanAll(SourceKey key, bool replacesNullId)
    {
        List<VersionPlan> plans = [];
        DateTimeOffset previous = DateTimeOffset.UnixEpoch;
        foreach (SourceVersion version in key.Versions.Reverse())
        {
            // Cairn orders versions by date, and listings show only milliseconds or seconds. One tick keeps ties in order.
            previous = version.Modified > previous ? version.Modified : previous.AddTicks(1);
            bool keepsId = version.Id == SourceVersion.NullId ? !replacesNullId : IsUuid(version.Id);
            plans.Add(new VersionPlan(key.Key, version, keepsId ? version.Id : DeriveId(version.Id), previous));
        }

        return plans;
    }

    /// <summary>Whether Cairn can keep an ID. The IDs that Cairn gives to the writes of clients never have this form.</summary>
    public static bool IsUuid(string id) => Guid.TryParseExact(id, "D", out Guid parsed) && parsed != Guid.Empty && parsed.ToString() == id;

    /// <summary>Whether the target's version with this ID is the same version, as far as a listing shows.</summary>
    public bool Matches(SourceVersion? copy) => copy is not null
        && copy.IsDeleteMarker == Source.IsDeleteMarker
        && ((copy.IsDeleteMarker && !IsNull) || Facts.IsSameWrite(new(copy.Modified, copy.Size, copy.ETag)));

    private static string DeriveId(string id) =>
        new Guid(SHA256.HashData(Encoding.UTF8.GetBytes(id)).AsSpan(0, 16), bigEndian: true).ToString();
}
