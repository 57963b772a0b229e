using System.Security.Cryptography;
using System.Text;
using Cairn.FunctionalTests.Hosting;
using Cairn.FunctionalTests.Identities;
using Xunit;

namespace Cairn.FunctionalTests.Sharing;

/// <summary>Conditions on what a request says in its body, and on what is stored.</summary>
public sealed class BodyConditionTests(S3Server server)
{
    private const string Everything = """{"Effect":"Allow","Action":"s3:*","Resource":"*"}""";

    private static readonly (string Query, bool IsOnObject, string Matching, string Other)[] Requests =
    [
        ("retention", true, Retention("GOVERNANCE", 90), Retention("GOVERNANCE", 2)),
        ("retention", true, Retention("COMPLIANCE", 2), Retention("GOVERNANCE", 2)),
        ("legal-hold", true, "<LegalHold><Status>ON</Status></LegalHold>", "<LegalHold><Status>OFF</Status></LegalHold>"),
        ("tagging", true, Tagging("public"), Tagging("internal")),
        ("tagging", false, Tagging("public"), Tagging("internal")),
    ];

    [Theory]
    [InlineData(0, """ "NumericGreaterThan":{"s3:object-lock-remaining-retention-days":"30"} """)]
    [InlineData(1, """ "StringEquals":{"s3:object-lock-mode":"COMPLIANCE"} """)]
    [InlineData(2, """ "StringEquals":{"s3:object-lock-legal-hold":"ON"} """)]
    [InlineData(3, """ "StringEquals":{"s3:RequestObjectTag/class":"public"} """)]
    [InlineData(4, """ "StringEquals":{"aws:RequestTag/class":"public"} """)]
    public async Task Condition_sees_the_body(int request, string condition)
    {
        string bucket = TestUser.NewName("locked");
        await server.Raw.PutAsync($"/{bucket}", "", ("x-amz-bucket-object-lock-enabled", "true"));
        await server.Raw.PutAsync($"/{bucket}/k", "x");
        using TestUser denied = await TestUser.AddWithAsync(server, $"{Everything},{Statement("Deny", condition)}");
        using TestUser allowed = await TestUser.AddWithAsync(server, Statement("Allow", condition));
        (string query, bool isOnObject, string matching, string other) = Requests[request];
        async Task<bool> SucceedsAsync(TestUser user, string body)
        {
            RawRequest put = new("PUT", isOnObject ? $"/{bucket}/k" : $"/{bucket}") { Query = query, Signer = user.Signer };
            int status = (await server.Raw.SendAsync(put.WithText(body))).Status;
            Assert.True(status is 200 or 204 or 403, $"{status}");
            return status != 403;
        }

        Assert.Equal((false, false), (await SucceedsAsync(denied, matching), await SucceedsAsync(allowed, other)));
        Assert.True(await SucceedsAsync(allowed, matching));
        await server.Raw.PutAsync($"/{bucket}/k", "a version without a lock");
        Assert.True(await SucceedsAsync(denied, other));
    }

    [Fact]
    public async Task Request_is_served_if_other_users_change_while_its_body_arrives()
    {
        string bucket = await server.NewBucketAsync();
        await server.Raw.PutAsync($"/{bucket}/k", "x");
        using TestUser user = await TestUser.AddWithAsync(
            server, Statement("Allow", """ "StringEquals":{"s3:RequestObjectTag/class":"public"} """));
        RawRequest put = new RawRequest("PUT", $"/{bucket}/k")
        {
            Query = "tagging",
            Signer = user.Signer,
            Headers = [("expect", "100-continue")],
        }.WithText(Tagging("public"));

        // This request loads the users, so that the next one finds them in memory.
        Assert.Equal(403, (await user.GetAsync($"/{bucket}/k")).Status);
        using RawConnection connection = await server.Raw.ConnectAsync();
        await connection.SendAsync(server.Raw.EncodeHead(put, out _));
        Assert.Equal(100, (await connection.ReceiveAsync()).Status);
        using TestUser other = await TestUser.AddWithAsync(server, Everything);
        await connection.SendAsync(put.Body);

        Assert.Equal(200, (await connection.ReceiveAsync()).Status);
    }

