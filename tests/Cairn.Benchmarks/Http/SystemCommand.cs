using System.Diagnostics;

namespace Cairn.Benchmarks.Http;

/// <summary>Runs the commands that set up and remove drives.</summary>
/// <remarks>
/// Each has its own session: Ctrl+C goes to all programs of the terminal, and half a mount could not be undone.
/// </remarks>
internal static class SystemCommand
{
    /// <returns>The command's output.</returns>
    /// <exception cref="InvalidOperationException">The command failed.</exception>
    public static string Run(string program, params string[] arguments)
    {
        ProcessStartInfo start = new("setsid", ["--wait", program, .. arguments])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        using Process process = Process.Start(start)!;

        // The output is a line at most, so it fits in the pipe meanwhile.
        string errors = process.StandardError.ReadToEnd().Trim();
        process.WaitForExit();
        if (process.ExitCode != 0)
        {
            throw new InvalidOperationException($"{program} failed: {errors}");
        }

        return process.StandardOutput.ReadToEnd().Trim();
    }
}
