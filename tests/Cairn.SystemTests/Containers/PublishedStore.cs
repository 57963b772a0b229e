using Cairn.Client.Admin;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Containers;

/// <summary>A store as a client at 10.99.0.254 sees it, through the ports that 10.99.0.1 publishes.</summary>
internal sealed class PublishedStore(DockerEngine engine, string image, string user, string password)
{
    public const string UserSecret = "secret-of-the-user";

    private const string Machine = "10.99.0.1";
    private const string Client = "10.99.0.254";

    private readonly TestEndpoint _endpoint = new(engine.Forward(9000, Machine), user, password);

    private string Functions => $$"""
        export CAIRN_ROOT_USER='{{user}}' CAIRN_ROOT_PASSWORD='{{password}}'
        url=http://{{Machine}}
        http() { curl --silent --show-error --fail-with-body --max-time 100 --interface {{Client}} "$@"; }
        signed=(--aws-sigv4 aws:amz:us-east-1:s3 -H x-amz-content-sha256:UNSIGNED-PAYLOAD)
        s3() { http "${signed[@]}" --user "$CAIRN_ROOT_USER:$CAIRN_ROOT_PASSWORD" "$@"; }
        cairn() {
          docker run --rm -i --network host -e CAIRN_ROOT_USER -e CAIRN_ROOT_PASSWORD {{image}} \
            "$@" --endpoint $url:9000
        }

        """;

    /// <summary>Gives a single engine the addresses of the machine and the client.</summary>
    public static Task AddAddressesAsync(DockerEngine engine) =>
        engine.CallAsync($"ip address replace {Machine}/32 dev lo && ip address replace {Client}/32 dev lo");

    public Task WaitUntilHealthyAsync() =>
        engine.WaitAsync(Functions + "http --fail-early $url:9000/health/{ready,whole}{,,,} $url:9001/");

    public Task WriteObjectAsync() =>
        CallAsync("seq 300000 >object; s3 -X PUT $url:9000/bucket; s3 -T object $url:9000/bucket/key");

    public Task AssertObjectAsync() => CallAsync("s3 $url:9000/bucket/key | cmp - object");

    /// <summary>Flushes the row, so that the query needs a SQL worker and the file cache.</summary>
    public async Task AssertTablesWorkAsync(string key)
    {
        await engine.WaitAsync(Functions + "http --fail-early $url:{8080,8081}/api/v1/health");
        ProgramResult rows = await CallAsync(
            """
            http -H "X-API-Key: $1" $url:8081/v1/data -d '{"table": "trial", "payload": {"n": 42}}' >&2
            http -H "X-API-Key: $1" $url:8081/v1/tables/trial/fold -d '{}' >&2
            http -H "X-API-Key: $1" $url:8081/v1/query -d '{"sql": "SELECT n FROM trial", "format": "jsonl"}'
            """,
            key.Trim());
        Assert.Equal(["""{"n":42}"""], rows.Lines);
    }

    public Task AddUserAsync(string name, string statement) => CallAsync(
        """
        echo "$2" | cairn admin policy put "$1" -
        echo "$3" | cairn admin user add "$1" --policy "$1" --secret-file -
        """,
        name,
        $$"""{"Version": "2012-10-17", "Statement": [{"Effect": "Allow", {{statement}} }]}""",
        UserSecret);

    /// <summary>Adds the users "here", valid only at the client's address without TLS, and "elsewhere".</summary>
    public async Task AddAddressUsersAsync()
    {
        const string Allow = """ "Action": ["s3:*", "admin:*"], "Resource": "*", "Condition": """;
        const string Address = $$"""{"aws:SourceIp": "{{Client}}/32"}""";
        await AddUserAsync(
            "here", Allow + $$"""{"IpAddress": {{Address}}, "Bool": {"aws:SecureTransport": "false"} }""");
        await AddUserAsync("elsewhere", Allow + $$"""{"NotIpAddress": {{Address}} }""");
    }

    /// <summary>Asks the S3 API and the console as both users, with and without forged headers.</summary>
    public async Task AssertPoliciesSeeClientAsync(int s3Port, int consolePort)
    {
        ProgramResult statuses = await CallAsync(
            """
            touch honest
            printf '%s\n' 'X-Forwarded-For: 192.0.2.1' 'x-forwarded-for: 192.0.2.2, 192.0.2.3' 'X-Real-IP: 192.0.2.1' \
              'X_Forwarded_For: 192.0.2.1' 'Forwarded: for=192.0.2.1;proto=https' 'X-Forwarded-Proto: https' \
              'X-Forwarded-Scheme: https' 'Connection: X-Forwarded-For, X-Forwarded-Proto' >forged
            status() { http --output /dev/null --write-out '%{http_code} ' "$@" || true; }
            for user in here elsewhere; do
              # The signature of a first request is used again, because curl would also sign the forged headers.
              sent=$(CAIRN_ROOT_USER=$user CAIRN_ROOT_PASSWORD=$3 s3 -v $url:$1/bucket/key -o /dev/null 2>&1 || true)
              sed -nE 's/^> ((Authorization|X-Amz-).*)\r/\1/Ip' <<<"$sent" >signature
              http -c cookies -H 'X-Cairn-Console: 1' --json "{\"user\": \"$user\", \"password\": \"$3\"}" \
                $url:$2/cairn/admin/v1/session >&2
              for headers in honest forged; do
                status -H @$headers -H @signature $url:$1/bucket/key
                status -H @$headers -b cookies -H 'X-Cairn-Console: 1' $url:$2/cairn/admin/v1/cluster
              done
              echo $user
            done
            """,
            $"{s3Port}",
            $"{consolePort}",
            UserSecret);
        Assert.Equal(["200 200 200 200 here", "403 403 403 403 elsewhere"], statuses.Lines);
    }

    /// <summary>Runs commands that must give every node another version without failing a request.</summary>
    public async Task UpgradeUnderLoadAsync(string commands)
    {
        string? before = Assert.Single((await ReadNodesAsync()).Select(node => node.Version).Distinct());
        await using SteadyLoad load = await SteadyLoad.StartAsync([_endpoint], workers: 2, size: 200_000);
        await engine.CallAsync(commands);
        await load.StopAsync();

        Measured.Write($"upgrade of containers: {load.Everything()}");
        load.Everything().AssertNoFailure();
        Assert.NotEqual(0, load.Everything().Count);
        Assert.NotEqual(before, Assert.Single((await ReadNodesAsync()).Select(node => node.Version).Distinct()));
    }

    public async Task<IReadOnlyList<NodeStatus>> ReadNodesAsync()
    {
        using AdminClient admin = new(_endpoint.ToOptions());
        return (await admin.GetClusterAsync(TestContext.Current.CancellationToken)).Nodes;
    }

    /// <summary>Runs commands that may use the variable url and the functions http, s3 and cairn.</summary>
    public Task<ProgramResult> CallAsync(string commands, params string[] arguments) =>
        engine.CallAsync(Functions + commands, arguments);
}