    [Fact]
    public async Task Batch_delete_sees_the_tags_of_each_object()
    {
        string bucket = await server.NewBucketAsync();
        await server.Raw.PutAsync($"/{bucket}/kept", "x", ("x-amz-tagging", "class=record"));
        await server.Raw.PutAsync($"/{bucket}/gone", "x", ("x-amz-tagging", "class=draft"));
        using TestUser user = await TestUser.AddWithAsync(
            server, $"{Everything},{Statement("Deny", """ "StringEquals":{"s3:ExistingObjectTag/class":"record"} """)}");
        byte[] list = Encoding.UTF8.GetBytes("<Delete><Object><Key>kept</Key></Object><Object><Key>gone</Key></Object></Delete>");
        await server.Raw.SendAsync(new RawRequest("POST", $"/{bucket}")
        {
            Query = "delete",
            Signer = user.Signer,
            Body = list,
            Headers = [("x-amz-checksum-sha256", Convert.ToBase64String(SHA256.HashData(list)))],
        });
        Assert.Equal(200, (await server.Raw.GetAsync($"/{bucket}/kept")).Status);
        Assert.Equal(404, (await server.Raw.GetAsync($"/{bucket}/gone")).Status);
    }

    [Theory]
    [InlineData("public", 200)]
    [InlineData("internal", 403)]
    public async Task Condition_sees_the_tags_of_the_bucket(string value, int status)
    {
        string bucket = await server.NewBucketAsync();
        await server.Raw.SendAsync(new RawRequest("PUT", $"/{bucket}") { Query = "tagging" }.WithText(Tagging(value)));
        using TestUser user = await TestUser.AddWithAsync(
            server, Statement("Allow", """ "StringEquals":{"aws:ResourceTag/class":"public"} """));
        Assert.Equal(status, (await user.PutAsync($"/{bucket}/k", "x")).Status);
    }

    [Theory]
    [InlineData("laptop/config", "", 404)]
    [InlineData("desktop/config", "", 403)]
    [InlineData("desktop/config", "prefix=laptop%2F", 403)]
    public async Task Missing_key_is_not_found_only_where_it_could_be_listed(string key, string query, int status)
    {
        string bucket = await server.NewBucketAsync();
        using TestUser user = await TestUser.AddWithAsync(server, """
            {"Effect":"Allow","Action":"s3:GetObject","Resource":"*"},
            {"Effect":"Allow","Action":"s3:ListBucket","Resource":"*","Condition":{"StringLike":{"s3:prefix":"laptop/*"}}}
            """);
        Assert.Equal(status, (await user.GetAsync($"/{bucket}/{key}", query)).Status);
    }

    [Theory]
    [InlineData("s3:DeleteObject", "", "", 400)]
    [InlineData("s3:ListBucket", "/*", "", 400)]
    [InlineData("s3:GetObject", "/*", ""","Condition":{"StringLike":{"s3:prefix":"a/*"}} """, 400)]
    [InlineData("s3:ListBucket", "", ""","Condition":{"StringLike":{"s3:prefix":"a/*"}} """, 204)]
    [InlineData("s3:*", "/*", "", 204)]
    [InlineData("s3:DeleteObject", "*", "", 204)]
    public async Task Bucket_policy_that_can_never_apply_is_refused(string action, string path, string condition, int status)
    {
        string bucket = await server.NewBucketAsync();
        using TestUser root = TestUser.Root(server);
        RawResponse put = await root.PutPolicyAsync(bucket, $$"""
            {"Statement":{"Effect":"Deny","Principal":"*","Action":"{{action}}",
            "Resource":"arn:aws:s3:::{{bucket}}{{path}}"{{condition}} } }
            """);
        Assert.Equal((status, status == 400 ? "MalformedPolicy" : null), (put.Status, put.Code));
    }

    [Theory]
    [InlineData("""{"Effect":"Allow","Action":["ec2:DescribeVolumes","s3-object-lambda:Get*"],"Resource":"*"}""")]
    [InlineData("""{"Effect":"Allow","Action":["admin:*","s3:*"],"Resource":"arn:aws:kms:us-east-1:000000000000:key/*"}""")]
    [InlineData("""{"Effect":"Allow","NotAction":["iam:*","s3:Put*"],"Resource":"*"}""")]
    [InlineData("""{"Sid":"same","Effect":"Deny","Action":"s3:PutObject","Resource":"*"}""")]
    public async Task Statement_for_another_service_is_accepted_and_grants_nothing(string statement)
    {
        string bucket = await server.NewBucketAsync();
        using TestUser user = await TestUser.AddWithAsync(
            server, $$"""{"Sid":"same","Effect":"Allow","Action":"s3:ListBucket","Resource":"*"},{{statement}}""");
        Assert.Equal(200, (await user.GetAsync($"/{bucket}")).Status);
        Assert.Equal(403, (await user.PutAsync($"/{bucket}/k", "x")).Status);
        Assert.Equal(403, (await user.GetAsync("/cairn/admin/v1/users")).Status);
    }

    private static string Statement(string effect, string condition) =>
        $$"""{"Effect":"{{effect}}","Action":"s3:*","Resource":"*","Condition":{ {{condition}} } }""";

    private static string Tagging(string value) => $"<Tagging><TagSet><Tag><Key>class</Key><Value>{value}</Value></Tag></TagSet></Tagging>";

    private static string Retention(string mode, int days) =>
        $"<Retention><Mode>{mode}</Mode><RetainUntilDate>{DateTime.UtcNow.AddDays(days):O}</RetainUntilDate></Retention>";
}
