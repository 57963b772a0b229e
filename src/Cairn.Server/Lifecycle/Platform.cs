using System.Runtime.InteropServices;

namespace Cairn.Server.Lifecycle;

/// <summary>The processors that Cairn supports. The tool package can be installed on others too.</summary>
internal static class Platform
{
    /// <returns>Null if the processor is supported.</returns>
    public static string? FindProblem(Architecture processor) => processor is Architecture.X64 or Architecture.Arm64
        ? null
        : $"Cairn needs an x64 or arm64 processor, but this is {processor}";
}
