using System.CommandLine;
using Cairn.Backup;
using Cairn.Backup.Files;
using Cairn.Backup.Format;
using Cairn.Cli.Output;
using Cairn.Cli.Remote;
using Cairn.Client.S3;

namespace Cairn.Cli.Commands.Backup;

/// <summary>The arguments that say where a backup is and what its key is, and the backup that they open.</summary>
internal sealed class BackupLocation(string name)
{
    public const string Notes = $"""
        The backup's encryption key comes from --key-file or {KeyVariable}. Generate it once with 'openssl rand -base64 32' and
        keep a copy elsewhere: nothing can be restored without it. The credentials for a URL come from
        {TargetOptions.KeyVariable}, {TargetOptions.SecretVariable} and, if they are temporary, {TargetOptions.TokenVariable}.
        """;

    private const string KeyVariable = "BACKUP_KEY";

    private readonly Argument<string> _place =
        new("BACKUP") { Description = "A directory, or the URL of a bucket with an optional prefix." };
    private readonly Option<string?> _keyFile =
        new("--key-file") { Description = "The file with the backup's encryption key.", HelpName = "path" };
    private readonly TargetOptions _far = new("The region, if BACKUP is a URL (default: us-east-1).");

    public void AddTo(Command command)
    {
        command.Add(_place);
        command.Add(_keyFile);
        _far.AddTo(command);
    }

    /// <summary>Opens the backup for an action, and turns what goes wrong into a line and an exit code.</summary>
    public async Task<int> UseAsync(ParseResult parsed, Func<OpenBackup, Task<int>> action)
    {
        string? text = parsed.GetValue(_keyFile) is { } file
            ? await File.ReadAllTextAsync(file)
            : Environment.GetEnvironmentVariable(KeyVariable);
        if (BackupKey.TryParse(text) is not { } key)
        {
            string problem = text is null ? "the backup's key is missing" : "expected 32 bytes in base64";
            return Refuse($"--key-file or {KeyVariable}: {problem}. An existing backup needs the key that it was written with. "
                + "For a new one, generate a key with 'openssl rand -base64 32'.");
        }

        string place = parsed.GetRequiredValue(_place);
        if (place.Length > 0 && !place.Contains("://", StringComparison.Ordinal))
        {
            string folder = Path.TrimEndingDirectorySeparator(Path.GetFullPath(place));
            return await RunAsync(new OpenBackup(name, folder, new FolderFiles(folder), key), action);
        }

        if (S3Files.TryParseUrl(place) is not { } url)
        {
            return Refuse("BACKUP: expected a directory, or a URL such as https://backup:9000/bucket/folder, without a password");
        }

        if (_far.Read(parsed, url, "us-east-1") is not { } far)
        {
            return Refuse($"set {TargetOptions.KeyVariable} and {TargetOptions.SecretVariable} to credentials for {url.Authority}");
        }

        using S3Client client = new(far);
        var side = S3Location.Parse(client, Uri.UnescapeDataString(url.AbsolutePath));
        S3Files files = new(client, url, warning => Console.Error.WriteLine($"cairn {name}: {warning}"));
        return await RunAsync(new OpenBackup(name, $"{url.Authority}/{side}", files, key) { Side = side }, action);
    }

    public int Refuse(string message)
    {
        Console.Error.WriteLine($"cairn {name}: {SafeText.Of(message)}");
        return ExitCodes.Usage;
    }

    private static async Task<int> RunAsync(OpenBackup backup, Func<OpenBackup, Task<int>> action)
    {
        try
        {
            return await action(backup);
        }
        catch (Exception failure) when (failure is BackupException or S3Exception)
        {
            return backup.Fail("", failure);
        }
    }
}
