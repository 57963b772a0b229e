using System.Text.Json.Nodes;
using PublicApiGenerator;

namespace Cairn.SystemTests.Installation.AspireConsumer;

[Trait("suite", "release")]
public sealed class AppModelTests
{
    private readonly IDistributedApplicationBuilder _builder = DistributedApplication.CreateBuilder();

    /// <summary>To approve a change, run AspirePackageTests with CAIRN_UPDATE_DOCS=1 and commit the file.</summary>
    [Fact]
    public void The_public_API_is_the_approved_one()
    {
        string path = Environment.GetEnvironmentVariable("APPROVED_API")!;
        string api = typeof(CairnResource).Assembly.GeneratePublicApi(new() { IncludeAssemblyAttributes = false }).TrimEnd() + "\n";
        if (Environment.GetEnvironmentVariable("CAIRN_UPDATE_DOCS") == "1")
        {
            File.WriteAllText(path, api);
        }

        Assert.Equal(File.ReadAllText(path), api);
    }

    [Theory]
    [InlineData("")]
    [InlineData("Photos")]
    [InlineData("cairn")]
    [InlineData("photos:public")]
    [InlineData("photos,logs")]
    public void An_invalid_bucket_name_is_refused_at_once(string name) => Assert.StartsWith(
        $"'{name}' is not a valid bucket name. Use",
        Assert.Throws<ArgumentException>(() => _builder.AddCairn("s3").AddBucket(name)).Message);

    [Fact]
    public void A_service_cannot_reference_two_stores()
    {
        var first = _builder.AddCairn("first");
        var second = _builder.AddCairn("second");
        var web = _builder.AddDotnetProject("web", "../Photos.Web").WithReference(first).WithReference(first)
            .WithEnvironment("Storage__Endpoint", second.Resource.Connection.Endpoint)
            .WithEnvironment("Storage__SecretKey", second.Resource.Connection.SecretKey);

        Assert.Contains("already references 'first'", Assert.Throws<InvalidOperationException>(() => web.WithReference(second)).Message);
    }

    [Fact]
    public void A_container_cannot_reference_a_local_store() => Assert.Throws<InvalidOperationException>(
        () => _builder.AddContainer("web", "web").WithReference(_builder.AddCairn("s3")));

    [Fact]
    public async Task Each_store_gets_its_own_secret_keys()
    {
        _builder.AddCairn("first");
        _builder.AddCairn("second");
        HashSet<string?> values = [];
        foreach (ParameterResource key in _builder.Resources.OfType<ParameterResource>().Where(parameter => parameter.Secret))
        {
            values.Add(await key.GetValueAsync(TestContext.Current.CancellationToken));
        }

        Assert.Equal(4, values.Count);
    }

    [Fact(Timeout = 180_000)]
    public async Task A_published_application_asks_for_an_existing_store()
    {
        string path = Path.GetFullPath("manifest.json");
        var builder = DistributedApplication.CreateBuilder(["--publisher", "manifest", "--output-path", path]);
        var s3 = builder.AddCairn("s3").AddBucket("photos");
        builder.AddCairnExecutable("kept", "unused");
        builder.AddDotnetProject("web", "../Photos.Web").WithReference(s3).WaitFor(s3);
        await builder.Build().RunAsync(TestContext.Current.CancellationToken);

        JsonNode resources = JsonNode.Parse(File.ReadAllText(path))!["resources"]!;
        Assert.Null(resources["s3"]);
        Assert.Null(resources["kept"]);
        Assert.Equal("{s3-endpoint.value}", (string?)resources["web"]!["env"]!["AWS_ENDPOINT_URL_S3"]);
        Assert.Equal("{s3-secret-key.value}", (string?)resources["web"]!["env"]!["AWS_SECRET_ACCESS_KEY"]);
        Assert.Equal("""{"type":"string","secret":true}""", resources["s3-secret-key"]!["inputs"]!["value"]!.ToJsonString());
    }
}
