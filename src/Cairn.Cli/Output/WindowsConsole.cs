using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace Cairn.Cli.Output;

/// <summary>The standard streams on Windows.</summary>
[SupportedOSPlatform("windows")]
internal static class WindowsConsole
{
    private const string Library = "kernel32.dll";
    private const int StandardOutput = -11;

    /// <summary>The handle of standard output. Disposing it does not close the stream.</summary>
    public static SafeFileHandle OpenOutput() => new(GetStdHandle(StandardOutput), ownsHandle: false);

    /// <summary>
    /// Makes the streams use UTF-8. A legacy code page would replace most letters with question marks.
    /// </summary>
    public static void UseUtf8()
    {
        UTF8Encoding utf8 = new(encoderShouldEmitUTF8Identifier: false);

        // The code page belongs to the console, which the shell keeps using. It is 0 if there is no console.
        int previous = GetConsoleOutputCP();
        if (previous != 0 && previous != utf8.CodePage && SetConsoleOutputCP(utf8.CodePage))
        {
            AppDomain.CurrentDomain.ProcessExit += (_, _) => SetConsoleOutputCP(previous);
        }

        Console.SetOut(new StreamWriter(Console.OpenStandardOutput(), utf8) { AutoFlush = true });
        Console.SetError(new StreamWriter(Console.OpenStandardError(), utf8) { AutoFlush = true });
        if (Console.IsInputRedirected)
        {
            Console.SetIn(new StreamReader(Console.OpenStandardInput(), utf8));
        }
        else
        {
            // With this encoding, .NET reads characters from the keyboard and leaves the code page unchanged.
            Console.InputEncoding = Encoding.Unicode;
        }
    }

    [DllImport(Library)]
    private static extern nint GetStdHandle(int stream);

    [DllImport(Library)]
    private static extern int GetConsoleOutputCP();

    [DllImport(Library)]
    private static extern bool SetConsoleOutputCP(int codePage);
}
