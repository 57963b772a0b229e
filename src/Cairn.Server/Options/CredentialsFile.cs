using System.Text;
using Cairn.Cli.Credentials;
using Cairn.Drives.Mounting;
using Cairn.Drives.Os;

namespace Cairn.Server.Options;

/// <summary>The file that keeps a generated root credential.</summary>
/// <remarks>
/// Purpose: no default credentials, and no start without any. The lines are those of an environment file, so a shell
/// or a service unit can read them as they are.
/// Invariants: only its owner may read it; it is written whole or not at all, and its credential is never overwritten. Until
/// the credential was shown, which a start that failed has not done, a line says so.
/// Failure: a file that others may read, or that is not understood, stops the start: going on would either use a
/// secret that has leaked or lock out the clients that hold the old one. On a file system without modes, the node
/// only warns, because nobody can make the file private there.
/// </remarks>
internal static class CredentialsFile
{
    private const string NotShown = "# The secret was not shown yet.";

    /// <summary>Reads the credential, or generates and keeps one.</summary>
    /// <returns>The credential, and whether it has to be shown to the user.</returns>
    /// <exception cref="InvalidDataException">The file cannot be trusted; the message says what to do.</exception>
    public static (RootCredential Credential, bool IsNew) ReadOrGenerate(string path)
    {
        if (PathStatus.Find(path) is not null)
        {
            return (Read(path), File.ReadLines(path).Contains(NotShown));
        }

        var credential = RootCredential.Generate();
        Write(path, credential, NotShown + "\n");
        return (credential, true);
    }

    /// <summary>Returns a warning if other users can access a file that was accepted, and otherwise null.</summary>
    public static string? FindWarning(string path) => PrivateFile.IsPrivate(path)
        ? null
        : $"Other users may be able to read the root credential in {path} and any keys next to it, because that file "
            + "system has no file modes. To protect them, move the files whose names begin with .cairn- to another file "
            + "system, and name the new place with --credentials-file.";

    /// <summary>Whether the file exists, and the user has seen its credential.</summary>
    public static bool WasShown(string path) => PathStatus.IsFile(path) && !File.ReadLines(path).Contains(NotShown);

    /// <summary>The user has seen a new credential.</summary>
    public static void NoteShown(string path) => Write(path, Read(path), "");

    /// <summary>Reads the credential.</summary>
    /// <exception cref="InvalidDataException">The file cannot be trusted; the message says what to do.</exception>
    public static RootCredential Read(string path)
    {
        if (!PrivateFile.IsAsPrivateAsPossible(path))
        {
            throw new InvalidDataException(
                $"{path} holds the root credential, but other users can access it; change the credential, then "
                + AccessAdvice.DescribeCommand("chmod 600", path));
        }

        return Parse(File.ReadLines(path)) ?? throw new InvalidDataException(
            $"{path} does not hold a root credential; restore it, or set CAIRN_ROOT_USER and CAIRN_ROOT_PASSWORD");
    }

    /// <summary>Returns the credential in the lines of a file, or null if there is none.</summary>
    public static RootCredential? Parse(IEnumerable<string> text)
    {
        // As for a shell, the last line with a name counts.
        Dictionary<string, string> lines = text
            .Select(line => line.Split('=', 2))
            .Where(parts => parts.Length == 2)
            .GroupBy(parts => parts[0])
            .ToDictionary(parts => parts.Key, parts => parts.Last()[1]);
        if (lines.TryGetValue(ServerSettings.RootUser.EnvironmentName, out string? user)
            && lines.TryGetValue(ServerSettings.RootPassword.EnvironmentName, out string? password)
            && RootCredential.IsValidUser(user)
            && RootCredential.IsValidPassword(password))
        {
            return new RootCredential(user, password);
        }

        return null;
    }

    public static string Format(RootCredential credential) =>
        $"{ServerSettings.RootUser.EnvironmentName}={credential.User}\n"
        + $"{ServerSettings.RootPassword.EnvironmentName}={credential.Password}\n";

    /// <summary>Writes the file durably. The note is empty or consists of comment lines.</summary>
    /// <exception cref="IOException">The file cannot be written; the message says what to do.</exception>
    public static void Write(string path, RootCredential credential, string note)
    {
        try
        {
            StateFile.Put(path, Encoding.UTF8.GetBytes(note + Format(credential)), StateFile.OwnerOnly);

            // A backup may hold a password that a user has chosen, and its hash would allow guessing.
            if (credential.LooksGenerated)
            {
                SecretFile.TryPutChecksum(path, isKnownRight: true);
            }
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // Outside a container, the folder may be one like /mnt, which the node's user must not take over.
            string? advice = ContainerMounts.Own is null ? null : AccessAdvice.For(Path.GetDirectoryName(path)!);
            throw new IOException(
                $"The root credential cannot be saved in {path}: {advice ?? failure.Message.TrimEnd('.')}. You can set "
                + "CAIRN_ROOT_USER and CAIRN_ROOT_PASSWORD instead, or choose another place with --credentials-file.");
        }
    }
}
