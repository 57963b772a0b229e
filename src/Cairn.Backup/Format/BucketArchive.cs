using System.Globalization;
using System.Text.Json.Serialization.Metadata;
using System.Text.RegularExpressions;
using Cairn.Backup.Files;

namespace Cairn.Backup.Format;

/// <summary>The files of one bucket in a backup: its runs and its packs.</summary>
/// <remarks>
/// Invariants: a run is written after everything that it names, and the newest run is never deleted. A copy has the same bytes as its
/// original, so its blocks are sealed for the name of the original.
/// Concurrency: writers take no lock. Of two that build on the same run, at most one succeeds in <see cref="CommitAsync"/>.
/// Failure: no byte is returned unless its seal holds.
/// </remarks>
public sealed partial class BucketArchive(IBackupFiles files, BackupKey key, string bucket)
{
    /// <summary>The name of the archive that holds a whole store. No bucket can have this name.</summary>
    public const string WholeStore = "_store";

    /// <summary>The name of a pack's copy is the name of the pack and this suffix.</summary>
    internal const string CopySuffix = ".copy";

    private const string Runs = "runs/";
    private const int NumberDigits = 10;

    /// <summary>How many blocks a verification reads at once. A node lowers this to fit its memory budget.</summary>
    public int MaxWorkers { get; set; } = BackupWorkers.MaxCount;

    public IBackupFiles Files => files;

    public BackupKey Key => key;

    public string Bucket { get; } = IsArchiveName(bucket)
        ? bucket
        : throw new BackupException($"'{bucket}' is not a valid bucket name. Use only letters, digits, dots, hyphens and underscores.");

    public string RunFolder => $"{Runs}{Bucket}/";

    public string PackFolder => $"packs/{Bucket}/";

    public static async Task<string[]> ListBucketsAsync(IBackupFiles files, CancellationToken cancellationToken) => await files
        .ListAsync(Runs, cancellationToken)
        .Select(file => file.Name.Split('/') is [_, var name, var run] && IsArchiveName(name) && RunName().IsMatch(run) ? name : "")
        .Where(name => name.Length > 0).Distinct().Order(StringComparer.Ordinal).ToArrayAsync(cancellationToken);

    public static bool IsBucketName(string name) => BucketName().IsMatch(name);

    public static string FormatNumber(long run) => run.ToString($"D{NumberDigits}", CultureInfo.InvariantCulture);

    /// <summary>The run for which a file was written; null for a file of somebody else.</summary>
    public static long? FindNumber(string file) => Path.GetFileName(file) is { Length: >= NumberDigits } name
        && long.TryParse(name.AsSpan(0, NumberDigits), NumberStyles.None, CultureInfo.InvariantCulture, out long number)
            ? number
            : null;

    /// <summary>Reads a block from its pack. If that fails, reads it from the copy of the pack, if there is one.</summary>
    public async Task<byte[]> ReadBlockAsync(BlockAddress block, CancellationToken cancellationToken)
    {
        try
        {
            return await ReadBlockAsync(block, isCopy: false, cancellationToken);
        }
        catch (Exception failure) when (IsReadFailure(failure))
        {
            string name = PackFolder + block.Pack;
            byte[]? copy = await files.ReadAsync(name + CopySuffix, block.Offset, block.Length, cancellationToken);
            if (key.TryOpen(name, block.Offset, copy) is { } content)
            {
                return content;
            }

            throw;
        }
    }

    /// <summary>Reads an index or a page of the catalog.</summary>
    public async Task<T> ReadRecordAsync<T>(BlockAddress block, JsonTypeInfo<T> type, CancellationToken cancellationToken)
    {
        try
        {
            return BackupJson.Decode(await ReadBlockAsync(block, cancellationToken), type, PackFolder + block.Pack);
        }
        catch (BackupException lost) when (lost.IsContentLost)
        {
            throw new BackupException($"{lost.Message} It holds part of the catalog and has no intact copy, so the backup cannot be "
                + "restored completely or continued. Replace the file with an intact one, or start a new backup in another location.");
        }
    }

    /// <summary>The pack that a file in the pack folder holds, whether the file is the original or the copy.</summary>
    internal string PackOf(string file) =>
        file.EndsWith(CopySuffix, StringComparison.Ordinal) ? file[PackFolder.Length..^CopySuffix.Length] : file[PackFolder.Length..];

    /// <summary>Reads a block from only one of the two files that may hold it.</summary>
    internal async Task<byte[]> ReadBlockAsync(BlockAddress block, bool isCopy, CancellationToken cancellationToken)
    {
        string original = PackFolder + block.Pack;
        string name = isCopy ? original + CopySuffix : original;
        byte[]? bytes = await files.ReadAsync(name, block.Offset, block.Length, cancellationToken);
        if (bytes is not null)
        {
            return key.TryOpen(original, block.Offset, bytes)
                ?? throw Lost($"is damaged, truncated or has been replaced (at byte {block.Offset}).");
        }

        if (await files.ListAsync(RunFolder, cancellationToken).AnyAsync(cancellationToken))
        {
            throw Lost("is missing from the backup.");
        }

        throw new BackupException($"{name} is missing, and so is the rest of the backup. "
            + "Reconnect the disk that holds the backup and try again.");

        BackupException Lost(string problem) => new($"{name} {problem}") { IsContentLost = true };
    }

    /// <summary>Fails unless the target returns exactly the bytes that were just written.</summary>
    internal async Task ReadBackAsync(string name, ReadOnlyMemory<byte> content, CancellationToken cancellationToken)
    {
        byte[]? stored = await files.ReadAsync(name, 0, content.Length + 1, cancellationToken);
        if (stored is null || !content.Span.SequenceEqual(stored))
        {
            throw new BackupException($"The backup storage accepted {name} but does not return it. Check the storage.");
        }
    }

    /// <summary>Whether a failure may concern only one file, so that its copy is worth trying.</summary>
    internal static bool IsReadFailure(Exception failure) => failure is BackupException or IOException or UnauthorizedAccessException;

    private static bool IsArchiveName(string name) => name == WholeStore || IsBucketName(name);

    [GeneratedRegex(@"\A[A-Za-z0-9][A-Za-z0-9._-]{0,254}\z")]
    private static partial Regex BucketName();

    [GeneratedRegex(@"\A(?!0{10})[0-9]{10}(\.copy-[0-9a-f]{16})?\z")]
    private static partial Regex RunName();
}
