using Cairn.Backup;
using Cairn.Cli.Output;

namespace Cairn.Cli.Backup;

/// <summary>Formats the progress of a backup command.</summary>
internal static class ProgressText
{
    public static string Describe(this BackupProgress progress) =>
        $"{Counts.Of(progress.VersionCount, "version")}, {ByteSize.Format(progress.Bytes)}";
}
