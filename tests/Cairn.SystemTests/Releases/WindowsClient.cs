using System.IO.Compression;
using Cairn.SystemTests.Harness;
using Cairn.SystemTests.Installation;

namespace Cairn.SystemTests.Releases;

/// <summary>The Windows build under Wine, and a Linux node for it to connect to.</summary>
/// <remarks>
/// CAIRN_WINDOWS_FOLDER names an unpacked build. Without it, the build comes from ./build.sh clients.
/// </remarks>
public sealed class WindowsClient : IAsyncLifetime
{
    private const string Wine = "/usr/lib/wine/wine64";
    private const string WineServer = "/usr/lib/wine/wineserver";

    private readonly ScratchFolder _scratch = new();
    private readonly Dictionary<string, string> _environment = [];
    private ProcessNode? _node;
    private string _program = "";

    /// <summary>The Linux path of drive C:, which is the current folder of every command.</summary>
    public string Drive => _scratch.Combine("wine", "drive_c");

    public string Endpoint => _node!.Endpoint.ToString();

    internal ForeignProgram Linux => new(CairnExecutable.FilePath, Drive, _environment);

    public async ValueTask InitializeAsync()
    {
        ForeignProgram.Require(Wine);
        string folder = Environment.GetEnvironmentVariable("CAIRN_WINDOWS_FOLDER") ?? await BuildAsync();
        _program = Path.Combine(Path.GetFullPath(folder), "cairn.exe");
        int port = FreePorts.Pick();
        _node = await ProcessNode.StartNewAsync(new ProcessNodeOptions
        {
            Environment = new Dictionary<string, string>
            {
                ["CAIRN_TABLES"] = "on",
                ["CAIRN_TABLES_ADDRESS"] = $"127.0.0.1:{port}",
                ["CAIRN_TABLES_GRPC_ADDRESS"] = $"127.0.0.1:{port + 1}",
                ["CAIRN_TABLES_METRICS_ADDRESS"] = $"127.0.0.1:{port + 2}",
            },
        });
        _environment["WINEPREFIX"] = _scratch.CreateFolder("wine");
        _environment["WINEDEBUG"] = "-all";

        // Under Wine 8, the runtime crashes when it frees generated code that it has mapped twice for this protection.
        _environment["DOTNET_EnableWriteXorExecute"] = "0";
        _environment["AWS_ENDPOINT_URL"] = Endpoint;
        _environment["TABLES_ENDPOINT"] = $"http://127.0.0.1:{port}";
        _environment["AWS_ACCESS_KEY_ID"] = _node.AccessKey;
        _environment["AWS_SECRET_ACCESS_KEY"] = _node.SecretKey;
        _environment["TARGET_ACCESS_KEY_ID"] = _node.AccessKey;
        _environment["TARGET_SECRET_ACCESS_KEY"] = _node.SecretKey;
        _environment["BACKUP_KEY"] = Convert.ToBase64String(new byte[32]);

        // Wine's background processes must not inherit the pipes of a command, which would then never be closed.
        await new ForeignProgram("/bin/bash", _scratch.Location, _environment).CallAsync(
            "-c", $"exec &>/dev/null; umask 022; {WineServer} -p && {Wine} wineboot --init && {Wine} winecfg -v win10");
    }

    public async ValueTask DisposeAsync()
    {
        if (_environment.ContainsKey("WINEPREFIX"))
        {
            await new ForeignProgram("/bin/bash", _scratch.Location, _environment)
                .RunAsync(["-c", $"{WineServer} -k; {WineServer} -w"]);
        }

        if (_node is not null)
        {
            await _node.DisposeAsync();
        }

        _scratch.Dispose();
    }

    internal Task<ProgramResult> RunAsync(params string[] arguments) =>
        new ForeignProgram(Wine, Drive, _environment).RunAsync([_program, .. arguments]);

    internal async Task<ProgramResult> CallAsync(params string[] arguments) =>
        (await RunAsync(arguments)).EnsureSuccess();

    /// <summary>Runs a bash script in which cairn is the Windows build.</summary>
    internal Task<ProgramResult> RunScriptAsync(string script) => new ForeignProgram("/bin/bash", Drive, _environment)
        .RunAsync(["-o", "pipefail", "-c", $"cairn() {{ {Wine} \"$0\" \"$@\"; }}; {script}", _program]);

    private async Task<string> BuildAsync()
    {
        await BuiltPackages.CallAsync("./build.sh clients");
        string archive = Directory.GetFiles(Path.Combine(RepositoryFolder.Artifacts, "packages"), "cairn-*-win-x64.zip")
            .MaxBy(File.GetLastWriteTimeUtc)!;
        await ZipFile.ExtractToDirectoryAsync(archive, _scratch.Location);
        return _scratch.Combine("cairn");
    }
}
