using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Peers;

/// <summary>Runs a script with real peers. It starts its own servers, and says at its top what it checks.</summary>
internal static class PeerScript
{
    /// <summary>Runs a script that prints only "ok" if it succeeds.</summary>
    public static async Task ExpectOkAsync(string script) => Assert.Equal("ok", (await RunAsync(script)).Trim());

    /// <returns>What the script printed.</returns>
    public static Task<string> RunAsync(string script, params string[] arguments) =>
        RunWithAsync(InstalledPrograms.PeersPython, script, arguments);

    /// <returns>What the script printed.</returns>
    public static async Task<string> RunWithAsync(string interpreter, string script, params string[] arguments)
    {
        using ScratchFolder scratch = new();
        ForeignProgram python = new(interpreter, scratch.Location, new Dictionary<string, string>
        {
            ["CAIRN_EXECUTABLE"] = CairnExecutable.FilePath,
            ["AWS_CLI_PYTHON"] = InstalledPrograms.Current("python"),
            ["TRINO_HOME"] = InstalledPrograms.TrinoFolder,
            ["KUBERNETES_HOME"] = InstalledPrograms.KubernetesFolder,
            ["MOTO_SERVER"] = InstalledPrograms.MotoServer,
            ["TMPDIR"] = scratch.Location,
        });
        string path = Path.Combine(RepositoryFolder.Root, "tests", "Cairn.SystemTests", "Peers", "Python", script);
        return (await python.RunAsync(["-B", path, .. arguments], TimeSpan.FromMinutes(30))).EnsureSuccess().Output;
    }
}
