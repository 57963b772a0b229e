using System.Net;
using System.Text;
using Amazon.Runtime;
using Amazon.S3;
using Amazon.S3.Model;
using Amazon.SecurityToken;
using Amazon.SecurityToken.Model;
using Cairn.FunctionalTests.Hosting;
using Cairn.FunctionalTests.Identities;
using Cairn.FunctionalTests.Sharing;
using Cairn.Primitives.SigV4;
using Cairn.S3.Settings;
using Xunit;

namespace Cairn.FunctionalTests.Sessions;

/// <summary>Method: users ask for temporary keys with AWS's client and as MinIO's do, and use them for all kinds of requests.</summary>
public sealed class AssumeRoleTests(S3Server server)
{
    private const string ReadOnly = """{"Version":"2012-10-17","Statement":[{"Effect":"Allow","Action":"s3:GetObject","Resource":"*"}]}""";

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Temporary_keys_sign_every_kind_of_request()
    {
        string bucket = await server.NewBucketAsync();
        using TestUser user = await TestUser.AddAsync(server, "readwrite");
        Credentials keys = await StsRequests.AssumeRoleAsync(server.Address, user.AccessKey, user.SecretKey);
        Assert.InRange(keys.Expiration!.Value.ToUniversalTime() - DateTime.UtcNow, TimeSpan.FromMinutes(59), TimeSpan.FromMinutes(61));

        // The body is sent in signed chunks.
        using AmazonS3Client client = StsRequests.CreateS3(server.Address, keys);
        await client.PutObjectAsync(
            new PutObjectRequest
            {
                BucketName = bucket, Key = "chunks", InputStream = new MemoryStream(new byte[200_000]), UseChunkEncoding = true,
            },
            Cancellation);
        Assert.Equal(200_000, (await client.GetObjectMetadataAsync(bucket, "chunks", Cancellation)).ContentLength);

        using var browser = new HttpClient();
        string link = await client.GetPreSignedURLAsync(new GetPreSignedUrlRequest
        {
            BucketName = bucket, Key = "chunks", Protocol = Protocol.HTTP, Expires = DateTime.UtcNow.AddMinutes(5),
        });
        Assert.Equal(200_000, (await browser.GetByteArrayAsync(link, Cancellation)).Length);

        UploadFormBuilder form = new UploadFormBuilder(bucket) { AccessKey = keys.AccessKeyId, SecretKey = keys.SecretAccessKey }
            .With("key", "form").With("x-amz-security-token", keys.SessionToken).SignV4();
        using ByteArrayContent body = form.Build();
        Assert.Equal(HttpStatusCode.NoContent, (await browser.PostAsync($"{server.Address}{bucket}", body, Cancellation)).StatusCode);
        Assert.Equal("meow", (await server.Raw.GetAsync($"/{bucket}/form")).Text);
    }

    [Fact]
    public async Task Temporary_key_without_its_own_token_is_refused()
    {
        string bucket = await server.NewBucketAsync();
        Credentials keys = await StsRequests.AssumeRoleAsync(server.Address, S3Server.AccessKey, S3Server.SecretKey);
        Credentials other = await StsRequests.AssumeRoleAsync(server.Address, S3Server.AccessKey, S3Server.SecretKey);
        var signer = new SigV4Signer(keys.AccessKeyId, keys.SecretAccessKey, "us-east-1");
        var request = new RawRequest("GET", $"/{bucket}") { Signer = signer };
        Assert.Equal(200, (await server.Raw.SendAsync(request with { Headers = [Token(keys)] })).Status);
        Assert.Equal("InvalidAccessKeyId", (await server.Raw.SendAsync(request)).Code);
        Assert.Equal("InvalidAccessKeyId", (await server.Raw.SendAsync(request with { Headers = [Token(other)] })).Code);
        Assert.Equal("AccessDenied", (await server.Raw.SendAsync(request with { UnsignedHeaders = [Token(keys)] })).Code);
        Assert.Equal("InvalidToken", (await server.Raw.SendAsync(new RawRequest("GET", $"/{bucket}") { Headers = [Token(keys)] })).Code);

        static (string Name, string Value) Token(Credentials of) => ("x-amz-security-token", of.SessionToken);
    }

