using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Peers;

/// <summary>Runs a script that tests SQL with the tools of analysts. The script starts its own servers.</summary>
internal static class AnalystScript
{
    /// <returns>What the script printed.</returns>
    public static Task<string> RunAsync(string script, params string[] arguments) =>
        PeerScript.RunWithAsync(InstalledPrograms.AnalystsPython, script, arguments);
}
