using System.Globalization;
using Cairn.Cli.Output;
using Cairn.Drives.Index;
using Cairn.Drives.Salvage;
using Cairn.Objects.Healing;
using Cairn.Objects.Salvage;

namespace Cairn.Server.Inspection;

/// <summary>The outcome of <c>cairn drive repair</c> for people.</summary>
internal static class RepairText
{
    public static void Write(RepairedDrive drive, TextWriter output)
    {
        if (drive.OldIndex is null)
        {
            output.WriteLine($"{drive.Path}  NOT REPAIRED: {SafeText.Of(drive.Problem!)}");
            return;
        }

        string outcome = drive.Problem is not null ? "" : drive.HasLosses ? "; the following is damaged:" : "; nothing is lost";
        output.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{drive.Path}  repaired, {drive.Rows:N0} rows{outcome}"));
        foreach (string line in drive.Keys.Select(Describe).Concat(drive.Ranges.Select(Describe)).Concat(drive.LogRecords.Select(Describe)))
        {
            output.WriteLine("    " + SafeText.Of(line));
        }

        if (drive.WasRecovering)
        {
            output.WriteLine("    writes lost earlier: the drive was recovering; recent writes and deletes of any key may be undone");
        }

        if (drive.IsLayoutLost)
        {
            output.WriteLine("    layout lost: documents/agreement is missing or damaged; secrets in that folder may be lost too");
        }

        if (drive.HasMoreKeys)
        {
            output.WriteLine("    More keys are damaged than this list can hold.");
        }

        output.WriteLine(drive switch
        {
            { Problem: { } problem } => $"The new index is in place, but the command has failed afterward: {SafeText.Of(problem)}",
            { HasLosses: false } => "Start the node.",
            { IsLayoutLost: true } =>
                "Start the node. Other drives restore what this one has lost. If the store has none, the start recreates the layout, "
                + "possibly under a new store ID, and anything else must come from a backup.",
            { IsOnlyDrive: true } =>
                "Start the node. Restore these objects from a backup or delete them, and then give up the lost ranges. "
                + LostVersions.Listing.Describe(),
            _ => "Start the node. The store restores what this drive has lost from the other drives.",
        });
        output.WriteLine($"The old index is in {drive.OldIndex}. Delete that folder once the store is healthy.");
    }

    private static string Describe(DamagedKey key) => key.Damage switch
    {
        KeyDamage.RecordLost => $"record lost: {key.Name}",
        KeyDamage.ShardLost => $"content lost: {key.Name}",
        _ => $"may be outdated: {key.Name}",
    };

    private static string Describe(LostKeys keys) =>
        $"may be missing: {keys.Kind}"
        + (keys.Bucket is null ? "" : $" in {keys.Bucket}")
        + (keys.From is null ? "" : $" from '{keys.From}'")
        + (keys.To is null ? "" : $" up to '{keys.To}'");

    private static string Describe(LostRecords records) => string.Create(
        CultureInfo.InvariantCulture,
        $"log records lost: {records.Count?.ToString(CultureInfo.InvariantCulture) ?? "an unknown number"} in "
        + $"{records.File ?? "a missing file"}; recent writes and deletes of any key may be undone");
}
