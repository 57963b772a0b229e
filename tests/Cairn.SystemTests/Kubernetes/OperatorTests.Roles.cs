using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Cairn.Client.Admin;
using Cairn.SystemTests.Harness;
using static Cairn.SystemTests.Kubernetes.SharedStore;

namespace Cairn.SystemTests.Kubernetes;

/// <summary>Service accounts that sign in with their tokens.</summary>
public sealed partial class OperatorTests
{
    private const string Roles = "serviceaccountroles";

    [Fact]
    public async Task A_token_gets_exactly_the_permissions_of_its_role_through_the_aws_cli()
    {
        const string Arn = "arn:aws:iam::000000000000:role/kubernetes.shop.reports";
        const string Read = "s3 cp s3://reports/public/a -";
        const string Refused = "when calling the AssumeRoleWithWebIdentity operation";
        await Plane.ApplyAsync(Bucket("shop", "reports") + Role("shop", "reports", "ReadOnly, prefix: public/"));
        Assert.Contains(Arn, await Plane.WaitForAsync(Roles, "shop", "reports", "Bound"), StringComparison.Ordinal);
        await store.Root.PutObjectAsync("reports", "public/a", "text"u8.ToArray(), Token);
        await store.Root.PutObjectAsync("reports", "private", Content, Token);
        string token = await CreateTokenAsync("shop", "reports", "cairn");

        // The CLI keeps its session in this folder.
        using ScratchFolder pod = new();
        ProgramResult read = await RunAsync(token, Read, pod);
        Assert.True(read.Output == "text", $"{read.Errors}\n{store.Node.LogTail}");
        await ExpectAsync("403", token, "s3 cp s3://reports/private -", pod);
        await ExpectAsync("AccessDenied", token, "s3 cp token s3://reports/public/b", pod);
        await ExpectAsync("AccessDenied", token, "s3 rm s3://reports/public/a", pod);
        await ExpectAsync("AccessDenied", token, "s3 mb s3://more-reports", pod);

        await ExpectAsync(Refused, await CreateTokenAsync("blog", "reports", "cairn"), Read);
        await ExpectAsync(Refused, await CreateTokenAsync("shop", "neighbor", "cairn"), Read);
        await ExpectAsync(Refused, await CreateTokenAsync("shop", "reports", "vault"), Read);
        (await RunAsync(Backdate(token, TimeSpan.FromMinutes(1)), Read, null)).EnsureSuccess();
        await ExpectAsync(Refused, Backdate(token, TimeSpan.FromMinutes(65)), Read);

        await store.DeleteAsync("shop", $"{Roles}/reports");
        await ExpectAsync("when calling the HeadObject operation", token, Read, pod);
        await ExpectAsync(Refused, token, Read);

        async Task ExpectAsync(string error, string identity, string command, ScratchFolder? home = null) =>
            Assert.Contains(error, (await RunAsync(identity, command, home)).Errors, StringComparison.Ordinal);

        async Task<ProgramResult> RunAsync(string identity, string command, ScratchFolder? home)
        {
            using ScratchFolder fresh = new();
            home ??= fresh;
            await File.WriteAllTextAsync(home.Combine("token"), identity, Token);
            Dictionary<string, string> variables = new()
            {
                ["AWS_ROLE_ARN"] = Arn,
                ["AWS_WEB_IDENTITY_TOKEN_FILE"] = home.Combine("token"),
                ["AWS_ENDPOINT_URL"] = store.Node.Endpoint.ToString(),
                ["AWS_REGION"] = "us-east-1",
                ["AWS_CA_BUNDLE"] = store.CertificatePath,
                ["AWS_EC2_METADATA_DISABLED"] = "true",
            };
            ForeignProgram aws = new(InstalledPrograms.Current("aws"), home.Location, variables);
            return await aws.RunAsync(command.Split(' '));
        }
    }

    [Fact]
    public async Task A_role_is_repaired_follows_its_grant_and_never_replaces_a_foreign_role()
    {
        const string Name = "kubernetes.blog.lent";
        string granted = Bucket("shop", "lent", "grants: [{namespace: blog, access: ReadOnly}]");
        await Plane.ApplyAsync(granted + Role("blog", "lent"));
        await Plane.WaitForAsync(Roles, "blog", "lent", "NotGranted");
        await Plane.ApplyAsync(Role("blog", "lent", "ReadOnly"));
        await Plane.WaitForAsync(Roles, "blog", "lent", "Bound");
        RoleReport issued = (await FindAsync())!;

        RoleRequest wider = new() { Name = Name, Trust = issued.Trust, Policies = ["readwrite"] };
        await store.RestartOperatorAsync(() => store.Admin.PutRoleAsync(wider, Token));
        await Eventually.HoldsAsync(async () => await FindAsync() is { Policies.Count: 0 });
        Assert.True(JsonElement.DeepEquals(issued.Policy!.Value, (await FindAsync())!.Policy!.Value));

        await Plane.ApplyAsync(Bucket("shop", "lent"));
        await Plane.WaitForAsync(Roles, "blog", "lent", "NotGranted");
        Assert.Null(await FindAsync());

        await store.Admin.PutRoleAsync(wider, Token);
        await Plane.ApplyAsync(granted);
        await Plane.WaitForAsync(Roles, "blog", "lent", "RoleTaken");
        await store.DeleteAsync("blog", $"{Roles}/lent");
        Assert.Equal(["readwrite"], (await FindAsync())!.Policies);

        async Task<RoleReport?> FindAsync() =>
            Array.Find(await store.Admin.ListRolesAsync(Token), role => role.Name == Name);
    }

    private async Task<string> CreateTokenAsync(string space, string account, string audience)
    {
        await Plane.ApplyAsync(
            $"apiVersion: v1\nkind: ServiceAccount\nmetadata: {{namespace: {space}, name: {account}}}");
        ProgramResult token = await Plane.Kubectl
            .CallAsync("-n", space, "create", "token", account, $"--audience={audience}", "--duration=1h");
        return token.Output.Trim();
    }

    // The API server issues no token for less than ten minutes, so the test signs an older one with the server's key.
    private string Backdate(string token, TimeSpan age)
    {
        string[] parts = token.Split('.');
        JsonNode claims = JsonNode.Parse(Base64Url.DecodeFromChars(parts[1]))!;
        foreach (string name in (string[])["iat", "nbf", "exp"])
        {
            claims[name] = (long)claims[name]! - (long)age.TotalSeconds;
        }

        string signed = $"{parts[0]}.{Base64Url.EncodeToString(JsonSerializer.SerializeToUtf8Bytes(claims))}";
        using var key = RSA.Create();
        key.ImportFromPem(File.ReadAllText(Plane.SigningKeyPath));
        byte[] content = Encoding.ASCII.GetBytes(signed);
        byte[] signature = key.SignData(content, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1);
        return $"{signed}.{Base64Url.EncodeToString(signature)}";
    }
}
