using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Containers;

/// <summary>Runs the -minio image in the ways in which public Compose files and Testcontainers run MinIO.</summary>
/// <remarks>The health checks have generous limits, so these tests do not check how fast the node starts.</remarks>
[Trait("suite", "release")]
[Collection(ContainersGroup.Name)]
public sealed class MinioShapeTests(ContainerImages images)
{
    private const string Functions = """
        url=http://127.0.0.1:9000
        s3() {
          curl --silent --show-error --fail-with-body --aws-sigv4 aws:amz:us-east-1:s3 \
            -H x-amz-content-sha256:UNSIGNED-PAYLOAD --user "${credential:-owner:8letters}" "$@"
        }

        """;

    private const string Run = "docker run -d --name store -p 9000:9000";
    private const string Root = "-e MINIO_ROOT_USER=owner -e MINIO_ROOT_PASSWORD=8letters";

    [Theory]
    [InlineData("program-name", false)]
    [InlineData("mkdir", false)]
    [InlineData("wrapped-entry-point", false)]
    [InlineData("background", false)]
    [InlineData("old-helper", true)]
    [InlineData("users", true)]
    [InlineData("bitnami", true)]
    [InlineData("rare-flags", false)]
    [InlineData("cluster", false)]
    public async Task A_file_for_MinIO_serves_its_bucket_and_keeps_it_after_down(string shape, bool isPublic)
    {
        DockerEngine engine = await images.GetEngineAsync();
        await engine.CallAsync(
            """
            cp "$1/base.yml" compose.yml
            cp "$1/$2.yml" compose.override.yml
            echo "IMAGE=$3" >.env
            docker compose up --detach
            for helper in $(docker ps --all --quiet --filter name=helper); do
              [ "$(docker wait "$helper")" = 0 ]
            done
            docker compose up --wait store
            """,
            Path.Combine(RepositoryFolder.Root, "tests", "Cairn.SystemTests", "Containers", "Shapes"),
            shape,
            images.Minio);
        await engine.WaitAsync(Functions + "curl --fail $url/health/ready");

        await engine.CallAsync(Functions + """
            s3 -T compose.yml $url/files/key
            docker compose down --timeout 1
            docker compose up --wait store
            s3 $url/files/key | cmp - compose.yml
            """);

        ProgramResult anonymous = await engine.CallAsync(Functions + """
            for method in GET DELETE; do curl -X $method -o /dev/null -w '%{http_code}\n' $url/files/key; done
            """);
        Assert.Equal([isPublic ? "200" : "403", "403"], anonymous.Lines);
    }

    [Fact]
    public async Task The_routes_and_lines_that_Testcontainers_waits_for_appear()
    {
        DockerEngine engine = await images.GetEngineAsync();
        await engine.CallAsync($"{Run} {Root} {images.Minio} server --console-address :9001 /data");

        await engine.WaitAsync("""
            docker logs store >output 2>errors
            grep API: output
            grep API: errors
            grep -E 'Status: {9}1 Online, 0 Offline\.' output
            """);

        await engine.CallAsync(Functions + "curl -f --fail-early $url/minio/health/{live,ready}; s3 -X PUT $url/files");
        Assert.DoesNotContain("8letters", await engine.ReadLogAsync("store"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_client_that_expects_minioadmin_is_refused_until_the_lines_from_the_log_are_added()
    {
        const string List = Functions + "credential=minioadmin:minioadmin s3 $url/";
        DockerEngine engine = await images.GetEngineAsync();
        await engine.CallAsync($"{Run} -v drive:/data {images.Minio} server /data");
        await engine.WaitAsync("docker logs store | grep Ready");

        Assert.Contains("InvalidAccessKeyId", (await engine.RunAsync(List)).Output, StringComparison.Ordinal);

        await engine.CallAsync($"""
            docker logs store 2>&1 | grep -oE 'MINIO_ROOT_[A-Z]+=[a-z]+' >added
            docker rm --force store
            {Run} -v drive:/data --env-file added {images.Minio} server /data
            """);
        await engine.WaitAsync(List);
    }
}
