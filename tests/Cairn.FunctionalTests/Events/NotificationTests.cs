using System.Text;
using System.Text.Json.Nodes;
using System.Threading.Channels;
using Cairn.Delivery.Events;
using Cairn.FunctionalTests.Hosting;
using Cairn.FunctionalTests.Identities;
using Cairn.Http.Errors;
using Xunit;

namespace Cairn.FunctionalTests.Events;

/// <summary>Rules, webhooks and listeners. The store is this class's own, because listeners affect the whole store.</summary>
public sealed class NotificationTests(S3Server server) : IClassFixture<S3Server>
{
    private const string Queue = "<Queue>arn:minio:sqs::PRIMARY:webhook</Queue>";
    private const string Created = "<Event>s3:ObjectCreated:*</Event>";
    private const string Filter = "<Filter><S3Key><FilterRule><Name>suffix</Name><Value>.jpg</Value></FilterRule></S3Key></Filter>";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_webhook_gets_what_the_rule_asks_for_again_after_it_has_failed()
    {
        Channel<(string Authorization, JsonNode Body)> received = Channel.CreateUnbounded<(string, JsonNode)>();
        int requests = 0;
        await using S3Server node = new();
        Uri address = await node.ListenAsync(async context =>
        {
            context.Response.StatusCode = Interlocked.Increment(ref requests) == 1 ? 500 : 200;
            JsonNode body = (await JsonNode.ParseAsync(context.Request.Body, cancellationToken: context.RequestAborted))!;
            received.Writer.TryWrite((context.Request.Headers.Authorization.ToString(), body));
        });
        await node.InitializeAsync([new EventWebhook("primary", address, "secret", "us-east-1")]);
        string bucket = await node.NewBucketAsync();
        Assert.Equal(200, (await node.Raw.SendAsync(Put(bucket, Queue + Created + Filter))).Status);
        Assert.Contains(Queue + Created + Filter, (await node.Raw.GetAsync($"/{bucket}", "notification")).Text, StringComparison.Ordinal);
        await node.Raw.PutAsync($"/{bucket}/other.txt", "x");
        await node.Raw.PutAsync($"/{bucket}/a/b%20c%2B.jpg", "123", ("x-amz-meta-made-by", "me"));

        (string authorization, JsonNode first) = await received.Reader.ReadAsync(Token);
        Assert.True(JsonNode.DeepEquals(first, (await received.Reader.ReadAsync(Token)).Body));
        Assert.Equal(
            ("Bearer secret", "s3:ObjectCreated:Put", $"{bucket}/a/b c+.jpg"),
            (authorization, (string?)first["EventName"], (string?)first["Key"]));
        JsonNode made = first["Records"]![0]!["s3"]!["object"]!;
        Assert.Equal(
            ("a%2Fb+c%2B.jpg", 3, "me"), ((string?)made["key"], (int)made["size"]!, (string?)made["userMetadata"]!["X-Amz-Meta-Made-By"]));
        using TestUser root = TestUser.Root(node);
        while (await root.Admin.ListEventTargetsAsync(Token) is not [{ State: "ok", Sent: > 0, WaitingSince: null }])
        {
            await Task.Delay(TimeSpan.FromMilliseconds(50), Token);
        }

        Assert.Equal(200, (await node.Raw.SendAsync(Put(bucket, "").WithText("<NotificationConfiguration/>"))).Status);
        Assert.Empty((await node.Raw.GetAsync($"/{bucket}", "notification")).Xml.Elements());
        using TestTenant tenant = await TestTenant.AddAsync(node);
        RawRequest foreign = Put(await tenant.AddBucketAsync(), Queue + Created) with { Signer = tenant.Root.Signer };
        Assert.Equal("AccessDenied", (await node.Raw.SendAsync(foreign)).Code);
    }

