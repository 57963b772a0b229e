using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Containers;

/// <summary>The files in deploy/swarm work in a Swarm of four engines, with the commands of the manual.</summary>
/// <remarks>The routing mesh and virtual addresses need IPVS, and are neither used nor tested.</remarks>
[Trait("suite", "release")]
[Collection(ContainersGroup.Name)]
public sealed class SwarmTests(ContainerImages images)
{
    private const string ListNodeTasks = "docker service ps --quiet cairn_node{1..4} | sort";

    private static readonly string[] Steps = ContainersPage.Read("Docker Swarm, a node in each zone");

    [Fact]
    public async Task Stack_is_deployed_upgraded_under_load_and_changed_without_restarting_its_nodes()
    {
        // This ends the containers of the test before.
        await images.GetEngineAsync();
        await using DockerEngine engine = await DockerEngine.StartAsync([images.StrictArchive], machines: 4);
        await PrepareAsync(engine);
        await engine.CallAsync(Steps[0].Replace(images.Strict, ContainersPage.PreviousImage, StringComparison.Ordinal));
        string password = (await engine.CallAsync("cat root-password")).Output;
        PublishedStore store = new(engine, images.Strict, "admin", password);
        await store.WaitUntilHealthyAsync();
        await engine.WaitAsync("curl -fsS --fail-early 'http://10.99.0.[1-4]:9000/health/ready'");
        await store.WriteObjectAsync();
        Assert.Equal("abcd", string.Concat((await store.ReadNodesAsync()).Select(node => node.Zone)));

        string[] tasks = (await engine.CallAsync(ListNodeTasks)).Lines;
        ProgramResult refused = await engine.RunAsync(
            "echo CAIRN_IMAGE=cairn:mistyped >swarm.env; export CAIRN_PATIENCE=3\n" + Steps[1]);
        Assert.Contains("the remaining nodes are unchanged", refused.Errors, StringComparison.Ordinal);
        Assert.Equal(tasks, (await engine.CallAsync(ListNodeTasks)).Lines);

        await store.UpgradeUnderLoadAsync($"echo CAIRN_IMAGE={images.Strict} >swarm.env\n{Steps[1]}");
        await store.AddAddressUsersAsync();
        await store.AssertPoliciesSeeClientAsync(9000, 9001);
        await store.AssertPoliciesSeeClientAsync(9100, 9101);

        refused = await engine.RunAsync("docker stack deploy -c deploy/swarm/stack.yml cairn");
        Assert.Contains("CAIRN_IMAGE is missing", refused.Errors, StringComparison.Ordinal);
        await AddTablesAndEditHaproxyAsync(engine, store);
        await store.AssertObjectAsync();

        // Only the upgrade has replaced the nodes, once each.
        Assert.Equal(4, (await engine.CallAsync(ListNodeTasks)).Lines.Except(tasks).Count());
    }

    /// <summary>No machine has a zone, so no node runs. This checks only what Swarm is asked to run.</summary>
    [Fact]
    public async Task Stack_of_older_files_neither_loses_its_tables_nor_restarts_without_consent()
    {
        const string Inspect = "docker service inspect --format '{{json .Spec}}' cairn_node1";
        await using DockerEngine engine = await DockerEngine.StartAsync([]);
        await ContainersPage.CopyReleasedFilesAsync(engine, "905bd7b0");
        await engine.CallAsync(
            """
            docker swarm init --advertise-addr 127.0.0.1
            for name in root-{user,password} cluster-secret master-keys tables-{access-key,secret-key,api-keys}; do
              echo unused | docker secret create "cairn-$name" -
            done
            CAIRN_IMAGE=cairn:any docker stack deploy -c deploy/swarm/stack.yml -c deploy/swarm/tables.yml cairn
            echo CAIRN_IMAGE=cairn:any >swarm.env
            """);
        string before = (await engine.CallAsync(Inspect)).Output;
        await ContainersPage.CopyFilesAsync(engine);

        Assert.Contains("Add STACK_FILES=", (await engine.RunAsync(Steps[1])).Errors, StringComparison.Ordinal);
        await engine.CallAsync("echo STACK_FILES=deploy/swarm/tables.yml >>swarm.env");
        Assert.Contains("CAIRN_RESTART_ALL=yes", (await engine.RunAsync(Steps[1])).Errors, StringComparison.Ordinal);
        Assert.Equal(before, (await engine.CallAsync(Inspect)).Output);
        await engine.CallAsync($"CAIRN_RESTART_ALL=yes {Steps[1]}");
        Assert.Contains("CAIRN_TRUSTED_PROXIES", (await engine.CallAsync(Inspect)).Output, StringComparison.Ordinal);
    }

    private static async Task AddTablesAndEditHaproxyAsync(DockerEngine engine, PublishedStore store)
    {
        await store.AddUserAsync(
            "tables",
            """ "Action": "s3:*", "Resource": ["arn:aws:s3:::cairn-tables", "arn:aws:s3:::cairn-tables/*"] """);
        await engine.CallAsync(
            $"""
            sed -i '/^frontend s3/a\    http-response set-header Edited yes' deploy/haproxy/haproxy.cfg
            export ACCESS_KEY=tables SECRET_KEY={PublishedStore.UserSecret} CAIRN_IMAGE={ContainersPage.PreviousImage}
            {ContainersPage.Read("Tables")[0]}
            """);
        await engine.WaitAsync(
            "for machine in 10.99.0.{1..4}; do curl -fsSI $machine:9000/health/ready | grep -i '^edited: yes'; done");
        await store.AssertTablesWorkAsync((await engine.CallAsync("cat tables-key")).Output);
    }

    private async Task PrepareAsync(DockerEngine engine)
    {
        await ContainersPage.CopyFilesAsync(engine);
        await ContainersPage.AddHaproxyAsync(engine);
        await ContainersPage.AddPreviousReleaseAsync(engine, images.Strict);
        await engine.CallAsync(
            """
            # With the default, Swarm takes a busy machine for a dead one.
            docker swarm init --advertise-addr 10.99.0.1 --dispatcher-heartbeat 1m
            for worker in "$DOCKER_HOST_2" "$DOCKER_HOST_3" "$DOCKER_HOST_4"; do
              docker --host "$worker" swarm join --token "$(docker swarm join-token --quiet worker)" 10.99.0.1:2377
            done
            ports='[{published: 9100, target: 9000, mode: host}, {published: 9101, target: 9001, mode: host}]'
            sed -i "s/^    hostname: node1/&\n    ports: $ports/" deploy/swarm/stack.yml
            """);
    }
}