    [Fact]
    public async Task Expired_key_is_told_apart_so_that_clients_get_a_new_one()
    {
        string bucket = await server.NewBucketAsync();
        Credentials keys = await StsRequests.AssumeRoleAsync(server.Address, S3Server.AccessKey, S3Server.SecretKey);
        using AmazonS3Client client = StsRequests.CreateS3(
            await server.StartAsync(new S3Options(), identityTime: new LaterTime(TimeSpan.FromHours(1))), keys);
        Assert.Equal("ExpiredToken", await RefuseAsync(
            () => client.ListObjectsV2Async(new ListObjectsV2Request { BucketName = bucket }, Cancellation)));
    }

    [Fact]
    public async Task Session_policy_limits_and_the_end_of_the_user_ends_the_session()
    {
        string bucket = await server.NewBucketAsync();
        await server.Client.PutObjectAsync(new PutObjectRequest { BucketName = bucket, Key = "k", ContentBody = "x" }, Cancellation);
        using TestUser user = await TestUser.AddAsync(server, "readwrite");
        using AmazonS3Client client = StsRequests.CreateS3(
            server.Address, await StsRequests.AssumeRoleAsync(server.Address, user.AccessKey, user.SecretKey, ReadOnly));
        (await client.GetObjectAsync(bucket, "k", Cancellation)).Dispose();
        Assert.Equal("AccessDenied", await RefuseAsync(() => client.DeleteObjectAsync(bucket, "k", Cancellation)));

        using TestUser root = TestUser.Root(server);
        await root.Admin.RemoveUserAsync(user.Name, Cancellation);
        Assert.Equal("InvalidAccessKeyId", await RefuseAsync(() => client.GetObjectAsync(bucket, "k", Cancellation)));
    }

    [Fact]
    public async Task Temporary_keys_of_another_account_stay_in_it()
    {
        using TestTenant tenant = await TestTenant.AddAsync(server);
        string theirs = await tenant.AddBucketAsync();
        string ours = await server.NewBucketAsync();
        using AmazonS3Client client = StsRequests.CreateS3(
            server.Address, await StsRequests.AssumeRoleAsync(server.Address, tenant.Root.AccessKey, tenant.Root.SecretKey));
        (await client.GetObjectAsync(theirs, "a", Cancellation)).Dispose();
        Assert.Equal([theirs], (await client.ListBucketsAsync(Cancellation)).Buckets.Select(bucket => bucket.BucketName));
        Assert.Equal("AccessDenied", await RefuseAsync(() => client.ListObjectsV2Async(new() { BucketName = ours }, Cancellation)));
    }

    [Fact]
    public async Task Revoked_sessions_end_and_new_ones_can_begin()
    {
        string bucket = await server.NewBucketAsync();
        using TestUser user = await TestUser.AddAsync(server, "readwrite");
        using TestUser root = TestUser.Root(server);
        foreach (bool isMinio in (bool[])[false, true])
        {
            using AmazonS3Client client = StsRequests.CreateS3(
                server.Address, await StsRequests.AssumeRoleAsync(server.Address, user.AccessKey, user.SecretKey));
            await client.ListObjectsV2Async(new ListObjectsV2Request { BucketName = bucket }, Cancellation);
            if (isMinio)
            {
                Assert.Equal(204, (await server.Raw.SendAsync(new RawRequest("POST", "/minio/admin/v3/revoke-tokens/builtin")
                {
                    Query = $"fullRevoke=true&user={user.Name}",
                    Signer = new SigV4Signer(S3Server.AccessKey, S3Server.SecretKey, region: ""),
                })).Status);
            }
            else
            {
                await root.Admin.RevokeSessionsAsync(user.Name, Cancellation);
            }

            Assert.Equal("InvalidAccessKeyId", await RefuseAsync(
                () => client.ListObjectsV2Async(new ListObjectsV2Request { BucketName = bucket }, Cancellation)));
        }
    }

