namespace Cairn.SystemTests.Containers;

/// <summary>Follows docs/deploy/containers.md under a real engine.</summary>
[Trait("suite", "release")]
[Collection(ContainersGroup.Name)]
public sealed class ContainerStateTests(ContainerImages images)
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task User_signs_in_after_each_replacement_of_the_container(bool isMinio)
    {
        DockerEngine engine = await images.GetEngineAsync();
        string service = $"-v kept:/data {(isMinio ? images.Minio : images.Strict)} server /data";
        await ReplaceAsync(engine, service);
        await WaitForLogAsync(engine, "Anyone who can read a drive can sign in as root");
        await engine.CallAsync(
            "docker exec store cairn admin user add alice --policy readwrite | sed -n 's/^Secret key: //p' >secret");

        string root = $"{(isMinio ? "" : "-e CAIRN_SPARE_KEY=on")} -e MINIO_ROOT_USER=admin -e MINIO_ROOT_PASSWORD";
        foreach (string variables in (string[])["", $"{root}=first-password", $"{root}=second-password"])
        {
            await ReplaceAsync(engine, $"{variables} {service}");
            await engine.CallAsync(
                """
                docker run --rm --network container:store -e AWS_ACCESS_KEY_ID=alice \
                  -e "AWS_SECRET_ACCESS_KEY=$(cat secret)" "$1" ls --endpoint http://127.0.0.1:9000
                """,
                images.Strict);
        }
    }

    [Theory]
    [InlineData("", "/data", "The drive /data is in an anonymous volume")]
    [InlineData("--tmpfs /data:uid=10001", "/data", "The drive /data is in memory")]
    [InlineData("-v kept:/bitnami/minio/data", "", "The volume at /bitnami/minio/data is not used")]
    [InlineData("-v kept:/data", "data", "The volume at /data is not used")]
    public async Task Node_that_would_lose_its_objects_starts_and_warns(string volume, string drive, string warning)
    {
        DockerEngine engine = await images.GetEngineAsync();
        await ReplaceAsync(engine, $"{volume} {images.Strict} server {drive}");
        await WaitForLogAsync(engine, warning);
    }

    [Fact]
    public async Task Advice_on_permissions_can_be_followed_on_the_host()
    {
        DockerEngine engine = await images.GetEngineAsync();
        string service = $"--user 1234 -v {engine.Folder}/state:/var/lib/cairn -v {engine.Folder}/data:/data {images.Strict}";
        await engine.CallAsync(
            """
            for folder in state data; do
              advice=$(docker run --rm $1 2>&1 || true)
              $(sed -n "s|.*run \(chown .*\) PATH, .* ends in .*/$folder\..*|\1|p" <<<"$advice") "$folder"
            done
            """,
            service);
        await ReplaceAsync(engine, service);
    }

    [Fact]
    public async Task Rolling_restart_in_the_container_of_the_first_node_restarts_all_nodes()
    {
        DockerEngine engine = await images.GetEngineAsync();
        await engine.CallAsync(
            """
            docker network create nodes
            for node in node{1..3}; do
              docker run -d --name $node --network nodes --restart always -e CAIRN_CLUSTER_SECRET=0123456789abcdefghij \
                -e CAIRN_ROOT_USER=admin -e CAIRN_ROOT_PASSWORD=password "$1" server 'http://node{1...3}/data'
            done
            """,
            images.Strict);
        await engine.WaitAsync("docker exec node1 cairn admin restart --check");
        await engine.CallAsync("docker exec node1 cairn admin restart --rolling");
        await engine.WaitAsync("[ \"$(docker inspect -f '{{.RestartCount}}' node{1..3} | xargs)\" = '1 1 1' ]");
    }

    private static async Task ReplaceAsync(DockerEngine engine, string arguments)
    {
        await engine.CallAsync("docker rm -fv store || true; docker run -d --name store $1", arguments);
        await WaitForLogAsync(engine, "^Ready");
    }

    private static async Task WaitForLogAsync(DockerEngine engine, string pattern) =>
        await engine.WaitAsync($"docker logs store 2>&1 | grep '{pattern}'");
}
