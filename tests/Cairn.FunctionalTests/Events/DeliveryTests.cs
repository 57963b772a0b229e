using System.Text.Json.Nodes;
using System.Threading.Channels;
using Cairn.Client.Admin;
using Cairn.Delivery.Events;
using Cairn.FunctionalTests.Hosting;
using Cairn.FunctionalTests.Identities;
using Cairn.FunctionalTests.Sharing;
using Xunit;

namespace Cairn.FunctionalTests.Events;

/// <summary>What a webhook gets. Each test has a store of its own, because a store takes its targets once.</summary>
public sealed class DeliveryTests : IAsyncLifetime
{
    private readonly S3Server _server = new();
    private readonly Channel<string> _received = Channel.CreateUnbounded<string>();
    private string _bucket = "";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        Uri address = await _server.ListenAsync(async context =>
        {
            JsonNode body = (await JsonNode.ParseAsync(context.Request.Body, cancellationToken: context.RequestAborted))!;
            string line = $"{body["EventName"]} {body["Key"]}".Replace($"{_bucket}/", "", StringComparison.Ordinal);
            context.Response.StatusCode = !line.Contains("poison", StringComparison.Ordinal) && _received.Writer.TryWrite(line) ? 200 : 400;
        });
        await _server.InitializeAsync([new EventWebhook("hook", address, null, "us-east-1")]);
        _bucket = await _server.NewBucketAsync();
    }

    public ValueTask DisposeAsync() => _server.DisposeAsync();

    [Fact]
    public async Task Copies_and_forms_have_their_own_events_and_filters_take_wildcards()
    {
        await PutRulesAsync(Rule("Copy", "*.jpg"), Rule("Post", ""), Rule("Post", ""));
        Assert.Equal(2, (await _server.Raw.GetAsync($"/{_bucket}", "notification")).Xml.Elements().Count());
        await _server.Raw.PutAsync($"/{_bucket}/put.jpg", "x");
        await _server.Raw.PutAsync($"/{_bucket}/copy.txt", "", ("x-amz-copy-source", $"/{_bucket}/put.jpg"));
        await _server.Raw.PutAsync($"/{_bucket}/a/copy.jpg", "", ("x-amz-copy-source", $"/{_bucket}/put.jpg"));
        Assert.Equal("s3:ObjectCreated:Copy a/copy.jpg", await _received.Reader.ReadAsync(Token));

        using HttpClient browser = new();
        using HttpContent form = new UploadFormBuilder(_bucket).With("key", "form").SignV4().Build();
        using HttpResponseMessage posted = await browser.PostAsync(new Uri(_server.Address, _bucket), form, Token);
        posted.EnsureSuccessStatusCode();
        Assert.Equal("s3:ObjectCreated:Post form", await _received.Reader.ReadAsync(Token));
    }

    [Fact]
    public async Task An_event_that_the_target_refuses_is_shown_and_holds_up_no_other()
    {
        await PutRulesAsync(Rule("*", ""));
        using TestUser root = TestUser.Root(_server);
        await _server.Raw.PutAsync($"/{_bucket}/poison", "x");
        while (await root.Admin.ListEventTargetsAsync(Token) is not [{ State: "failing" }])
        {
            await Task.Delay(TimeSpan.FromMilliseconds(50), Token);
        }

        Assert.Equal([$"{_bucket}/poison: it returned 400"], (await root.Admin.ListEventTargetsAsync(Token))[0].Quarantined);
        VerdictReport verdict = await root.Admin.GetVerdictAsync(Token);
        Assert.Equal("serviceFailing", verdict.Code);
        Assert.Contains(verdict.Advice, advice => advice.Code == "eventsFailing");
        await _server.Raw.PutAsync($"/{_bucket}/later", "x");
        Assert.Equal("s3:ObjectCreated:Put later", await _received.Reader.ReadAsync(Token));
    }

    private static string Rule(string method, string suffix) =>
        $"<QueueConfiguration><Queue>arn:minio:sqs::hook:webhook</Queue><Event>s3:ObjectCreated:{method}</Event><Filter><S3Key>"
        + $"<FilterRule><Name>suffix</Name><Value>{suffix}</Value></FilterRule></S3Key></Filter></QueueConfiguration>";

    private async Task PutRulesAsync(params string[] rules) => Assert.Equal(200, (await _server.Raw.SendAsync(
        new RawRequest("PUT", $"/{_bucket}") { Query = "notification" }
            .WithText($"<NotificationConfiguration>{string.Concat(rules)}</NotificationConfiguration>"))).Status);
}
