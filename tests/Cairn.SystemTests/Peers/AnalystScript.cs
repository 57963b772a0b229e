using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Peers;

/// <summary>Runs a script that tests SQL with the tools of analysts. The script starts its own servers.</summary>
internal static class AnalystScript
{
    /// <returns>What the script printed.</returns>
    public static Task<string> RunAsync(string script, params string[] arguments) =>
        RunWithAsync(InstalledPrograms.AnalystsPython, script, arguments);

    /// <returns>What the script printed.</returns>
    public static async Task<string> RunWithAsync(string interpreter, string script, params string[] arguments)
    {
        using ScratchFolder scratch = new();
        ForeignProgram python = new(interpreter, scratch.Location, new Dictionary<string, string>
        {
            ["CAIRN_EXECUTABLE"] = CairnExecutable.FilePath,
            ["TMPDIR"] = scratch.Location,
        });
        string path = Path.Combine(RepositoryFolder.Root, "tests", "Cairn.SystemTests", "Peers", "Python", script);
        return (await python.RunAsync(["-B", path, .. arguments], TimeSpan.FromMinutes(30))).EnsureSuccess().Output;
    }
}
