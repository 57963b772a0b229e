using System.Globalization;
using System.Text;
using Cairn.Drives;
using Cairn.Drives.Local;
using Cairn.Drives.Scrub;

namespace Cairn.Objects.Scrub;

/// <summary>How far the check of a drive is, kept on that drive.</summary>
/// <param name="Checkpoint">Where to go on.</param>
/// <param name="Completed">When the drive was last read through.</param>
internal sealed record ScrubNote(ScrubCheckpoint Checkpoint, DateTimeOffset Completed)
{
    private const string Document = "scrub";
    private const string Slow = "slow";

    /// <summary>The work up to the checkpoint. It is zero in a note of an older release.</summary>
    public long Weight { get; init; }

    /// <summary>The device was slow during most of the last complete scrub.</summary>
    public bool IsSlow { get; init; }

    /// <summary>The <see cref="LocalDrive.Upgraded"/> for which a scrub has been started, as text.</summary>
    public string? Upgrade { get; init; }

    /// <returns>Null when there is none that can be read: the check begins anew.</returns>
    public static async ValueTask<ScrubNote?> ReadAsync(LocalDrive drive, CancellationToken cancellationToken)
    {
        DriveResult<byte[]?> document = await drive.ReadDocumentAsync(Document, cancellationToken);
        string[] lines = document.IsOk && document.Value is { } bytes ? Encoding.UTF8.GetString(bytes).Split('\n') : [];
        return lines.Length >= 2
            && long.TryParse(lines[1], NumberStyles.None, CultureInfo.InvariantCulture, out long seconds)
            && seconds <= DateTimeOffset.MaxValue.ToUnixTimeSeconds()
            ? new ScrubNote(ScrubCheckpoint.Parse(lines[0]), DateTimeOffset.FromUnixTimeSeconds(seconds))
            {
                Weight = long.TryParse(lines.ElementAtOrDefault(2), CultureInfo.InvariantCulture, out long weight)
                    ? Math.Max(0, weight)
                    : 0,
                IsSlow = lines.ElementAtOrDefault(3) == Slow,
                Upgrade = lines.ElementAtOrDefault(4),
            }
            : null;
    }

    public async ValueTask WriteAsync(LocalDrive drive, CancellationToken cancellationToken)
    {
        string text = string.Create(
            CultureInfo.InvariantCulture,
            $"{Checkpoint}\n{Completed.ToUnixTimeSeconds()}\n{Weight}\n{(IsSlow ? Slow : "")}\n{Upgrade}\n");
        // A drive that refuses its note is checked from an older one.
        _ = await drive.WriteDocumentAsync(Document, Encoding.UTF8.GetBytes(text), cancellationToken);
    }
}
