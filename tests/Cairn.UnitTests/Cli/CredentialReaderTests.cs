using System.CommandLine;
using Cairn.Cli;
using Cairn.Cli.Commands.Objects;
using Cairn.Client.S3;
using Cairn.Server.Options;
using Xunit;

namespace Cairn.UnitTests.Cli;

/// <summary>Admin and object commands accept the root credential in each form that a node does.</summary>
public sealed class CredentialReaderTests : IDisposable
{
    private readonly string _home = Directory.CreateTempSubdirectory().FullName;

    public void Dispose() => Directory.Delete(_home, recursive: true);

    [Fact]
    public void Every_variable_and_file_of_a_node_works_on_its_machine()
    {
        foreach ((string Name, string) user in ListForms(ServerSettings.RootUser, "root"))
        {
            foreach ((string Name, string) password in ListForms(ServerSettings.RootPassword, " secret "))
            {
                Expect("root: secret ", "", user, password);
                Expect("root: secret ", "--endpoint https://localhost:7000", user, password);
                bool isOwn = user.Name[0] == 'C' && password.Name[0] == 'C';
                Expect(isOwn ? "root: secret " : ":", "--endpoint http://other.test", user, password);
            }
        }
    }

    [Fact]
    public void The_file_of_variables_that_MinIO_reads_works()
    {
        File.WriteAllText($"{_home}/env", "export MINIO_ROOT_USER=root\nMINIO_ROOT_PASSWORD='secret'\n");
        Expect("root:secret", "", ("MINIO_CONFIG_ENV_FILE", $"{_home}/env"));
    }

    [Fact]
    public void A_named_user_ranks_before_root() => Expect(
        "alice:own",
        "--access-key alice",
        ("AWS_SECRET_ACCESS_KEY", "own"),
        ("CAIRN_ROOT_USER", "root"),
        ("CAIRN_ROOT_PASSWORD", "secret"));

    private IEnumerable<(string, string)> ListForms(Setting setting, string value)
    {
        string file = Path.Join(_home, setting.Name);
        File.WriteAllText(file, value + "\r\n");
        return setting.EnvironmentNames.Select(name => (name, value))
            .Concat(setting.FileNames.Select(name => (name, file)));
    }

    private void Expect(string expected, string flags, params (string, string)[] variables)
    {
        Dictionary<string, string> environment = variables.ToDictionary();
        environment["HOME"] = _home;
        environment["CAIRN_CREDENTIALS_FILE"] = $"{_home}/missing";
        Command admin = new("admin");
        Command list = new("ls");
        EndpointOptions endpoint = new("");
        endpoint.Options.ToList().ForEach(admin.Add);
        S3ClientOptions[] found =
        [
            endpoint.Read(admin.Parse(flags), environment.GetValueOrDefault, []),
            new ConnectionOptions(list).Read(list.Parse(flags), environment.GetValueOrDefault),
        ];
        Assert.All(found, options => Assert.Equal(expected, $"{options.AccessKey}:{options.SecretKey}"));
    }
}
