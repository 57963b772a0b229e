using System.Globalization;
using System.Text.Json.Serialization.Metadata;
using System.Text.RegularExpressions;
using Cairn.Backup.Files;

namespace Cairn.Backup.Format;

/// <summary>The files of one bucket in a backup: its runs and its packs.</summary>
/// <remarks>
/// Invariant: a run is written after everything that it names, and the newest run is never deleted.
/// Concurrency: writers take no lock. Of two that build on the same run, one fails in <see cref="CommitAsync"/>.
/// Failure: no byte is returned unless its seal holds.
/// </remarks>
public sealed partial class BucketArchive(IBackupFiles files, BackupKey key, string bucket)
{
    /// <summary>The name of the archive that holds a whole store. No bucket can have this name.</summary>
    public const string WholeStore = "_store";

    private const string Runs = "runs/";
    private const int NumberDigits = 10;
    private const int HeaderBytes = 16;

    /// <summary>Far above any run: a foreign file of that name is not read whole.</summary>
    private const int MostRunBytes = 64 << 20;

    /// <summary>How many blocks a verification reads at once. A node lowers this to fit its memory budget.</summary>
    public int MaxWorkers { get; set; } = BackupWorkers.MaxCount;

    public IBackupFiles Files => files;

    public BackupKey Key => key;

    public string Bucket { get; } = IsArchiveName(bucket)
        ? bucket
        : throw new BackupException($"'{bucket}' is not a valid bucket name. Use only letters, digits, dots, hyphens and underscores.");

    public string RunFolder => $"{Runs}{Bucket}/";

    public string PackFolder => $"packs/{Bucket}/";

    private static ReadOnlySpan<byte> Magic => "CAIRNBK\u0001"u8;

    public static async Task<string[]> ListBucketsAsync(IBackupFiles files, CancellationToken cancellationToken) => await files
        .ListAsync(Runs, cancellationToken)
        .Select(file => file.Name.Split('/') is [_, var name, { Length: NumberDigits }] && IsArchiveName(name) ? name : "")
        .Where(name => name.Length > 0).Distinct().Order(StringComparer.Ordinal).ToArrayAsync(cancellationToken);

    public static bool IsBucketName(string name) => BucketName().IsMatch(name);

    public static string FormatNumber(long run) => run.ToString($"D{NumberDigits}", CultureInfo.InvariantCulture);

    /// <summary>The run for which a file was written; null for a file of somebody else.</summary>
    public static long? FindNumber(string file) => Path.GetFileName(file) is { Length: >= NumberDigits } name
        && long.TryParse(name.AsSpan(0, NumberDigits), NumberStyles.None, CultureInfo.InvariantCulture, out long number)
            ? number
            : null;

    /// <summary>The numbers of all runs, rising.</summary>
    public async Task<long[]> ListRunsAsync(CancellationToken cancellationToken) => await files.ListAsync(RunFolder, cancellationToken)
        .Select(file => file.Name.Length == RunFolder.Length + NumberDigits ? FindNumber(file.Name) ?? 0 : 0)
        .Where(number => number > 0).Order().ToArrayAsync(cancellationToken);

    public async Task<BackupRun?> FindNewestRunAsync(CancellationToken cancellationToken) =>
        await ListRunsAsync(cancellationToken) is [.., var newest] ? await ReadRunAsync(newest, cancellationToken) : null;

    public async Task<BackupRun> ReadRunAsync(long number, CancellationToken cancellationToken)
    {
        string name = RunFolder + FormatNumber(number);
        byte[] file = await files.ReadAsync(name, 0, MostRunBytes, cancellationToken)
            ?? throw new BackupException($"The backup has no file {name}. Use 'cairn backup list' to see the available runs.");
        if (file.Length >= HeaderBytes && file.AsSpan().StartsWith(Magic[..^1]))
        {
            if (!file.AsSpan().StartsWith(Magic))
            {
                throw new BackupException($"{name} has format version {file[Magic.Length - 1]}, which is not supported. "
                    + "Use the version of Cairn that wrote it.");
            }

            CheckKey(name, file);
            if (key.TryOpen(name, HeaderBytes, file.AsSpan(HeaderBytes)) is { } content)
            {
                return BackupJson.Decode(content, BackupJson.Default.BackupRun, name);
            }
        }

        throw new BackupException($"{name} is damaged, truncated or has been replaced. Try an earlier run with --run.");
    }

    /// <summary>Fails if the newest run was written with another key. Damage is not looked for.</summary>
    public async Task CheckKeyAsync(CancellationToken cancellationToken)
    {
        string name = RunFolder + FormatNumber((await ListRunsAsync(cancellationToken)).LastOrDefault());
        CheckKey(name, await files.ReadAsync(name, 0, HeaderBytes, cancellationToken));
    }

    /// <summary>Makes a run the newest one, and reads it back.</summary>
    public async Task CommitAsync(BackupRun run, CancellationToken cancellationToken)
    {
        string name = RunFolder + FormatNumber(run.Number);
        byte[] content = BackupJson.Encode(run, BackupJson.Default.BackupRun);
        byte[] file = [.. Magic, .. key.Id, .. new byte[content.Length + BackupKey.OverheadBytes]];
        key.Seal(name, HeaderBytes, content, file.AsSpan(HeaderBytes));

        // Pruning frees the names of old runs, so a writer that stood still may find its name free. The listing shows that.
        if (!await files.TryCreateAsync(name, file, cancellationToken)
            || (await ListRunsAsync(cancellationToken)).LastOrDefault() > run.Number)
        {
            throw new BackupException("Another command wrote to this backup concurrently. "
                + "The backup is intact. Run only one command on it at a time.");
        }

        if (await files.ReadAsync(name, 0, MostRunBytes, cancellationToken) is not { } stored || !stored.AsSpan().SequenceEqual(file))
        {
            throw new BackupException($"The backup storage accepted {name} but does not return it. "
                + "Check the storage and delete that file.");
        }
    }

    public async Task<byte[]> ReadBlockAsync(BlockAddress block, CancellationToken cancellationToken)
    {
        string name = PackFolder + block.Pack;
        byte[] bytes = await files.ReadAsync(name, block.Offset, block.Length, cancellationToken)
            ?? throw (await files.ListAsync(RunFolder, cancellationToken).AnyAsync(cancellationToken)
                ? Lost("is missing from the backup.")
                : new BackupException($"{name} is missing, and so is the rest of the backup. "
                    + "Reconnect the disk that holds the backup and try again."));
        return key.TryOpen(name, block.Offset, bytes)
            ?? throw Lost($"is damaged, truncated or has been replaced (at byte {block.Offset}).");

        BackupException Lost(string problem) => new($"{name} {problem}") { IsContentLost = true };
    }

    public async Task<T> ReadRecordAsync<T>(BlockAddress block, JsonTypeInfo<T> type, CancellationToken cancellationToken) =>
        BackupJson.Decode(await ReadBlockAsync(block, cancellationToken), type, PackFolder + block.Pack);

    private void CheckKey(string name, ReadOnlySpan<byte> file)
    {
        if (file.Length >= HeaderBytes && file.StartsWith(Magic) && !file[Magic.Length..].StartsWith(key.Id))
        {
            throw new BackupException($"The key is wrong: {name} was written with a different key. Provide this backup's encryption key.");
        }
    }

    private static bool IsArchiveName(string name) => name == WholeStore || IsBucketName(name);

    [GeneratedRegex(@"\A[A-Za-z0-9][A-Za-z0-9._-]{0,254}\z")]
    private static partial Regex BucketName();
}
