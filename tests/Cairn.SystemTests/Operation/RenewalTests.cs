using System.Diagnostics;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using Amazon.S3;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Operation;

/// <summary>What is renewed beside a running node counts without a restart.</summary>
[Trait("suite", "system")]
public sealed class RenewalTests
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(20);

    [Fact]
    public async Task A_renewed_certificate_is_shown_to_new_connections_and_a_damaged_one_is_not()
    {
        using var folder = new ScratchFolder();
        var first = new TestCertificate(folder.Location);
        await using ProcessNode node = await ProcessNode.StartNewAsync(new ProcessNodeOptions { Certificate = first });
        Assert.True(await ShowsAsync(node.Port, first));

        var second = new TestCertificate(folder.Location);
        await WaitAsync(() => ShowsAsync(node.Port, second));

        await File.WriteAllTextAsync(second.CertificatePath, "-----BEGIN CERTIFICATE-----\nno\n-----END CERTIFICATE-----\n");
        await WaitAsync(async () =>
        {
            Assert.True(await ShowsAsync(node.Port, second));
            return node.CountInLog("The previous certificate remains in use") > 0;
        });
    }

    [Fact]
    public async Task A_new_root_password_counts_for_root_and_opens_the_secrets_of_users()
    {
        using var folder = new ScratchFolder();
        string file = Path.Combine(folder.Location, "password");
        await File.WriteAllTextAsync(file, "the first password\n");
        await using ProcessNode node = await ProcessNode.StartNewAsync(new ProcessNodeOptions
        {
            Environment = new Dictionary<string, string> { ["CAIRN_ROOT_PASSWORD"] = "", ["CAIRN_ROOT_PASSWORD_FILE"] = file },
        });
        string secret = Path.Combine(folder.Location, "alice");
        await File.WriteAllTextAsync(secret, "the secret of alice");
        await new ForeignProgram(CairnExecutable.FilePath, folder.Location, new Dictionary<string, string>
        {
            ["CAIRN_ROOT_USER"] = node.AccessKey,
            ["CAIRN_ROOT_PASSWORD"] = "the first password",
        }).CallAsync(
            "admin", "user", "add", "alice", "--policy", "readwrite", "--secret-file", secret, "--endpoint", node.Endpoint.ToString());

        // A typing error on the way: what is stored under the first password is opened all the same.
        await File.WriteAllTextAsync(file, "short");
        await WaitAsync(() => Task.FromResult(node.CountInLog("The root password was not changed") > 0));
        await File.WriteAllTextAsync(file, "the wrong password");
        await WaitAsync(() => IsAcceptedAsync(node, node.AccessKey, "the wrong password"));
        await WaitAsync(() => Task.FromResult(node.CountInLog("The new root password decrypts the users' secret keys") == 1));
        await File.WriteAllTextAsync(file, "the second password");
        await WaitAsync(() => IsAcceptedAsync(node, node.AccessKey, "the second password"));
        Assert.False(await IsAcceptedAsync(node, node.AccessKey, "the first password"));
        await WaitAsync(() => Task.FromResult(node.CountInLog("The new root password decrypts the users' secret keys") == 2));
        Assert.True(await IsAcceptedAsync(node, "alice", "the secret of alice"));

        Assert.Equal(0, await node.StopAsync());
        await node.StartAsync();
        Assert.True(await IsAcceptedAsync(node, "alice", "the secret of alice"));
    }

    private static async Task<bool> ShowsAsync(int port, TestCertificate expected)
    {
        using var client = new TcpClient("127.0.0.1", port);
        await using var tls = new SslStream(client.GetStream(), false, (_, shown, _, _) => expected.Matches(shown));
        try
        {
            // A resumed session would show the certificate that it began with.
            await tls.AuthenticateAsClientAsync(
                new SslClientAuthenticationOptions { TargetHost = "127.0.0.1", AllowTlsResume = false });
            return true;
        }
        catch (AuthenticationException)
        {
            return false;
        }
    }

    private static async Task<bool> IsAcceptedAsync(ProcessNode node, string accessKey, string secretKey)
    {
        using AmazonS3Client client = S3Clients.Create(new TestEndpoint(node.Endpoint, accessKey, secretKey));
        try
        {
            await client.ListBucketsAsync();
            return true;
        }
        catch (AmazonS3Exception refused) when (refused.ErrorCode == "SignatureDoesNotMatch")
        {
            return false;
        }
    }

    private static async Task WaitAsync(Func<Task<bool>> isTrue)
    {
        var clock = Stopwatch.StartNew();
        while (!await isTrue())
        {
            Assert.True(clock.Elapsed < Limit, "The node has not taken what was renewed.");
            await Task.Delay(100);
        }
    }
}