    [Fact]
    public async Task Temporary_keys_of_another_account_are_of_that_account_and_end_with_it()
    {
        using TestTenant acme = await TestTenant.AddAsync(server);
        string bucket = await acme.AddBucketAsync();
        string ours = await server.NewBucketAsync();
        Credentials keys = await StsRequests.AssumeRoleAsync(server.Address, acme.Root.AccessKey, acme.Root.SecretKey);
        using AmazonS3Client client = StsRequests.CreateS3(server.Address, keys);
        (await client.GetObjectAsync(bucket, "a", Cancellation)).Dispose();
        Assert.Equal("AccessDenied", await RefuseAsync(() => client.ListObjectsV2Async(new() { BucketName = ours }, Cancellation)));
        using AmazonSecurityTokenServiceClient sts = StsRequests.CreateSts(server.Address, keys);
        Assert.Equal(acme.Id, (await sts.GetCallerIdentityAsync(new GetCallerIdentityRequest(), Cancellation)).Account);

        // The store's revocations are not theirs.
        using TestUser root = TestUser.Root(server);
        await root.Admin.RevokeSessionsAsync("idp/", Cancellation);
        (await client.GetObjectAsync(bucket, "a", Cancellation)).Dispose();
        await acme.Root.Admin.RevokeSessionsAsync(user: null, Cancellation);
        Assert.Equal("InvalidAccessKeyId", await RefuseAsync(() => client.GetObjectAsync(bucket, "a", Cancellation)));

        using AmazonS3Client other = StsRequests.CreateS3(
            server.Address, await StsRequests.AssumeRoleAsync(server.Address, acme.Root.AccessKey, acme.Root.SecretKey));
        await root.Admin.DisableAccountAsync(acme.Id, Cancellation);
        Assert.Equal("InvalidAccessKeyId", await RefuseAsync(() => other.GetObjectAsync(bucket, "a", Cancellation)));
    }

    [Fact]
    public async Task Caller_learns_who_he_is()
    {
        using TestUser user = await TestUser.AddAsync(server);
        string arn = $"arn:aws:iam::000000000000:user/{user.Name}";
        Assert.Equal(arn, await AskAsync(new BasicAWSCredentials(user.AccessKey, user.SecretKey)));
        Assert.Equal(
            $"arn:aws:sts::000000000000:assumed-role/{user.Name}/job-1",
            await AskAsync(await StsRequests.AssumeRoleAsync(server.Address, user.AccessKey, user.SecretKey)));
        Assert.Equal(
            "arn:aws:iam::000000000000:root", await AskAsync(new BasicAWSCredentials(S3Server.AccessKey, S3Server.SecretKey)));

        // A presigned link says so as well: services have their callers prove with one who they are.
        var request = new RawRequest("GET", "/")
        {
            Query = "Action=GetCallerIdentity&Version=2011-06-15",
            Signer = new SigV4Signer(user.AccessKey, user.SecretKey, "us-east-1", "sts"),
            PayloadHash = Convert.ToHexStringLower(System.Security.Cryptography.SHA256.HashData([])),
        };
        RawResponse answer = await server.Raw.SendAsync(
            request with { IsSigned = false, Query = server.Raw.Presign(request, TimeSpan.FromMinutes(1)) });
        Assert.Equal(arn, answer.Find("Arn"));

        using AmazonSecurityTokenServiceClient own =
            StsRequests.CreateSts(server.Address, new BasicAWSCredentials(user.AccessKey, user.SecretKey));
        GetSessionTokenResponse session = await own.GetSessionTokenAsync(new GetSessionTokenRequest(), Cancellation);
        Assert.Equal($"arn:aws:sts::000000000000:assumed-role/{user.Name}/session", await AskAsync(session.Credentials));

        async Task<string> AskAsync(AWSCredentials keys)
        {
            using AmazonSecurityTokenServiceClient sts = StsRequests.CreateSts(server.Address, keys);
            return (await sts.GetCallerIdentityAsync(new GetCallerIdentityRequest(), Cancellation)).Arn;
        }
    }

