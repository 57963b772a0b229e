using Cairn.FunctionalTests.Hosting;
using Cairn.Primitives.Memory;
using Cairn.S3.Settings;
using Xunit;

namespace Cairn.FunctionalTests.Http;

/// <summary>An API whose memory budget the test itself uses up.</summary>
public sealed class MemoryBudgetTests(S3Server server)
{
    private static readonly byte[] Large = new byte[20 << 20];

    private readonly MemoryBudget _memory = new(new MemoryLimit(512 << 20, MemorySource.Setting), hasTables: true, TimeProvider.System);

    [Fact]
    public async Task Transfers_get_SlowDown_while_small_requests_go_on()
    {
        (RawS3 raw, string bucket) = await StartAsync(wait: TimeSpan.Zero);
        RawRequest put = new("PUT", $"/{bucket}/large") { Body = Large };
        Assert.Equal(200, (await raw.SendAsync(put)).Status);
        await WaitUntilAsync(() => _memory.LargeRequests.UsedBytes == 0);
        using (_memory.LargeRequests.TryReserve(long.MaxValue))
        {
            ExpectSlowDown(await raw.SendAsync(put));
            Assert.Equal(200, (await raw.GetAsync(put.Path)).Status);
            ExpectSlowDown(await raw.PutAsync($"/{bucket}/copy", "", ("x-amz-copy-source", put.Path)));
            Assert.Equal(200, (await raw.PutAsync($"/{bucket}/small", "text")).Status);
            Assert.Equal("text", (await raw.GetAsync($"/{bucket}/small")).Text);
            Assert.Equal(200, (await raw.GetAsync($"/{bucket}", "list-type=2")).Status);
        }

        await WaitUntilAsync(() => _memory.Downloads.UsedBytes == 0);
        using (_memory.Downloads.TryReserve(long.MaxValue))
        {
            ExpectSlowDown(await raw.GetAsync(put.Path));
            Assert.Equal(200, (await raw.SendAsync(put)).Status);
            Assert.Equal("text", (await raw.GetAsync($"/{bucket}/small")).Text);
        }

        await WaitUntilAsync(() => _memory.LargeRequests.UsedBytes + _memory.SmallRequests.UsedBytes == 0);
    }

    [Fact]
    public async Task Health_checks_and_the_admin_API_need_no_budget()
    {
        (RawS3 raw, string bucket) = await StartAsync(wait: TimeSpan.Zero);
        using MemoryLease? small = _memory.SmallRequests.TryReserve(long.MaxValue);
        using MemoryLease? large = _memory.LargeRequests.TryReserve(long.MaxValue);
        ExpectSlowDown(await raw.GetAsync($"/{bucket}/key"));
        Assert.Equal(200, (await raw.SendAsync(new RawRequest("GET", "/health/ready") { IsSigned = false })).Status);
        Assert.Equal(200, (await raw.GetAsync("/cairn/admin/v1/cluster")).Status);
        Assert.Equal(403, (await raw.SendAsync(new RawRequest("GET", $"/{bucket}/key") { IsSigned = false })).Status);
    }

    [Fact]
    public async Task An_upload_waits_for_memory_that_becomes_free()
    {
        (RawS3 raw, string bucket) = await StartAsync(wait: TimeSpan.FromMinutes(10));
        MemoryLease all = _memory.LargeRequests.TryReserve(long.MaxValue)!;
        Task<RawResponse> put = raw.SendAsync(new RawRequest("PUT", $"/{bucket}/key") { Body = Large });
        await WaitUntilAsync(() => _memory.LargeRequests.Waiting == 1);
        all.Dispose();
        Assert.Equal(200, (await put).Status);
    }

    private static void ExpectSlowDown(RawResponse response) =>
        Assert.Equal((503, "SlowDown", "1"), (response.Status, response.Code, response.Header("Retry-After")));

    // A request ends its reservation just after its client has the response.
    private static async Task WaitUntilAsync(Func<bool> holds)
    {
        using CancellationTokenSource hang = new(TimeSpan.FromMinutes(1));
        while (!holds())
        {
            await Task.Delay(5, hang.Token);
        }
    }

    private async Task<(RawS3 Raw, string Bucket)> StartAsync(TimeSpan wait)
    {
        Uri address = await server.StartAsync(new S3Options { MemoryWait = wait }, change: parts => parts with { Memory = _memory });
        return (new RawS3(address, server.Signer), await server.NewBucketAsync());
    }
}
