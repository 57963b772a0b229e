using Cairn.SystemTests.Harness;
using Cairn.SystemTests.Releases;

namespace Cairn.SystemTests.Containers;

/// <summary>The files in deploy/compose work under Docker, with the commands of the manual.</summary>
[Trait("suite", "release")]
[Collection(ContainersGroup.Name)]
public sealed class ComposeTests(ContainerImages images)
{
    private const string OneNode = "docker compose -f deploy/compose/single.yml";

    private static readonly string[] ClusterSteps = ContainersPage.Read("Four nodes behind HAProxy");

    // Each call has its own shell, and so must define the manual's function again.
    private static readonly string Function =
        ClusterSteps[0].Split('\n').Single(line => line.StartsWith("compose()", StringComparison.Ordinal)) + "\n";

    [Fact]
    public async Task One_node_serves_without_root_capabilities_or_a_writable_file_system()
    {
        DockerEngine engine = await PrepareAsync();
        await engine.CallAsync(ContainersPage.Read("One node")[0]);
        await engine.WaitAsync("curl -fsS 127.0.0.1:9000/health/ready");
        string[] credential = (await engine.CallAsync(
            "docker cp cairn-cairn-1:/var/lib/cairn/.cairn-credentials - | tar -xO | sed -n 's/^[A-Z_]*=//p'")).Lines;
        await engine.WaitAsync($"{OneNode} logs | grep -F -- \"$1\"", credential[1]);
        ProgramResult process = await engine.CallAsync(
            """
            cd "/proc/$(docker inspect --format '{{.State.Pid}}' cairn-cairn-1)"
            awk '/^(Uid|CapBnd|NoNewPrivs):/ { print $1, $2 }' status
            awk '$2 == "/" { print substr($4, 1, 2) }' mounts
            """);
        Assert.Equal(["Uid: 10001", "CapBnd: 0000000000000000", "NoNewPrivs: 1", "ro"], process.Lines);

        PublishedStore store = new(engine, images.Strict, credential[0], credential[1]);
        await store.WaitUntilHealthyAsync();
        await store.WriteObjectAsync();
        await store.AssertTablesWorkAsync((await engine.CallAsync($"{OneNode} exec cairn cairn tables key")).Output);
        Assert.Equal(["0"], (await engine.CallAsync($"{OneNode} stop >&2; docker wait cairn-cairn-1")).Lines);
        await engine.CallAsync($"{OneNode} down; {OneNode} up -d");
        await store.WaitUntilHealthyAsync();
        await store.AssertObjectAsync();
    }

    [Fact]
    public async Task Image_serves_from_a_read_only_file_system_with_only_the_volumes_that_it_declares()
    {
        DockerEngine engine = await PrepareAsync();
        await engine.CallAsync(
            """
            docker run -d --name store --read-only --cap-drop ALL -p 9000-9001:9000-9001 \
              -e CAIRN_ROOT_USER=admin -e CAIRN_ROOT_PASSWORD=trial-password "$1" server '/data{1...4}'
            """,
            images.Strict);
        PublishedStore store = new(engine, images.Strict, "admin", "trial-password");
        await store.WaitUntilHealthyAsync();
        await store.WriteObjectAsync();
        await engine.DockerAsync("restart", "--time", "60", "store");
        await store.WaitUntilHealthyAsync();
        await store.AssertObjectAsync();
    }

    [Fact]
    public async Task Cluster_serves_through_HAProxy_and_clients_cannot_forge_their_address()
    {
        DockerEngine engine = await PrepareAsync();
        await engine.CallAsync(
            """sed -i '/hostname: node1/a\    ports: ["9100:9000", "9101:9001"]' deploy/compose/cluster.yml""");
        PublishedStore store = await StartClusterAsync(engine, images.Strict);
        await store.AssertObjectAsync();
        ProgramResult key = await engine.CallAsync(Function + "compose exec node1 cairn tables key");
        await store.AssertTablesWorkAsync(key.Output);

        await store.AddAddressUsersAsync();
        await store.AssertPoliciesSeeClientAsync(9000, 9001);
        await store.AssertPoliciesSeeClientAsync(9100, 9101);

        // The first would succeed with HAProxy's address. The others come from Docker's relay and from a neighbor.
        ProgramResult refused = await store.CallAsync(
            """
            ask=(--silent --output /dev/null --write-out '%{http_code}\n')
            curl "${ask[@]}" -u "elsewhere:$1" -H 'X-Forwarded-For: 192.0.2.1' $url:8081/v1/tables/trial
            ask+=("${signed[@]}" -u "here:$1" -H 'X-Forwarded-For: 10.99.0.254')
            curl "${ask[@]}" http://127.0.0.1:9100/bucket/key
            docker run --rm --network cairn-cluster_default --entrypoint curl "$2" \
              "${ask[@]}" http://node1:9000/bucket/key
            """,
            PublishedStore.UserSecret,
            images.Strict);
        Assert.Equal(["403", "403", "403"], refused.Lines);
    }

