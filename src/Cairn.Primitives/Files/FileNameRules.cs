using System.Text;

namespace Cairn.Primitives.Files;

/// <summary>The names that an operating system stores unchanged as one entry of a folder.</summary>
/// <remarks>
/// Invariants: a path that consists of allowed names stays below the folder that it starts from, unless it meets a
/// link. The rules depend only on the name, so the rules of every system can be applied on any other.
/// </remarks>
public sealed class FileNameRules
{
    /// <summary>Linux counts UTF-8 bytes, and the other systems count UTF-16 code units.</summary>
    private const int MaxLength = 255;

    private readonly bool _countsBytes;

    private FileNameRules(bool countsBytes, bool isWindows)
    {
        _countsBytes = countsBytes;
        IsWindows = isWindows;
    }

    public static FileNameRules Linux { get; } = new(countsBytes: true, isWindows: false);

    public static FileNameRules MacOS { get; } = new(countsBytes: false, isWindows: false);

    public static FileNameRules Windows { get; } = new(countsBytes: false, isWindows: true);

    public static FileNameRules Current { get; } =
        OperatingSystem.IsWindows() ? Windows : OperatingSystem.IsMacOS() ? MacOS : Linux;

    public bool IsWindows { get; }

    /// <summary>Whether one segment of a path, which has no slash, can be the name of a file or a folder.</summary>
    public bool Allows(string segment) => segment is not ("" or "." or "..")
        && !segment.Contains('\0', StringComparison.Ordinal)
        && (_countsBytes ? Encoding.UTF8.GetByteCount(segment) : segment.Length) <= MaxLength
        && FindWindowsProblem(segment) is null;

    /// <summary>Returns why Windows would refuse or change a segment of a relative path with slashes.</summary>
    /// <returns>Null if there is no such segment, or if these are the rules of another system.</returns>
    public string? FindWindowsProblem(string path) =>
        IsWindows ? path.Split('/').Select(FindSegmentProblem).FirstOrDefault(problem => problem is not null) : null;

    private static string? FindSegmentProblem(string segment)
    {
        foreach (char letter in segment)
        {
            if (letter < ' ')
            {
                return "Windows does not allow control characters in a name";
            }

            // A backslash separates folders, and a colon selects a drive or an alternate data stream.
            if (letter is '<' or '>' or ':' or '"' or '|' or '?' or '*' or '\\')
            {
                return $"Windows does not allow {(letter == '\\' ? "a backslash" : $"'{letter}'")} in a name";
            }
        }

        if (segment is [.., '.' or ' '])
        {
            return "Windows removes a dot or a space at the end of a name";
        }

        // Windows ignores the extension of a device name, and spaces before the extension.
        string stem = segment.Split('.')[0].TrimEnd(' ').ToUpperInvariant();
        bool isPort = stem is ['C', 'O', 'M', _] or ['L', 'P', 'T', _]
            && stem[3] is (>= '0' and <= '9') or '\u00b9' or '\u00b2' or '\u00b3';
        return isPort || stem is "CON" or "PRN" or "AUX" or "NUL" or "CONIN$" or "CONOUT$"
            ? $"Windows reserves the name {stem} for a device"
            : null;
    }
}
