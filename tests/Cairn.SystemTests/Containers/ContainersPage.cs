using Cairn.SystemTests.Clients;
using Cairn.SystemTests.Harness;
using Cairn.SystemTests.Releases;

namespace Cairn.SystemTests.Containers;

/// <summary>The commands of docs/deploy/containers.md, and the files and images that its reader has.</summary>
internal static class ContainersPage
{
    /// <summary>The tag of the image that <see cref="AddPreviousReleaseAsync"/> creates.</summary>
    public const string PreviousImage = "cairn:previous";

    /// <summary>Returns the blocks of commands below a heading.</summary>
    public static string[] Read(string section) =>
    [
        .. from step in PageStep.ReadAll("docs/deploy/containers.md")
           where step.Section == section
           select step.Commands,
    ];

    public static Task CopyFilesAsync(DockerEngine engine) =>
        engine.CallAsync("cp -r \"$1/deploy\" .", RepositoryFolder.Root);

    public static Task CopyReleasedFilesAsync(DockerEngine engine, string commit) => engine.CallAsync(
        "git -c safe.directory='*' -C \"$1\" archive \"$2\" deploy | tar -x", RepositoryFolder.Root, commit);

    /// <summary>Packs Debian's HAProxy with the name, user and command of the official image.</summary>
    public static Task AddHaproxyAsync(DockerEngine engine) => engine.CallAsync(
        """
        ldd /usr/sbin/haproxy | grep -o '/[^ ]*' | tar --dereference -cf haproxy.tar /usr/sbin/haproxy -T -
        for engine in "${!DOCKER_HOST_@}"; do
          docker --host "${!engine}" import --change 'USER 99' \
            --change 'CMD ["/usr/sbin/haproxy", "-W", "-db", "-f", "/usr/local/etc/haproxy/haproxy.cfg"]' \
            haproxy.tar haproxy:3.0
        done
        """);

    /// <summary>Adds the previous release to an image. Its build has its own runtime.</summary>
    public static Task AddPreviousReleaseAsync(DockerEngine engine, string image)
    {
        string release = RepositoryFolder.FindRelease(RollingUpdateTests.Releases[^1].Commit);
        return engine.CallAsync(
            """
            mkdir -p previous/{opt,usr/bin}
            cp -rH "${3%/*}" previous/opt/cairn
            ln -s /opt/cairn/cairn previous/usr/bin/cairn
            chmod -R a+rX previous
            for engine in "${!DOCKER_HOST_@}"; do
              export DOCKER_HOST=${!engine}
              docker create --name previous "$1"
              tar -C previous -c opt usr | docker cp - previous:/
              docker commit previous "$2"
              docker rm --volumes previous
            done
            rm -r previous
            """,
            image,
            PreviousImage,
            release);
    }
}
