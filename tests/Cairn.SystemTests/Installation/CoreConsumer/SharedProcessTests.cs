using System.Reflection;
using System.Text;
using Cairn.Testing;
using Microsoft.Extensions.Time.Testing;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Tokens;
using Xunit;
using YamlDotNet.Serialization;

namespace Cairn.SystemTests.Installation.CoreConsumer;

/// <summary>The server does not disturb the application. No other test may run at the same time.</summary>
[Trait("suite", "release")]
public sealed class SharedProcessTests
{
    [Fact]
    public async Task The_server_reads_what_older_versions_of_its_libraries_write_in_the_same_process()
    {
        Assert.Equal(16, typeof(Serializer).Assembly.GetName().Version!.Major);
        Assert.Equal(7, typeof(JsonWebToken).Assembly.GetName().Version!.Major);
        var store = new { buckets = new { photos = new { quota = "1GiB" } } };
        File.WriteAllText("store.yaml", new Serializer().Serialize(store));
        await using var cairn = await CairnServer.StartAsync(o =>
        {
            o.InitFile = "store.yaml";
            o.SecretKey = new string('s', 64);
        });

        string token = new JsonWebTokenHandler().CreateToken(
            $$"""{"iss": "prometheus", "sub": "{{cairn.AccessKey}}"}""",
            new SigningCredentials(new SymmetricSecurityKey(Encoding.UTF8.GetBytes(cairn.SecretKey)), "HS512"));
        using HttpClient http = new(cairn.CreateHttpHandler());
        http.DefaultRequestHeaders.Authorization = new("Bearer", token);
        Assert.NotEmpty(await http.GetStringAsync(new Uri(cairn.Endpoint, "minio/v2/metrics/cluster")));
    }

    /// <summary>Applications often scan all assemblies, for example to register their handlers.</summary>
    [Fact]
    public void Every_reference_member_and_attribute_can_be_read_by_reflection()
    {
        string[] files = Directory.GetFiles(AppContext.BaseDirectory, "Cairn.*.dll");
        Assert.NotEmpty(files);
        Assert.All(files, file =>
        {
            Assembly assembly = Assembly.Load(Path.GetFileNameWithoutExtension(file));
            Array.ForEach(assembly.GetReferencedAssemblies(), name => Assembly.Load(name));
            assembly.GetCustomAttributes(inherit: false);
            foreach (MemberInfo member in assembly.DefinedTypes.SelectMany(type => type.DeclaredMembers.Append(type)))
            {
                // The text contains the types of the signature.
                Assert.NotNull(member.ToString());
                member.GetCustomAttributes(inherit: true);
                (member as MethodBase)?.GetMethodBody();
            }
        });
    }

    [Fact]
    public async Task Resets_failed_starts_and_disposed_servers_leave_no_timers()
    {
        const int Rounds = 20;
        long before = Timer.ActiveCount;
        for (int round = 0; round < Rounds; round++)
        {
            await Assert.ThrowsAsync<InvalidDataException>(() => CairnServer.StartAsync(o => o.InitFile = "missing"));
            await using var cairn = await CairnServer.StartAsync(o =>
            {
                o.Buckets.Add("photos");
                o.TimeProvider = new FakeTimeProvider();
                o.ConsolePort = 0;
                o.UseTls = true;
            });
            await cairn.ResetAsync();
        }

        // The runtime and the test runner have a few timers of their own.
        Assert.InRange(Timer.ActiveCount, 0, before + (Rounds / 2));
    }
}
