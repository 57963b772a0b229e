using Cairn.Client.Admin;

namespace Cairn.Cli.Output;

/// <summary>Shows what a store offers before and after a layout change.</summary>
internal static class LayoutComparisonText
{
    public static void Write(LayoutSummary before, LayoutSummary after, TextWriter output)
    {
        var table = new TextTable("", "BEFORE", "AFTER");
        Add("Erasure code", side => $"{side.Code} ({(side.IsCodeFixed ? "fixed" : "automatic")})");
        Add("Reduced redundancy", side => side.ReducedCode);
        Add("Usable capacity", side => side.UsableBytes is { } bytes ? ByteSize.Format(bytes) : "unknown");
        Add("Reads survive", side => Describe(side.Reads));
        Add("Writes survive", side => Describe(side.Writes));
        IEnumerable<string> zones = (before.Zones ?? []).Concat(after.Zones ?? []).Select(zone => zone.Name).Distinct();
        foreach (string name in zones.Order(StringComparer.Ordinal))
        {
            Add($"Without zone {NameOf(name)}",
                side => Describe(side.Zones?.FirstOrDefault(zone => zone.Name == name)));
        }

        if (DescribeLimits(before) != "-" || DescribeLimits(after) != "-")
        {
            Add("Capacity limited by", DescribeLimits);
        }

        table.Write(output);

        void Add(string label, Func<LayoutSummary, string> describe) =>
            table.Add(SafeText.Of(label), SafeText.Of(describe(before)), SafeText.Of(describe(after)));
    }

    private static string NameOf(string zone) => zone.Length == 0 ? "(none)" : zone;

    private static string DescribeLimits(LayoutSummary side)
    {
        string[] names = [.. (side.Zones ?? []).Where(zone => zone.LimitsCapacity).Select(zone => NameOf(zone.Name))];
        return names.Length == 0 ? "-" : $"{(names.Length == 1 ? "zone" : "zones")} {string.Join(", ", names)}";
    }

    private static string Describe(ZoneReport? zone) => zone switch
    {
        null => "-",
        { WritesSurvive: true } => "reads and writes",
        { ReadsSurvive: true } => "reads only",
        _ => "data is unavailable",
    };

    private static string Describe(FailureMargin margin)
    {
        (int Count, string Unit)[] units = [(margin.Drives, "drive"), (margin.Nodes, "node"), (margin.Zones, "zone")];
        string[] parts =
        [
            .. units.Where(part => part.Count > 0)
                .Select(part => Counts.Of(part.Count, part.Unit)),
        ];
        string exception = margin.Drives == 0 ? ", but no disk" : "";
        return parts.Length == 0 ? "no failure" : string.Join(" or ", parts) + exception;
    }
}
