using System.Runtime.CompilerServices;
using Cairn.TestSupport.Memory;

namespace Cairn.FunctionalTests;

/// <summary>Turns on the checks of the buffer pool before the first test runs.</summary>
internal static class CheckedBuffers
{
    [ModuleInitializer]
    public static void Enable() => BufferChecks.Enable();
}
