using System.Net;
using System.Text;
using System.Text.Json;
using Amazon.S3;
using Amazon.S3.Model;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Clients;

/// <summary>A page in Chromium that uploads a file by a form and reads it back from another origin.</summary>
/// <remarks>
/// The test serves the page. What the page got is in its text, and an image holds its load event back until then, so that the
/// browser can write the finished page out and end.
/// </remarks>
[Trait("suite", "interop")]
public sealed class BrowserTests : ClientSession
{
    private const string Key = "inbox/größe 1.txt";

    private readonly ForeignProgram _chromium;

    public BrowserTests(ClientNode node)
        : base(node) =>
        _chromium = new ForeignProgram("/usr/bin/chromium", Scratch.Location, new Dictionary<string, string>());

    [Fact]
    public async Task Page_uploads_by_a_form_and_reads_by_cors()
    {
        string origin = $"http://127.0.0.1:{FreePorts.Pick()}";
        using var site = new HttpListener();
        site.Prefixes.Add(origin + "/");
        site.Start();
        Task serving = ServeAsync(site);

        using AmazonS3Client s3 = Node.CreateObserver();
        await s3.PutBucketAsync(Bucket);
        await s3.PutCORSConfigurationAsync(Bucket, new CORSConfiguration
        {
            Rules =
            [
                new CORSRule { AllowedOrigins = [origin], AllowedMethods = ["GET"], AllowedHeaders = ["*"], ExposeHeaders = ["ETag"] },
            ],
        });
        CreatePresignedPostResponse form = await s3.CreatePresignedPostAsync(new CreatePresignedPostRequest
        {
            BucketName = Bucket,
            Key = "inbox/${filename}",
            Expires = DateTime.UtcNow.AddMinutes(5),
            Fields = new Dictionary<string, string> { ["success_action_redirect"] = origin + "/uploaded" },
        });
        string work = JsonSerializer.Serialize(new
        {
            form = new { url = form.Url, fields = form.Fields },
            read = Link(s3, HttpVerb.GET),
            write = Link(s3, HttpVerb.PUT),
        });

        string page = await ShowAsync($"{origin}/#{Uri.EscapeDataString(work)}");
        site.Stop();
        await serving;
        GetObjectMetadataResponse stored = await s3.GetObjectMetadataAsync(Bucket, Key);
        Assert.Contains($"result={Key}|chosen by a person {stored.ETag}|refused=", page, StringComparison.Ordinal);
    }

    private string Link(AmazonS3Client s3, HttpVerb verb) => s3.GetPreSignedURL(new GetPreSignedUrlRequest
    {
        BucketName = Bucket,
        Key = Key,
        Verb = verb,
        Protocol = Endpoint.Address.Scheme == "https" ? Protocol.HTTPS : Protocol.HTTP,
        Expires = DateTime.UtcNow.AddMinutes(5),
    });

    private async Task<string> ShowAsync(string address)
    {
        List<string> arguments =
        [
            "--headless", "--disable-gpu", "--disable-quic", "--no-first-run", "--disable-background-networking",
            "--disable-component-update", "--disable-sync", $"--user-data-dir={Scratch.Combine("profile")}", "--dump-dom", address,
        ];
        if (Environment.IsPrivilegedProcess)
        {
            // Chromium does not start as root without it.
            arguments.Insert(0, "--no-sandbox");
        }

        return (await _chromium.RunAsync(arguments, TimeSpan.FromMinutes(1))).EnsureSuccess().Output;
    }

    private static async Task ServeAsync(HttpListener site)
    {
        byte[] page = await File.ReadAllBytesAsync(RepositoryFolder.Source("Clients", "Browser", "sharing.html"));
        HttpListenerContext? image = null;
        while (true)
        {
            HttpListenerContext context;
            try
            {
                context = await site.GetContextAsync();
            }
            catch (Exception exception) when (exception is HttpListenerException or ObjectDisposedException)
            {
                // The test has stopped the site.
                return;
            }

            string path = context.Request.Url!.AbsolutePath;
            if (path == "/wait")
            {
                image = context;
                continue;
            }

            context.Response.ContentType = "text/html; charset=utf-8";
            context.Response.Close(path == "/" ? page : Encoding.ASCII.GetBytes("done"), willBlock: false);
            if (path == "/done")
            {
                image?.Response.Close();
            }
        }
    }
}
