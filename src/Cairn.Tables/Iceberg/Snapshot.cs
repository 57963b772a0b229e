using System.Globalization;

namespace Cairn.Tables.Iceberg;

internal sealed record Snapshot(long Id, long TimeMs, int? SchemaId, string ManifestList, IReadOnlyDictionary<string, string> Summary)
{
    public long Rows => GetTotal("total-records") - GetTotal("total-position-deletes");

    private long GetTotal(string name) =>
        long.TryParse(Summary.GetValueOrDefault(name), CultureInfo.InvariantCulture, out long total) ? total : 0;
}
