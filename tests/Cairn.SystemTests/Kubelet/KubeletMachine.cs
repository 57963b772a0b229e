using System.Diagnostics;
using Cairn.SystemTests.Containers;
using Cairn.SystemTests.Harness;
using Cairn.SystemTests.Kubernetes;
using Cairn.SystemTests.Releases;

namespace Cairn.SystemTests.Kubelet;

/// <summary>The machine of eng/testing/kubelet.sh, with the images of eng/testing/kubelet-images.sh.</summary>
internal sealed class KubeletMachine : IAsyncDisposable
{
    private readonly IsolatedScript _script;

    private KubeletMachine(Process script, string folder)
    {
        (_script, Folder) = (new IsolatedScript(script, folder), folder);
        string programs = Directory.CreateDirectory(Path.Combine(folder, "bin")).FullName;
        foreach (string program in Directory.GetFiles(Path.Combine(InstalledPrograms.KubernetesFolder, "bin")))
        {
            string wrapper = Path.Combine(programs, Path.GetFileName(program));
            File.WriteAllText(wrapper, $"#!/bin/sh\nexec nsenter --net={_script.Namespaces}/net '{program}' \"$@\"\n");
            File.SetUnixFileMode(wrapper, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        }

        Network = new("10.99.0.1", programs, port => Forward("127.0.0.1", port).Port);
    }

    /// <summary>The test and the machine see this folder at the same path. It is removed with the machine.</summary>
    public string Folder { get; }

    public MachineNetwork Network { get; }

    public static async Task<KubeletMachine> StartAsync(string archive)
    {
        using ScratchFolder scratch = new();
        string images = scratch.Combine("images.tar");
        string previous =
            Path.GetDirectoryName(RepositoryFolder.FindRelease(RollingUpdateTests.Releases[^1].Commit))!;
        await Script("kubelet-images.sh").CallAsync(archive, previous, images);
        Process script = Script("kubelet.sh").Start([images]);
        Task<string> errors = script.StandardError.ReadToEndAsync(CancellationToken.None);
        string? folder = await script.StandardOutput.ReadLineAsync(CancellationToken.None);
        return new(script, folder ?? throw new InvalidOperationException($"The machine did not start: {await errors}"));
    }

    public Task JoinAsync(string kubeconfig) => _script.Input.WriteLineAsync(kubeconfig);

    /// <summary>Returns a URL at which the test reaches a Service or a pod.</summary>
    public Uri Forward(string address, int port) => _script.Forward(address, port);

    public ValueTask DisposeAsync() => _script.DisposeAsync();

    private static ForeignProgram Script(string name) => new(
        Path.Combine(RepositoryFolder.Root, "eng/testing", name), Path.GetTempPath(), new Dictionary<string, string>());
}
