using System.Runtime.Versioning;
using Cairn.Cli.Transfers.Local.Linux;

namespace Cairn.Cli.Mc;

/// <summary>Finds the place of the file with the aliases.</summary>
/// <remarks>
/// Purpose: a container may run as any user, whose home is then missing or belongs to root. Unless the user has chosen
/// a folder, such a user's file is in a private folder among the temporary files.
/// </remarks>
internal sealed class ConfigFolder(string? chosen, Func<string, string?> environment)
{
    private const string FileName = "config.json";
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    public string Preferred => chosen ?? Path.Join(Home, ".mc");

    private string Home => environment("HOME") is { Length: > 0 } home ? home : "/";

    private string PreferredFile => Path.Join(Preferred, FileName);

    /// <returns>The file to read, or null if there is none.</returns>
    public string? FindFile()
    {
        if (!OperatingSystem.IsLinux() || FindSubstitute() is not { } folder)
        {
            return File.Exists(PreferredFile) ? PreferredFile : null;
        }

        string file = Path.Join(folder, FileName);
        return FileCalls.IsOwnFolder(folder) && File.Exists(file) ? file
            : FileCalls.CanRead(PreferredFile) ? PreferredFile
            : null;
    }

    /// <summary>Creates the folder, and returns the file to write.</summary>
    public string PrepareFile()
    {
        if (!OperatingSystem.IsLinux())
        {
            throw new UsageException($"Aliases are stored only on Linux. Set {AliasStore.VariablePrefix}NAME instead.");
        }

        string? substitute = FindSubstitute();
        Directory.CreateDirectory(substitute ?? Preferred, OwnerOnly);
        if (substitute is not null && !FileCalls.IsOwnFolder(substitute))
        {
            throw new IOException($"{substitute} is not a folder of this user. Name another in MC_CONFIG_DIR.");
        }

        return Path.Join(substitute ?? Preferred, FileName);
    }

    /// <returns>Null if the preferred folder is to be used.</returns>
    [SupportedOSPlatform("linux")]
    private string? FindSubstitute()
    {
        string[] needed = File.Exists(PreferredFile) ? [Preferred, PreferredFile]
            : Path.Exists(Preferred) ? [Preferred]
            : [Home];
        return chosen is not null || needed.All(FileCalls.CanWrite)
            ? null
            : Path.Join(environment("TMPDIR") is { Length: > 0 } set ? set : "/tmp", $".mc-{FileCalls.UserId}");
    }
}
