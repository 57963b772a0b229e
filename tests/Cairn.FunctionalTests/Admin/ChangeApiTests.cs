using System.Text.Json;
using Cairn.Client.Admin;
using Cairn.Client.S3;
using Cairn.FunctionalTests.Hosting;
using Cairn.FunctionalTests.Identities;
using Xunit;

namespace Cairn.FunctionalTests.Admin;

/// <summary>A follower of a bucket, through the typed client; raw requests for what must be refused.</summary>
public sealed class ChangeApiTests(S3Server server)
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Follower_reads_what_changed_in_its_bucket_once()
    {
        using AdminClient client = new(Options);
        string bucket = await server.NewBucketAsync();
        string other = await server.NewBucketAsync();
        FollowerReport follower = await client.FollowAsync(bucket, bucket, Token);
        Assert.True(follower.IsNew);
        Assert.Equal(200, (await server.Raw.PutAsync($"/{other}/elsewhere", "x")).Status);
        Assert.Equal(200, (await server.Raw.PutAsync($"/{bucket}/photos/caf%C3%A9", "x")).Status);
        Assert.Equal(204, (await server.Raw.SendAsync(new RawRequest("DELETE", $"/{bucket}/photos/caf%C3%A9"))).Status);

        List<ChangeReport> changes = [];
        long position = follower.Position;
        while (changes.Count == 0 || changes.MaxBy(change => change.Ballot, StringComparer.Ordinal)!.Kind != "remove")
        {
            ChangesReport report = await client.GetChangesAsync(bucket, bucket, position, Token);
            changes.AddRange(report.Changes);
            position = report.Position;
            await Task.Delay(TimeSpan.FromMilliseconds(20), Token);
        }

        Assert.All(changes, change => Assert.Equal((bucket, "photos/café", "null"), (change.Bucket, change.Key, change.Version)));
        await client.ConfirmChangesAsync(bucket, position, Token);
        FollowerReport again = await client.FollowAsync(bucket, bucket, Token);
        Assert.Equal((position, false), (again.Position, again.IsNew));
        Assert.Contains(await client.ListFollowersAsync(Token), listed => listed.Name == bucket && listed.Position == position);

        await client.EndFollowingAsync(bucket, Token);
        AdminException gone = await Assert.ThrowsAsync<AdminException>(() => client.GetChangesAsync(bucket, bucket, position, Token));
        Assert.Equal("NoSuchFollower", gone.Code);
    }

    [Fact]
    public async Task Changes_of_a_migrated_version_show_its_uuid()
    {
        const string Id = "5f1d7e0a-3c52-4b8e-9a41-0c6d2e7f8b93";
        using AdminClient client = new(Options);
        using S3Client objects = new(Options);
        string bucket = await server.NewBucketAsync();
        await objects.PutBucketSettingAsync(
            bucket, "versioning", "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>"u8.ToArray(), Token);
        long position = (await client.FollowAsync(bucket, bucket, Token)).Position;
        S3Request import = new S3Request(HttpMethod.Put, bucket, "key") { Body = "x"u8.ToArray() }.With("versionId", Id)
            .WithHeaders([new("x-minio-source-replication-request", "true"), new("x-minio-source-mtime", "2020-01-01T00:00:00Z")]);

        Assert.Equal(Id, await SendAsync(import, "put"));
        Assert.Equal(Id, await SendAsync(new S3Request(HttpMethod.Delete, bucket, "key").With("versionId", Id), "remove"));
        await client.EndFollowingAsync(bucket, Token);

        async Task<string> SendAsync(S3Request request, string kind)
        {
            (await objects.SendRequestAsync(request, Token)).Dispose();
            while (true)
            {
                ChangesReport report = await client.GetChangesAsync(bucket, bucket, position, Token);
                position = report.Position;
                if (report.Changes.FirstOrDefault(change => change.Kind == kind) is { } found)
                {
                    return found.Version;
                }

                await Task.Delay(TimeSpan.FromMilliseconds(20), Token);
            }
        }
    }

    [Fact]
    public async Task Changes_name_keys_only_to_those_who_may_list_them()
    {
        (string own, string other) = (await server.NewBucketAsync(), await server.NewBucketAsync());
        using TestUser user = await TestUser.AddWithAsync(server, $$"""
            {"Effect":"Allow","Action":["admin:GetBucketTarget","admin:SetBucketTarget"]},
            {"Effect":"Allow","Action":"s3:ListBucket","Resource":"arn:aws:s3:::{{own}}"}
            """);
        long position = (await user.Admin.FollowAsync(own, own, Token)).Position;
        await user.Admin.GetChangesAsync(own, own, position, Token);
        AdminException refused = await Assert.ThrowsAsync<AdminException>(() => user.Admin.GetChangesAsync(own, other, position, Token));
        Assert.Equal("AccessDenied", refused.Code);
        await user.Admin.EndFollowingAsync(own, Token);
    }

    [Theory]
    [InlineData("GET", "changes?bucket=b", 400, "InvalidArgument")]
    [InlineData("GET", "changes?bucket=no-such-bucket&follower=f", 404, "NoSuchBucket")]
    [InlineData("GET", "changes?bucket=b&follower=f&after=-1", 400, "InvalidArgument")]
    [InlineData("GET", "changes?bucket=b&follower=f&after=9223372036854775807", 400, "InvalidArgument")]
    [InlineData("POST", "changes/confirm?follower=f", 400, "InvalidArgument")]
    [InlineData("POST", "changes/confirm?follower=nobody&position=1", 404, "NoSuchFollower")]
    [InlineData("POST", "changes/followers", 400, "InvalidArgument")]
    [InlineData("POST", "changes/followers?name=f&bucket=no-such-bucket", 404, "NoSuchBucket")]
    [InlineData("DELETE", "changes/followers?name=nobody", 404, "NoSuchFollower")]
    public async Task Requests_that_mean_nothing_are_refused(string method, string path, int status, string code)
    {
        string[] parts = path.Split('?');
        RawResponse got = await server.Raw.SendAsync(
            new RawRequest(method, AdminPaths.Root + parts[0]) { Query = parts.ElementAtOrDefault(1) ?? "" });
        AdminError error = JsonSerializer.Deserialize(got.Body, AdminJson.Default.AdminError)!;
        Assert.Equal((status, code), (got.Status, error.Code));
    }

    private S3ClientOptions Options => new()
    {
        Endpoint = server.Address,
        AccessKey = S3Server.AccessKey,
        SecretKey = S3Server.SecretKey,
    };
}
