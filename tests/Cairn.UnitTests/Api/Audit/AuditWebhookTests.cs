using Cairn.Telemetry.Audit;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Cairn.UnitTests.Api.Audit;

/// <summary>Method: a receiver in the test, which refuses some requests.</summary>
public sealed class AuditWebhookTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("cairn-webhook-").FullName;

    [Fact]
    public async Task Records_arrive_one_by_one_in_order_with_the_token()
    {
        await using Receiver receiver = new();
        await using (AuditLog log = Open(receiver.Address, "secret", batch: 1))
        {
            log.Append("{\"a\":1}\n"u8);
            log.Append("{\"a\":2}\n"u8);
            await receiver.WaitForAsync(2);
        }

        Assert.Equal(["{\"a\":1}\n", "{\"a\":2}\n"], receiver.Requests.Select(request => request.Body));
        Assert.All(receiver.Requests, request => Assert.StartsWith("POST /audit?key=hidden", request.Head, StringComparison.Ordinal));
        Assert.All(receiver.Requests, request => Assert.Contains("Authorization: Bearer secret", request.Head, StringComparison.Ordinal));
        Assert.All(receiver.Requests, request => Assert.Contains("application/json", request.Head, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(500)]
    [InlineData(403)]
    [InlineData(302)]
    public async Task What_was_refused_is_sent_again_before_anything_else(int status)
    {
        await using Receiver receiver = new();
        receiver.Answers.Enqueue(status);
        receiver.Answers.Enqueue(status);
        await using (AuditLog log = Open(receiver.Address, token: null, batch: 1))
        {
            log.Append("1\n"u8);
            log.Append("2\n"u8);
            await receiver.WaitForAsync(4);
        }

        Assert.Equal(["1\n", "1\n", "1\n", "2\n"], receiver.Requests.Select(request => request.Body));
    }

    [Fact]
    public async Task Records_wait_for_a_receiver_over_a_restart_and_come_in_batches()
    {
        await using Receiver receiver = new();
        Enumerable.Repeat(503, 100).ToList().ForEach(receiver.Answers.Enqueue);
        await using (AuditLog log = Open(receiver.Address, token: null, batch: 2))
        {
            log.Append("1\n"u8);
            log.Append("2\n"u8);
            log.Append("3\n"u8);
            await receiver.WaitForAsync(1);
        }

        receiver.Answers.Clear();
        receiver.Requests.Clear();
        await using (AuditLog log = Open(receiver.Address, token: null, batch: 2))
        {
            await receiver.WaitForAsync(2);
        }

        Assert.Equal(["1\n2\n", "3\n"], receiver.Requests.Select(request => request.Body));
        Assert.All(receiver.Requests, request => Assert.Contains("application/x-ndjson", request.Head, StringComparison.Ordinal));
    }

    [Fact]
    public void Neither_the_token_nor_path_and_query_are_in_messages()
    {
        AuditWebhookOptions options = new(new Uri("https://log.test/in?key=hidden"), "secret", 1, _folder);
        Assert.Equal("AuditWebhookOptions https://log.test", options.ToString());
        Assert.Equal("Bearer secret", options.Authorization);
        Assert.Equal("Splunk secret", (options with { Token = "Splunk secret" }).Authorization);
    }

    [Theory]
    [InlineData("log.test")]
    [InlineData("ftp://log.test")]
    [InlineData("https://me:secret@log.test")]
    public void Addresses_of_other_kinds_are_refused(string text) => Assert.False(AuditWebhookOptions.TryParseAddress(text, out _));

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    private AuditLog Open(Uri address, string? token, int batch) => AuditLog.Open(
        new AuditOptions { Webhook = new AuditWebhookOptions(address, token, batch, _folder) },
        TimeProvider.System,
        NullLogger.Instance)!;
}
