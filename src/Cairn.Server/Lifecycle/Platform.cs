using System.Runtime.InteropServices;

namespace Cairn.Server.Lifecycle;

/// <summary>Where the program runs: the tool package can be installed anywhere, and then has to say why it does not.</summary>
internal static class Platform
{
    /// <returns>What is wrong, and the way out; null where the program runs.</returns>
    public static string? FindProblem(bool isLinux, Architecture processor) =>
        !isLinux ? "Cairn needs Linux; on another system run it in a Linux container or a virtual machine"
        : processor is not (Architecture.X64 or Architecture.Arm64) ? $"Cairn needs an x64 or arm64 processor, but this is {processor}"
        : null;
}