    [Fact]
    public async Task Cluster_is_upgraded_without_a_failed_request_and_stays_upgraded()
    {
        DockerEngine engine = await PrepareAsync();
        await ContainersPage.AddPreviousReleaseAsync(engine, images.Strict);
        await ContainersPage.CopyReleasedFilesAsync(engine, RollingUpdateTests.Releases[^1].Commit);
        PublishedStore store = await StartClusterAsync(engine, ContainersPage.PreviousImage);
        await ContainersPage.CopyFilesAsync(engine);
        await engine.CallAsync("sed -i \"s/^CAIRN_IMAGE=.*/CAIRN_IMAGE=$1/\" cairn.env", images.Strict);
        await store.UpgradeUnderLoadAsync(Function + ClusterSteps[1]);

        await engine.CallAsync(Function + ClusterSteps[2]);
        string containers = (await engine.DockerAsync("ps", "--quiet")).Output;
        await engine.CallAsync(Function + "compose up -d");
        Assert.Equal(containers, (await engine.DockerAsync("ps", "--quiet")).Output);
        await store.WaitUntilHealthyAsync();
        await store.AssertObjectAsync();
    }

    /// <summary>The chart names each node. In the other cases, a node finds itself by its address.</summary>
    [Theory]
    [InlineData("cairn-{0..3}.cairn-nodes", true, "http://cairn-{0...3}.cairn-nodes:9000/data{1...4}")]
    [InlineData("node{1..4}.example.com", false, "http://node{1...4}.example.com:9000/data")]
    [InlineData(
        "rustfs{1..4}", false, "http://rustfs1/data http://rustfs2/data http://rustfs3/data http://rustfs4/data")]
    public async Task Cluster_forms_with_the_arguments_of_other_deployments(string hosts, bool isNamed, string drives)
    {
        DockerEngine engine = await PrepareAsync();
        await engine.CallAsync(
            $$"""
            sed -i "s|command: server .*|command: server $1|" deploy/compose/cluster.yml
            echo services: >names.yml
            number=0
            for host in {{hosts}}; do
              echo "  node$((++number)):"
              echo "    networks: {default: {aliases: [$host]} }"
              [ $2 = False ] || echo "    environment: {CAIRN_NODE: $host}"
            done >>names.yml
            """,
            drives,
            $"{isNamed}");
        PublishedStore store = await StartClusterAsync(engine, images.Strict, "-f names.yml");
        await store.CallAsync(
            """
            for node in cairn-cluster-node{1..4}-1; do
              docker exec $node curl -fsS "${signed[@]}" -u "admin:$CAIRN_ROOT_PASSWORD" \
                localhost:9000/bucket/key | cmp - object
              docker exec $node curl -fsS localhost:9001
            done
            """);
        ProgramResult key = await engine.CallAsync(Function + "compose exec node1 cairn tables key");
        await store.AssertTablesWorkAsync(key.Output);
        ProgramResult codes =
            await engine.CallAsync(Function + "compose stop >&2; docker wait cairn-cluster-node{1..4}-1");
        Assert.Equal(["0", "0", "0", "0"], codes.Lines);
    }

    private async Task<DockerEngine> PrepareAsync()
    {
        DockerEngine engine = await images.GetEngineAsync();
        await ContainersPage.CopyFilesAsync(engine);
        await PublishedStore.AddAddressesAsync(engine);
        return engine;
    }

    private async Task<PublishedStore> StartClusterAsync(DockerEngine engine, string image, string options = "")
    {
        await ContainersPage.AddHaproxyAsync(engine);
        await engine.CallAsync(ClusterSteps[0]
            .Replace(images.Strict, image, StringComparison.Ordinal)
            .Replace("--env-file", $"{options} --env-file", StringComparison.Ordinal));
        ProgramResult password = await engine.CallAsync("sed -n s/^CAIRN_ROOT_PASSWORD=//p cairn.env");
        PublishedStore store = new(engine, images.Strict, "admin", password.Lines[0]);
        await store.WaitUntilHealthyAsync();
        await store.WriteObjectAsync();
        return store;
    }
}
