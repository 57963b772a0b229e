using System.Text;
using Cairn.Migration.Sources;
using Cairn.MinioDrives;

namespace Cairn.UnitTests.MinioDrives;

/// <summary>A scratch drive in the mode "fs" with the bucket "photos". Tests write MinIO's files as text.</summary>
internal sealed class PlainDrive : IDisposable
{
    public const string RootUser = "admin";
    public const string RootPassword = "root-secret";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("cairn-minio-");

    public PlainDrive()
    {
        Write(".minio.sys/format.json", """{"version":"1","format":"fs","fs":{"version":"2"}}""");
        _folder.CreateSubdirectory("photos");
    }

    public void Write(string path, string content) => Write(path, Encoding.UTF8.GetBytes(content));

    public void Write(string path, byte[] content)
    {
        FileInfo file = new(Path.Join(_folder.FullName, path));
        file.Directory!.Create();
        File.WriteAllBytes(file.FullName, content);
    }

    public MinioDriveSource Open() => MinioDriveSource.Open(
        [_folder.FullName], new MinioSecrets { RootUser = RootUser, RootPassword = RootPassword });

    public Task<SourceCatalog> ReadCatalogAsync() => Open().ReadCatalogAsync(MinioSample.Token);

    public void Dispose() => _folder.Delete(recursive: true);
}
