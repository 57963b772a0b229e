using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Installation;

/// <summary>A root directory of its own for programs that are started in it, which leaves nothing behind.</summary>
/// <remarks>
/// Everything is written to memory. Needs root. Failure: a mount that was made is undone on disposal, also after a failed test.
/// </remarks>
internal sealed class SystemRoot : IAsyncDisposable
{
    private readonly ScratchFolder _scratch = new();
    private readonly List<string> _mounts = [];

    public string Location => _scratch.Combine("root");

    /// <summary>Runs what follows in it.</summary>
    public IReadOnlyList<string> Prefix => ["/usr/sbin/chroot", Location];

    /// <summary>This system, as it is: what is changed in the copy is not changed here.</summary>
    public static async Task<SystemRoot> CopyAsync()
    {
        SystemRoot root = new();
        await root.MountAsync(root._scratch.CreateFolder("memory"), "-t", "tmpfs", "cairn-tests");
        string above = root._scratch.CreateFolder("memory", "above");
        string work = root._scratch.CreateFolder("memory", "work");
        Directory.CreateDirectory(root.Location);
        await root.MountAsync(root.Location, "-t", "overlay", "overlay", "-o", $"lowerdir=/,upperdir={above},workdir={work}");
        await root.MountKernelAsync();
        return root;
    }

    /// <summary>A system that has only some files of this one.</summary>
    public static async Task<SystemRoot> WithAsync(IEnumerable<string> files)
    {
        SystemRoot root = new();
        Directory.CreateDirectory(root.Location);
        await root.MountAsync(root.Location, "-t", "tmpfs", "cairn-tests");
        foreach (string file in files)
        {
            string copy = root.Location + file;
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            File.Copy(File.ResolveLinkTarget(file, returnFinalTarget: true)?.FullName ?? file, copy);
        }

        await root.MountKernelAsync();
        return root;
    }

    /// <summary>A path in it, as others see it.</summary>
    public string At(string path) => Location + path;

    public async Task<ProgramResult> CallAsync(params string[] command) =>
        await Program("/usr/sbin/chroot").CallAsync([Location, .. command]);

    public async ValueTask DisposeAsync()
    {
        foreach (string folder in Enumerable.Reverse(_mounts))
        {
            await Program("/usr/bin/umount").CallAsync("--lazy", folder);
        }

        _scratch.Dispose();
    }

    private async Task MountKernelAsync()
    {
        foreach (string folder in (string[])["/proc", "/dev"])
        {
            Directory.CreateDirectory(At(folder));
            await MountAsync(At(folder), "--bind", folder);
        }
    }

    private async Task MountAsync(string folder, params string[] how)
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "Needs root, to mount.");
        ProgramResult mounted = await Program("/usr/bin/mount").RunAsync([.. how, folder]);
        Assert.SkipUnless(mounted.ExitCode == 0, $"A file system cannot be mounted here: {mounted.Errors}");
        _mounts.Add(folder);
    }

    private ForeignProgram Program(string path) => new(path, _scratch.Location, new Dictionary<string, string>());
}
