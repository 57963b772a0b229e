using System.Diagnostics;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Containers;

/// <summary>The private Docker engines of eng/testing/docker-engine.sh, and a shell in their namespaces.</summary>
internal sealed class DockerEngine : IAsyncDisposable
{
    // This only ends a test that hangs. A command may replace all nodes of a cluster on a busy machine.
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(10);

    private readonly IsolatedScript _script;
    private readonly ForeignProgram _nsenter;

    private DockerEngine(Process script, Dictionary<string, string> environment)
    {
        string isolated = environment["ISOLATED_FOLDER"];
        Folder = Directory.CreateDirectory(Path.Combine(isolated, "work")).FullName;
        _script = new IsolatedScript(script, isolated);
        _nsenter = new ForeignProgram("/usr/bin/nsenter", Folder, environment);
    }

    /// <summary>The working directory of commands. The test and the engines see it at the same path.</summary>
    public string Folder { get; }

    public static void SkipUnlessRoot() =>
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "A Docker engine needs root.");

    /// <param name="archives">The images that each engine loads.</param>
    /// <param name="machines">The number of engines. The script describes their names and addresses.</param>
    public static async Task<DockerEngine> StartAsync(IReadOnlyList<string> archives, int machines = 1)
    {
        SkipUnlessRoot();
        string path = Path.Combine(RepositoryFolder.Root, "eng", "testing", "docker-engine.sh");
        Process script = new ForeignProgram(path, Path.GetTempPath(), new Dictionary<string, string>()).Start(
        [
            .. archives.SelectMany(archive => (string[])["--load", archive]),
            "--engines", $"{machines}",
            "bash", "-c", "env | grep -E '^(PATH=|DOCKER_|ISOLATED_)'; echo; cat",
        ]);
        Task<string> errors = script.StandardError.ReadToEndAsync(CancellationToken.None);
        Dictionary<string, string> environment = [];
        while (await script.StandardOutput.ReadLineAsync(CancellationToken.None) is { Length: > 0 } line)
        {
            string[] parts = line.Split('=', 2);
            environment.Add(parts[0], parts[1]);
        }

        if (environment.Count == 0)
        {
            using (script)
            {
                Assert.Fail(await errors);
            }
        }

        return new DockerEngine(script, environment);
    }

    /// <summary>Runs commands with Bash, up to the first that fails. The arguments become $1, $2 and so on.</summary>
    public Task<ProgramResult> RunAsync(string commands, params string[] arguments) => _nsenter.RunAsync(
        [
            $"--net={_script.Namespaces}/net", $"--mount={_script.Namespaces}/mnt", $"--pid={_script.Namespaces}/pid_for_children",
            "env", $"--chdir={Folder}", "bash", "-euo", "pipefail", "-c", commands, "bash", .. arguments,
        ],
        Limit);

    /// <summary>Runs commands, and fails the test with the containers' logs unless all of them succeed.</summary>
    public async Task<ProgramResult> CallAsync(string commands, params string[] arguments) =>
        await EnsureSuccessAsync(await RunAsync(commands, arguments));

    public Task<ProgramResult> DockerAsync(params string[] arguments) => CallAsync("docker \"$@\"", arguments);

    /// <summary>Repeats commands until all of them succeed.</summary>
    public async Task<ProgramResult> WaitAsync(string commands, params string[] arguments)
    {
        var clock = Stopwatch.StartNew();
        ProgramResult result = await RunAsync(commands, arguments);
        while (result.ExitCode != 0 && clock.Elapsed < TimeSpan.FromMinutes(3))
        {
            await Task.Delay(TimeSpan.FromMilliseconds(500), TestContext.Current.CancellationToken);
            result = await RunAsync(commands, arguments);
        }

        return await EnsureSuccessAsync(result);
    }

    public async Task<string> ReadLogAsync(string container) =>
        (await CallAsync("docker logs \"$1\" 2>&1", container)).Output;

    /// <summary>Returns an address at which clients in the test process reach a published port.</summary>
    public Uri Forward(int port, string address = "127.0.0.1") => _script.Forward(address, port);

    public ValueTask DisposeAsync() => _script.DisposeAsync();

    private async Task<ProgramResult> EnsureSuccessAsync(ProgramResult result)
    {
        if (result.ExitCode == 0)
        {
            return result;
        }

        ProgramResult logs = await RunAsync(
            """
            for engine in "${!DOCKER_HOST_@}"; do
              export DOCKER_HOST=${!engine}
              docker ps --all --format '{{.Names}} {{.Status}}' | while read -r name status; do
                echo "--- $name: $status"
                docker logs --tail 25 "$name" 2>&1 || true
              done
            done
            """);
        return (result with { Errors = result.Errors + logs.Output }).EnsureSuccess();
    }
}
