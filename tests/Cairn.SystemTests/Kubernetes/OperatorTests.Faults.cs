using Cairn.Client.S3;
using Cairn.SystemTests.Harness;
using static Cairn.SystemTests.Kubernetes.SharedStore;

namespace Cairn.SystemTests.Kubernetes;

/// <summary>Bad input, and the loss of the leader or the API server.</summary>
public sealed partial class OperatorTests
{
    [Fact]
    public async Task Invalid_resources_get_conditions_that_name_the_field()
    {
        await Plane.ApplyAsync(
            Bucket("shop", "deep", $"settings: {{cors: {new string('[', 2000)}{new string(']', 2000)}}}")
            + Bucket("shop", "typo", "settings: {versoning: enabled}")
            + Bucket("shop", "refused", "settings: {lifecycle: [{id: nothing}]}")
            + Bucket("shop", "lost", store: "missing")
            + store.Store("untrusted", fields: ""));

        await ExpectAsync("buckets", "shop", "deep", "InvalidSpec", "spec.settings");
        await ExpectAsync("buckets", "shop", "typo", "InvalidSpec", "spec.settings.versoning");
        await ExpectAsync("buckets", "shop", "refused", "InvalidSpec", "spec.settings.lifecycle");
        await ExpectAsync("buckets", "shop", "lost", "StoreNotFound", "spec.store");
        await ExpectAsync("externalstores", "storage", "untrusted", "Unreachable", "spec.endpoint");
        await store.DeleteAsync("shop", "bucket/deep");
        Assert.False(await store.Root.HasBucketAsync("typo", Token));
        ProgramResult renamed = await Plane.TryApplyAsync(Bucket("shop", "typo", "bucketName: other"));
        Assert.Contains("bucketName cannot be changed", renamed.Errors, StringComparison.Ordinal);

        async Task ExpectAsync(string plural, string space, string name, string reason, string field)
        {
            const string Ready = "{.status.conditions[0]";
            await Plane.Kubectl.CallAsync("-n", space, "wait", $"{plural}/{name}", $"--for=jsonpath={Ready}.reason}}={reason}");
            ProgramResult message = await Plane.Kubectl.CallAsync("-n", space, "get", $"{plural}/{name}", $"-o=jsonpath={Ready}.message}}");
            Assert.Contains($"{field}: ", message.Output, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task A_standby_takes_over_and_survives_the_loss_of_the_api_server()
    {
        int port = FreePorts.Pick(1);
        LoggedProcess standby = Plane.StartOperator(healthPort: port, leaseSeconds: 8);
        await standby.WaitForLogAsync("Waiting for the lease");
        await Plane.ApplyAsync(Bucket("shop", "before") + Key("shop", "before"));
        Dictionary<string, string> secret = await store.ReadSecretAsync("shop", "before");
        Assert.DoesNotContain("now the leader", standby.Log, StringComparison.Ordinal);

        await store.Leader.DisposeAsync();
        store.Leader = standby;
        await Plane.ApplyAsync(Bucket("shop", "after"));
        await Plane.WaitForAsync("buckets", "shop", "after", "Provisioned");

        await Plane.KillApiServerAsync();
        await standby.WaitForLogAsync("no longer the leader");
        using HttpClient http = new(new SocketsHttpHandler { UseProxy = false });
        Assert.Empty(await http.GetStringAsync(new Uri($"http://127.0.0.1:{port}/health/live"), Token));
        await Plane.StartApiServerAsync();

        await Plane.ApplyAsync(Key("shop", "after"));
        using S3Client client = await store.ConnectAsync("shop", "after");
        await client.PutObjectAsync("after", "a", Content, Token);
        Assert.Equal(secret, await store.ReadSecretAsync("shop", "before"));
    }

    [Fact]
    public async Task A_leader_that_was_frozen_steps_down_and_a_terminated_one_exits()
    {
        LoggedProcess first = store.Leader;
        await using LoggedProcess second = Plane.StartOperator();
        int seen = first.Log.Length;
        ProcessSignals.Send(first.Process, ProcessSignals.Stop);
        await second.WaitForLogAsync("now the leader");
        ProcessSignals.Send(first.Process, ProcessSignals.Continue);
        await Eventually.HoldsAsync(() => first.Log[seen..].Contains("no longer the leader", StringComparison.Ordinal));

        ProcessSignals.Send(second.Process, ProcessSignals.Terminate);
        await Eventually.HoldsAsync(() => second.Process.HasExited);
        Assert.Equal(0, second.Process.ExitCode);
        await Plane.ApplyAsync(Bucket("shop", "thawed"));
        await Plane.WaitForAsync("buckets", "shop", "thawed", "Provisioned");
    }

    [Theory]
    [InlineData("--namespace=shop", 1, "pass --kubeconfig")]
    [InlineData("--kubeconfig=missing.yaml", 1, "not a usable kubeconfig")]
    [InlineData("--namespace=shop,blog", 2, "Repeat the option")]
    [InlineData("--lease-seconds=0", 2, "between 2 and 3600")]
    [InlineData("--health-url=8080", 2, "HTTP URL")]
    public async Task A_wrong_command_line_is_explained(string argument, int exitCode, string message)
    {
        ForeignProgram cairn = new(CairnExecutable.FilePath, store.Node.HomeFolder, new Dictionary<string, string>());
        ProgramResult result = await cairn.RunAsync(["operator", argument]);

        Assert.Contains(message, result.Errors, StringComparison.Ordinal);
        Assert.Equal(exitCode, result.ExitCode);
    }
}
