using System.Text.Json.Nodes;
using Cairn.SystemTests.Harness;
using Cairn.SystemTests.Installation;

namespace Cairn.SystemTests.Containers;

/// <summary>The images of <c>./build.sh --image</c>, and an engine that has loaded them.</summary>
/// <remarks>
/// The images are built from a copy of the sources, unless CAIRN_TEST_PACKAGES names a folder with their archives.
/// </remarks>
public sealed class ContainerImages : IAsyncLifetime
{
    private readonly Dictionary<string, string> _archivesByTag = [];
    private BuiltPackages? _built;
    private DockerEngine? _engine;

    /// <summary>The tag of the image without a shell.</summary>
    public string Strict => GetTag(isMinio: false);

    /// <summary>The tag of the image that takes MinIO's place.</summary>
    public string Minio => GetTag(isMinio: true);

    public string StrictArchive => _archivesByTag[Strict];

    public string MinioArchive => _archivesByTag[Minio];

    public async ValueTask InitializeAsync()
    {
        if (!Environment.IsPrivilegedProcess)
        {
            return;
        }

        string? folder = Environment.GetEnvironmentVariable("CAIRN_TEST_PACKAGES");
        if (string.IsNullOrEmpty(folder))
        {
            _built = new BuiltPackages();
            await _built.InitializeAsync();
            folder = Path.Combine(_built.Clone, "artifacts", "packages");
        }

        folder = Path.GetFullPath(folder, RepositoryFolder.Root);
        ForeignProgram tar = new("/usr/bin/tar", folder, new Dictionary<string, string>());
        foreach (string archive in Directory.GetFiles(folder, "cairn*.oci.tar"))
        {
            ProgramResult manifest = await tar.CallAsync("-xOf", archive, "manifest.json");
            _archivesByTag.Add((string)JsonNode.Parse(manifest.Output)![0]!["RepoTags"]![0]!, archive);
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (_engine is not null)
        {
            await _engine.DisposeAsync();
        }

        if (_built is not null)
        {
            await _built.DisposeAsync();
        }
    }

    /// <summary>Returns the shared engine, without the containers, volumes, networks and files of its last user.</summary>
    internal async Task<DockerEngine> GetEngineAsync()
    {
        _engine ??= await DockerEngine.StartAsync([.. _archivesByTag.Values]);
        await _engine.CallAsync(
            """
            docker ps --all --quiet | xargs --no-run-if-empty docker rm --force
            docker volume ls --quiet | xargs --no-run-if-empty docker volume rm
            docker network prune --force
            find "$1" -xdev -mindepth 1 -delete
            """,
            _engine.Folder);
        return _engine;
    }

    private string GetTag(bool isMinio)
    {
        DockerEngine.SkipUnlessRoot();
        return Assert.Single(_archivesByTag.Keys, tag => tag.EndsWith("-minio", StringComparison.Ordinal) == isMinio);
    }
}
