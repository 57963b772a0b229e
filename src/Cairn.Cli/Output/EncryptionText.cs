using System.Globalization;
using Cairn.Client.Admin;

namespace Cairn.Cli.Output;

/// <summary>Master keys for people.</summary>
internal static class EncryptionText
{
    public static void Write(EncryptionStatus status, TextWriter output)
    {
        var keys = new TextTable("MASTER KEY", "FINGERPRINT", "FIRST USED", "NEEDED", "ON NODES");
        foreach (MasterKeyStatus key in status.Keys)
        {
            keys.Add(
                key.Name,
                key.Fingerprint,
                Time(key.UsedSince),
                key.UsedSince is null ? "no" : key.UnusedSince is { } unused ? $"not since {Time(unused)}" : "yes",
                key.Nodes.Count == 0 ? "none" : string.Join(", ", key.Nodes));
        }

        var nodes = new TextTable("NODE", "KEY FOR NEW OBJECTS", "KEY SOURCE");
        foreach (EncryptionNode node in status.Nodes)
        {
            nodes.Add(node.Name, node.IsKnown ? node.Current ?? "none" : "unknown", node.Source ?? "-");
        }

        keys.Write(output);
        output.WriteLine();
        nodes.Write(output);
        if (status.Rotation is { } rotation)
        {
            output.WriteLine();
            output.WriteLine($"Rotation to {rotation.Target}, started {Time(rotation.Started)}: {ProgressOf(rotation)}");
        }

        string[] problems = [.. FindProblems(status)];
        if (problems.Length > 0)
        {
            output.WriteLine();
            Array.ForEach(problems, output.WriteLine);
        }
    }

    public static string ProgressOf(RotationStatus rotation) => string.Create(
        CultureInfo.InvariantCulture,
        $"{(rotation.Ended is null ? $"{rotation.Progress:P0}" : "done")}, {rotation.Changed} of {rotation.Seen} versions changed"
        + $"{(rotation.Failed == 0 ? "" : $", {rotation.Failed} failed")}");

    /// <summary>What keeps objects from being read or encrypted, as sentences.</summary>
    public static IEnumerable<string> FindProblems(EncryptionStatus status) =>
    [
        .. status.Nodes.Where(node => node.Problem is not null).Select(node => $"{node.Name}: {node.Problem}."),
        .. status.Problems ?? [],
        .. status.Keys.Where(key => key.MissingOn.Count > 0).Select(key =>
            $"{string.Join(", ", key.MissingOn)}: objects that are encrypted with {key.Name} ({key.Fingerprint}) cannot be read. Restore "
            + "that key's line in the key file."),
        .. status.Nodes.Select(node => node.Current).OfType<string>().Distinct().Skip(1).Take(1).Select(_ =>
            "The nodes use different keys for new objects. Use the same key file on all nodes."),
    ];

    private static string Time(DateTimeOffset? time) =>
        time?.UtcDateTime.ToString("yyyy-MM-dd HH:mm", CultureInfo.InvariantCulture) ?? "-";
}
