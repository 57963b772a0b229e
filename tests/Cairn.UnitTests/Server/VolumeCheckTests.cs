using Cairn.Drives.Mounting;
using Cairn.Drives.Os;
using Cairn.Server.Options;
using Cairn.Server.Persistence;
using Microsoft.Extensions.Logging;
using Xunit;

namespace Cairn.UnitTests.Server;

public sealed class VolumeCheckTests : IDisposable
{
    private const string Id = "0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef";

    private readonly string _root = ContainerMounts.Resolve(Directory.CreateTempSubdirectory("cairn-volumes-").FullName);

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [Theory]
    [InlineData("/var/lib/docker/volumes/kept/_data", "ext4", "rw", StorageKind.Persistent)]
    [InlineData($"/var/lib/docker/volumes/{Id}/_data", "ext4", "rw", StorageKind.AnonymousVolume)]
    [InlineData($"/{Id}/_data", "xfs", "rw", StorageKind.AnonymousVolume)]
    [InlineData($"/io.containerd.grpc.v1.cri/containers/{Id}/volumes/{Id}", "xfs", "rw", StorageKind.AnonymousVolume)]
    [InlineData("/pods/1/volumes/kubernetes.io~empty-dir/data", "xfs", "rw", StorageKind.EmptyDir)]
    [InlineData("/", "xfs", "rw", StorageKind.Persistent)]
    [InlineData("/", "tmpfs", "rw", StorageKind.Memory)]
    [InlineData("/", "tmpfs", "ro", StorageKind.Persistent)]
    public void Source_of_a_mount_tells_its_kind(string source, string fileSystem, string flag, StorageKind kind)
    {
        ContainerMounts mounts = new([new Mount($"{_root}/data", "8:1", fileSystem, [flag]) { Root = source }]);
        Directory.CreateSymbolicLink($"{_root}/link", Directory.CreateDirectory($"{_root}/data").FullName);

        Assert.Equal(kind, mounts.GetKind($"{_root}/link/not/there"));
        Assert.Equal(StorageKind.Layer, mounts.GetKind($"{_root}/data2"));
    }

    [Theory]
    [InlineData("data", "", "")]
    [InlineData("data data", "", "")]
    [InlineData("data scripts state", "", "")]
    [InlineData("data data2", "", "The volume at /data2")]
    [InlineData("data other", "CAIRN_WAL_DIR", "")]
    [InlineData("data", "CAIRN_WAL_DIR", "The folder of the write-ahead logs /other/file")]
    [InlineData("data", "CAIRN_AUDIT_FILE", "The audit log /other/file")]
    [InlineData("state certs", "", "The drive /data")]
    [InlineData("files", "", "The drive /data|The volume at /files")]
    public void Warnings_name_lost_files_and_unused_volumes(string volumes, string variable, string expected) =>
        Assert.Equal(expected, Check(volumes, variable));

    [Fact]
    public void Master_keys_that_the_drives_outlive_are_reported()
    {
        StateFile.Put($"{_root}/state/.cairn-master-keys", []);

        Assert.Equal("The master key file /state/.cairn-master-keys", Check("data", ""));
        Assert.Equal("", Check("data state", ""));
    }

    private string Check(string volumes, string variable)
    {
        Dictionary<string, string> variables = new()
        {
            ["STATE_DIRECTORY"] = $"{_root}/state",
            ["RUSTFS_VOLUMES"] = $"{_root}/files",
            [variable] = $"{_root}/other/file",
        };
        var options = ServerOptions.Read([$"{_root}/data"], _ => null, variables.GetValueOrDefault, variables.Keys);
        Assert.Empty(ServerOptionsValidator.Validate(options, out ServerModel? model));
        IEnumerable<Mount> mounts = volumes.Split(' ')
            .Select(name => new Mount(Directory.CreateDirectory($"{_root}/{name}").FullName, "8:1", "xfs", ["rw"]));
        SubjectLog log = new();
        new VolumeCheck(new([.. mounts]), log).Check(model! with { Settings = options.Reports }, [$"{_root}/data"]);
        return string.Join('|', log.Subjects).Replace(_root, "", StringComparison.Ordinal);
    }

    private sealed class SubjectLog : ILogger
    {
        public List<string> Subjects { get; } = [];

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception,
            Func<TState, Exception?, string> formatter) => Subjects.Add(formatter(state, exception).Split(" is ")[0]);
    }
}
