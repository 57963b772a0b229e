using System.Text.Json;
using Amazon.S3.Model;
using Cairn.FunctionalTests.Hosting;
using Cairn.FunctionalTests.Identities;
using Cairn.FunctionalTests.Tables;
using Cairn.Telemetry.Audit;
using Microsoft.Extensions.Logging.Abstractions;
using Npgsql;
using Xunit;

namespace Cairn.FunctionalTests.Postgres;

public sealed class ObjectExportTests(S3Server server)
{
    private const string Rows = "(SELECT range::int AS n, 'a,b' AS s FROM range($1))";

    [Fact]
    public async Task A_query_becomes_an_object_in_each_format()
    {
        await using PostgresNode node = await PostgresNode.StartAsync(server);
        await using NpgsqlConnection db = await node.ConnectAsync();
        string bucket = await server.NewBucketAsync();
        Assert.Equal(2, await db.RunAsync($"COPY {Rows} TO 's3://{bucket}/it''s ?%41/a.csv'", 2));
        Assert.Equal(
            "n,s\n0,\"a,b\"\n1,\"a,b\"\n", (await server.Raw.GetAsync($"/{bucket}/it%27s%20%3F%2541/a.csv")).Text);
        Assert.Equal(1, await db.RunAsync($"COPY {Rows} TO 's3://{bucket}/lines' (FORMAT json)", 1));
        Assert.Equal("{\"n\":0,\"s\":\"a,b\"}\n", (await server.Raw.GetAsync($"/{bucket}/lines")).Text);
        Assert.Equal(100_000, await db.RunAsync($"COPY {Rows} TO 's3://{bucket}/a.parquet'", 100_000));
        Assert.Equal([99_999], await db.ReadAsync($"SELECT max(n) FROM 's3://{bucket}/a.parquet'"));
        await db.RunAsync($"COPY (SELECT 1) TO 's3://{bucket}/a.csv' (DELIMITER ';')").FailsWithAsync("0A000");
        await db.RunAsync($"COPY (SELECT 1) TO 's3://{bucket}/a.csv.gz' (FORMAT csv)").FailsWithAsync("0A000");
        await db.RunAsync($"COPY (SELECT 1) TO 's3://{bucket}-missing/a.csv'").FailsWithAsync("42704");
        await db.RunAsync($"BEGIN READ ONLY; COPY (SELECT 1) TO 's3://{bucket}/a.csv'").FailsWithAsync("25006");

        // An API key has no S3 permissions.
        await node.Tables.ExpectAsync(
            403,
            "POST /v1/query",
            JsonSerializer.Serialize(new { sql = $"COPY (SELECT 1) TO 's3://{bucket}/a.csv'" }),
            ("X-API-Key", TestTables.AdminKey));
    }

    [Fact]
    public async Task The_object_is_authorized_locked_and_audited_like_a_PUT_of_the_caller()
    {
        string bucket = TestUser.NewName("locked"), file = Path.GetTempFileName();
        await server.Client.PutBucketAsync(
            new PutBucketRequest { BucketName = bucket, ObjectLockEnabledForBucket = true });
        const string Rule = "<ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled><Rule>"
            + "<DefaultRetention><Mode>GOVERNANCE</Mode><Days>1</Days></DefaultRetention></Rule>"
            + "</ObjectLockConfiguration>";
        await server.Raw.SendAsync(new RawRequest("PUT", $"/{bucket}") { Query = "object-lock=" }.WithText(Rule));
        using TestUser user = await TestUser.AddWithAsync(server, $$$"""
            {"Effect":"Allow","Action":["s3:GetObject","s3:PutObject"],"Resource":"arn:aws:s3:::{{{bucket}}}/own/*"},
            {"Effect":"Deny","Action":"s3:PutObject","Resource":"arn:aws:s3:::{{{bucket}}}/own/tls*",
            "Condition":{"Bool":{"aws:SecureTransport":"false"} } }
            """);
        await using (AuditLog audit = AuditLog.Open(
            new AuditOptions { File = file }, TimeProvider.System, NullLogger.Instance)!)
        {
            await using PostgresNode node = await PostgresNode.StartAsync(server, audit: audit);
            await using NpgsqlConnection db = await node.ConnectAsync(user.AccessKey, user.SecretKey);
            await db.RunAsync($"COPY (SELECT 1) TO 's3://{bucket}/own/a.csv'");
            await db.RunAsync($"COPY (SELECT 1) TO 's3://{bucket}/other/a.csv'").FailsWithAsync("42501");
            await db.RunAsync($"COPY (SELECT 1) TO 's3://{bucket}/own/tls.csv'").FailsWithAsync("42501");
            await db.RunAsync($"COPY secret TO 's3://{bucket}/own/b.csv'").FailsWithAsync("42501");
        }

        string[] puts = [.. (await File.ReadAllLinesAsync(file)).Where(line => line.Contains("\"PutObject\""))];
        File.Delete(file);
        Assert.Equal(3, puts.Length);
        Assert.All(puts, record => Assert.Contains(user.AccessKey, record));
        Assert.Equal(
            "GOVERNANCE", (await server.Raw.GetAsync($"/{bucket}/own/a.csv")).Header("x-amz-object-lock-mode"));
        Assert.Equal(404, (await server.Raw.GetAsync($"/{bucket}/other/a.csv")).Status);
    }
}