    [Fact]
    public async Task A_listener_hears_of_its_bucket_until_its_user_is_removed()
    {
        (string bucket, string other) = (await server.NewBucketAsync(), await server.NewBucketAsync());
        using TestUser root = TestUser.Root(server);
        using TestUser user = await TestUser.AddAsync(server, "readwrite");
        RawRequest listen = new("GET", $"/{bucket}/") { Query = "events=s3%3AObjectCreated%3A%2A&ping=3600&prefix=a&suffix=" };
        Assert.Equal("AccessDenied", (await server.Raw.SendAsync(listen with { IsSigned = false })).Code);
        Uri link = new(server.Address, listen.Path + "?" + server.Raw.Presign(listen with { Signer = user.Signer }, TimeSpan.FromHours(1)));
        using HttpClient http = new();
        using StreamReader lines = new(await http.GetStreamAsync(link, Token));
        await server.Raw.PutAsync($"/{other}/a", "x");
        await server.Raw.PutAsync($"/{bucket}/b", "x");
        await server.Raw.PutAsync($"/{bucket}/a/b", "x");
        Assert.Equal("a/b", (string?)JsonNode.Parse((await lines.ReadLineAsync(Token))!)!["Records"]![0]!["s3"]!["object"]!["key"]);

        await root.Admin.RemoveUserAsync(user.Name, Token);
        await server.Raw.PutAsync($"/{bucket}/a/secret", "x");
        Assert.DoesNotContain("secret", await lines.ReadToEndAsync(Token), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(Queue, "not supported")]
    [InlineData(Queue + "<Event>s3:ObjectAccessed:*</Event>", "not supported")]
    [InlineData(Queue + Created + "<Event>s3:Unheard</Event>", "not supported")]
    [InlineData(Created + "<Queue>primary</Queue>", "not well-formed")]
    [InlineData(Created + "<Queue>arn:minio:sqs::other:kafka</Queue>", "does not exist")]
    [InlineData(Queue + Created + "<Filter><S3Key><FilterRule><Name>infix</Name></FilterRule></S3Key></Filter>", "one prefix")]
    public async Task A_rule_whose_events_would_never_come_is_refused(string rule, string reason)
    {
        RawResponse refused = await server.Raw.SendAsync(Put(await server.NewBucketAsync(), rule));
        Assert.Equal("InvalidArgument", refused.Code);
        Assert.Contains(reason, refused.Text, StringComparison.Ordinal);
    }

    [Fact]
    public void A_damaged_document_is_refused_or_kept_in_a_form_that_reads_the_same()
    {
        Random random = new(1);
        for (int round = 0; round < 2000; round++)
        {
            byte[] document = Put("b", "<Id>some name</Id>" + Queue + Created + Filter).Body;
            document[random.Next(document.Length)] = (byte)random.Next(256);
            string? kept = null;
            Assert.True(Record.Exception(() => kept = NotificationDocument.Parse(document)) is null or S3Exception);
            Assert.Equal(kept, kept is null ? null : NotificationDocument.Parse(Encoding.UTF8.GetBytes(kept)));
        }
    }

    [Theory]
    [InlineData("_A", "ENABLE", "on", "ENDPOINT")]
    [InlineData("_A", "ENABLE", "perhaps", "ENABLE")]
    [InlineData("_A", "ENABLE", "off", "")]
    [InlineData("", "ENDPOINT", "ftp://hook.test", "ENDPOINT")]
    [InlineData("_A:B", "ENDPOINT", "http://hook.test", "ENDPOINT")]
    public void Settings_of_a_webhook_are_checked(string ending, string name, string value, string blamed)
    {
        string refused = "";
        EventWebhook.Read(ending, new Dictionary<string, string> { [name] = value }, "", (setting, _) => refused += setting);
        Assert.Equal(blamed, refused);
    }

    private static RawRequest Put(string bucket, string rule) => new RawRequest("PUT", $"/{bucket}") { Query = "notification" }
        .WithText($"<NotificationConfiguration><QueueConfiguration>{rule}</QueueConfiguration></NotificationConfiguration>");
}
