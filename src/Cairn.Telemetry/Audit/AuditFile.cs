using System.Globalization;
using Cairn.Primitives.Clocks;

namespace Cairn.Telemetry.Audit;

/// <summary>The audit log as a file, with those that it followed beside it.</summary>
/// <remarks>
/// Purpose: the file is opened for each batch of records, so that logrotate can rename or truncate it at any time without
/// telling the node. Invariant: a record begins on a line of its own, whatever an end without warning left behind.
/// Concurrency: one caller at a time, and one process.
/// </remarks>
public sealed class AuditFile(string path, AuditRotation? rotation, TimeProvider time) : IAuditDestination
{
    /// <summary>The end of a finished file's name; sorted by name they are sorted by time.</summary>
    private const string Stamp = "yyyyMMdd'T'HHmmss.fff'Z'";

    // The owner's programs and a log shipper in its group may read who did what; nobody else.
    private const UnixFileMode Mode = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead;

    public string Name => path;

    /// <summary>The file for the records that <see cref="AnonymousOverflow"/> diverts. It exists only after the first of them.</summary>
    public AuditFile Overflow => new($"{path}.anonymous", rotation, time);

    public void Append(ReadOnlySpan<byte> lines)
    {
        if (rotation is not null)
        {
            Rotate(rotation, lines.Length);
        }

        using FileStream file = Open();
        long end = file.Length;
        file.Position = end;
        try
        {
            if (!EndsLine(file, end))
            {
                file.WriteByte((byte)'\n');
            }

            file.Write(lines);
        }
        catch (IOException)
        {
            // The caller repeats all of it. What stays if this fails too is a part of a line, and is noticed.
            file.SetLength(end);
            throw;
        }
    }

    /// <summary>Makes sure that records can be written.</summary>
    /// <exception cref="IOException">They cannot.</exception>
    /// <exception cref="UnauthorizedAccessException">They cannot.</exception>
    public void Check()
    {
        using FileStream file = Open();
        if (!file.CanSeek)
        {
            throw new IOException($"{path} is not a regular file.");
        }
    }

    /// <summary>The file and those that it followed, the newest first. Any thread may call it.</summary>
    public IEnumerable<string> ListPaths()
    {
        // The folder is listed after the current file was read, so that a rotation in between hides nothing.
        yield return path;
        foreach (string finished in ListFinished())
        {
            yield return finished;
        }
    }

    private FileStream Open() => new(path, new FileStreamOptions
    {
        Mode = FileMode.OpenOrCreate,
        Access = FileAccess.ReadWrite,
        Share = FileShare.ReadWrite | FileShare.Delete,
        BufferSize = 0,
        UnixCreateMode = Mode,
    });

    private static bool EndsLine(FileStream file, long end)
    {
        Span<byte> last = stackalloc byte[1];
        return end == 0 || (RandomAccess.Read(file.SafeFileHandle, last, end - 1) == 1 && last[0] == '\n');
    }

    private void Rotate(AuditRotation limits, int added)
    {
        var file = new FileInfo(path);

        // The file's date comes from the machine's clock, even if that clock is wrong.
        DateTime now = time.GetMachineClock().GetUtcNow().UtcDateTime;
        if (!file.Exists
            || file.Length == 0
            || (file.Length + added <= limits.SizeBytes
                && file.LastWriteTimeUtc.Ticks / limits.Period.Ticks >= now.Ticks / limits.Period.Ticks))
        {
            return;
        }

        file.MoveTo($"{path}.{now.ToString(Stamp, CultureInfo.InvariantCulture)}", overwrite: false);
        foreach (string old in ListFinished().Skip(limits.Files))
        {
            File.Delete(old);
        }
    }

    private string[] ListFinished() =>
    [
        .. Directory.EnumerateFiles(Path.GetDirectoryName(path)!)
            .Where(other => other.StartsWith(path + ".", StringComparison.Ordinal) && DateTime.TryParseExact(
                other.AsSpan(path.Length + 1), Stamp, CultureInfo.InvariantCulture, default, out _))
            .OrderDescending(StringComparer.Ordinal),
    ];
}