    [Fact]
    public async Task Parameters_may_be_in_the_query_and_the_signature_for_no_region()
    {
        using TestUser user = await TestUser.AddAsync(server, "readwrite");
        RawRequest form = StsRequests.Form("Action=AssumeRole&Version=2011-06-15&DurationSeconds=900", user.AccessKey, user.SecretKey);
        RawResponse answer = await server.Raw.SendAsync(form);
        Assert.Equal((200, "AssumeRoleResponse"), (answer.Status, answer.Xml.Name.LocalName));
        Assert.StartsWith("ASIA", answer.Find("AccessKeyId"), StringComparison.Ordinal);
        Assert.Equal(answer.Header("x-amz-request-id"), answer.Find("RequestId"));

        answer = await server.Raw.SendAsync(form with { Query = Encoding.UTF8.GetString(form.Body), Body = [], Headers = [] });
        Assert.StartsWith("ASIA", answer.Find("AccessKeyId"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Action=AssumeRole&DurationSeconds=899", "ValidationError", 400)]
    [InlineData("Action=AssumeRole&DurationSeconds=soon", "ValidationError", 400)]
    [InlineData("Action=AssumeRole&RoleSessionName=a%20b", "ValidationError", 400)]
    [InlineData("Action=AssumeRole&Policy=%7B%7D", "MalformedPolicyDocument", 400)]
    [InlineData("Action=AssumeRole&PolicyArns.member.1.arn=arn%3Aaws%3Aiam%3A%3Aaws%3Apolicy%2Fx", "NotImplemented", 501)]
    [InlineData("Action=AssumeRole&Version=2010-01-01", "InvalidAction", 400)]
    [InlineData("Action=AssumeEverything", "InvalidAction", 400)]
    [InlineData("Action=GetFederationToken", "NotImplemented", 501)]
    [InlineData("Version=2011-06-15", "MissingAction", 400)]
    [InlineData("Action=%ZZ", "ValidationError", 400)]
    public async Task Bad_request_is_refused_with_the_error_of_the_token_service(string form, string code, int status)
    {
        RawResponse answer = await server.Raw.SendAsync(StsRequests.Form(form, S3Server.AccessKey, S3Server.SecretKey));
        Assert.Equal((status, "ErrorResponse", code), (answer.Status, answer.Xml.Name.LocalName, answer.Find("Code")));
    }

    [Fact]
    public async Task Only_a_signature_over_the_body_gives_keys()
    {
        const string text = "Action=AssumeRole&Version=2011-06-15";
        RawRequest form = StsRequests.Form(text, S3Server.AccessKey, S3Server.SecretKey);
        Assert.Equal("MissingAuthenticationToken", await CodeAsync(form with { IsSigned = false }));
        Assert.Equal("SignatureDoesNotMatch", await CodeAsync(StsRequests.Form(text, S3Server.AccessKey, "wrong secret")));
        Assert.Equal("InvalidClientTokenId", await CodeAsync(StsRequests.Form(text, "nobody", S3Server.SecretKey)));
        Assert.Equal(
            "AuthorizationHeaderMalformed", await CodeAsync(StsRequests.Form(text, S3Server.AccessKey, S3Server.SecretKey, "s3")));
        Assert.Equal("AccessDenied", await CodeAsync(form with { PayloadHash = "UNSIGNED-PAYLOAD" }));
        Assert.Equal("XAmzContentSHA256Mismatch", await CodeAsync(form with { PayloadHash = new string('0', 64) }));

        var link = new RawRequest("GET", "/") { Query = text, Signer = form.Signer, PayloadHash = Hash([]) };
        Assert.Equal("AccessDenied", await CodeAsync(
            link with { IsSigned = false, Query = server.Raw.Presign(link, TimeSpan.FromMinutes(1)) }));

        Credentials keys = await StsRequests.AssumeRoleAsync(server.Address, S3Server.AccessKey, S3Server.SecretKey);
        form = StsRequests.Form(text, keys.AccessKeyId, keys.SecretAccessKey);
        Assert.Equal("AccessDenied", await CodeAsync(
            form with { Headers = [.. form.Headers, ("x-amz-security-token", keys.SessionToken)] }));

        async Task<string?> CodeAsync(RawRequest request) => (await server.Raw.SendAsync(request)).Find("Code");
        static string Hash(byte[] body) => Convert.ToHexStringLower(System.Security.Cryptography.SHA256.HashData(body));
    }

    [Fact]
    public async Task Policy_can_deny_temporary_keys()
    {
        using TestUser root = TestUser.Root(server);
        string name = TestUser.NewName("no-sessions");
        await root.Admin.PutPolicyAsync(
            name,
            """{"Version":"2012-10-17","Statement":[{"Effect":"Deny","Action":"sts:AssumeRole","Resource":"*"}]}"""u8.ToArray(),
            Cancellation);
        using TestUser user = await TestUser.AddAsync(server, "readwrite", name);
        AmazonSecurityTokenServiceException refusal = await Assert.ThrowsAsync<AmazonSecurityTokenServiceException>(
            () => StsRequests.AssumeRoleAsync(server.Address, user.AccessKey, user.SecretKey));
        Assert.Equal("AccessDenied", refusal.ErrorCode);
    }

    private static async Task<string> RefuseAsync<T>(Func<Task<T>> request) =>
        (await Assert.ThrowsAsync<AmazonS3Exception>(request)).ErrorCode;

    private sealed class LaterTime(TimeSpan span) : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => base.GetUtcNow() + span;
    }
}
