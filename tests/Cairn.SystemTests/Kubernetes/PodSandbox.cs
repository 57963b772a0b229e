using System.Runtime.InteropServices;
using Cairn.SystemTests.Harness;
using k8s.Models;

namespace Cairn.SystemTests.Kubernetes;

/// <summary>Starts a pod's container as a process, with the pod's user and host name and a root directory of its own.</summary>
/// <remarks>Every image is the build under test, except the broken one. The mounts end with the process.</remarks>
internal static class PodSandbox
{
    public const string BrokenImage = "cairn:broken";

    public static LoggedProcess Start(V1Pod pod, ForeignProgram shell, string network, IEnumerable<(string Source, string Target)> volumes)
    {
        (string Source, string Target)[] mounts =
        [
            .. ((string[])["/usr", "/lib", "/lib64", "/dev", "/proc", "/sys"]).Where(Path.Exists).Select(path => (path, path)),
            (Path.GetDirectoryName(CairnExecutable.FilePath)!, "/image"),
            (Path.Combine(RuntimeEnvironment.GetRuntimeDirectory(), "../../.."), "/dotnet"),
            .. volumes,
        ];
        string script = $"""
            mkdir -p root
            mount -t tmpfs -o mode=755 pod root
            {string.Join('\n', mounts.Select(mount => $"mkdir -p root{mount.Target}; mount --bind '{mount.Source}' root{mount.Target}"))}
            hostname {pod.Spec.Hostname}
            export HOME=/var/lib/cairn STATE_DIRECTORY=/var/lib/cairn RUSTFS_VOLUMES=/data DOTNET_ROOT=/dotnet
            exec chroot --userspec={pod.Spec.SecurityContext.RunAsUser}:{pod.Spec.SecurityContext.RunAsGroup} root "$@"
            """;
        V1Container container = pod.Spec.Containers[0];
        string entrypoint = container.Image == BrokenImage ? "/usr/bin/false" : "/image/cairn";
        string enter = $"exec ip netns exec {network} unshare --mount --uts sh -ec \"$@\"";
        return new LoggedProcess(shell, ["-c", enter, "sh", script, "sh", entrypoint, .. container.Args]);
    }
}
