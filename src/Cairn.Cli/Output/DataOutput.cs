using Microsoft.Win32.SafeHandles;

namespace Cairn.Cli.Output;

/// <summary>Standard output for what must not get lost.</summary>
/// <remarks>
/// The console's own stream takes a pipe that nobody reads any more for a success. A caller who tells the store that something was
/// printed has to know better.
/// </remarks>
internal static class DataOutput
{
    private const int StandardOutput = 1;

    /// <returns>Whose writes throw an IOException when the reader is gone.</returns>
    public static Stream Open()
    {
        SafeFileHandle handle =
            OperatingSystem.IsWindows() ? WindowsConsole.OpenOutput() : new(StandardOutput, ownsHandle: false);
        if (handle.IsInvalid)
        {
            throw new IOException("standard output is closed; redirect it to a file or a pipe");
        }

        // A file is written at the place that other programs of the same script have reached, and leave behind them: a stream of
        // our own would keep count by itself.
        Stream direct = Open(handle);
        return direct.CanSeek ? Console.OpenStandardOutput() : direct;
    }

    internal static Stream Open(SafeFileHandle handle) => new FileStream(handle, FileAccess.Write, bufferSize: 0);
}
