using Cairn.Server.Options;
using Xunit;

namespace Cairn.UnitTests.Server;

public sealed class MinioModeTests : IDisposable
{
    private const string On = "CAIRN_MINIO_MODE=on ";
    private const string Root = "MINIO_ROOT_USER=admin MINIO_ROOT_PASSWORD=8letters ";
    private const string Cluster = "MINIO_VOLUMES=http://node{1...4}/data ";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory();

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public void Without_a_credential_the_warning_has_both_lines_and_no_default_applies()
    {
        Outcome outcome = Read(On);
        Assert.Null(outcome.Model!.RootCredential);
        Assert.Matches("MINIO_ROOT_USER=minioadmin.*MINIO_ROOT_PASSWORD=minioadmin", Assert.Single(outcome.Warnings));
        Assert.Empty(Read(On + Root).Warnings);
    }

    [Theory]
    [InlineData("MINIO_CERTS_DIR=/missing", "MINIO_CERTS_DIR")]
    [InlineData("MINIO_DOMAIN=http://localhost:9000", "MINIO_DOMAIN")]
    [InlineData(Cluster, "CAIRN_CLUSTER_SECRET")]
    public void The_mode_turns_a_refusal_into_a_warning_and_both_name_the_line(string variable, string name)
    {
        Assert.Contains(name, Read(Root + variable).Problems[0], StringComparison.Ordinal);

        Outcome outcome = Read(On + Root + variable);
        Assert.Empty(outcome.Problems);
        Assert.Contains(name, Assert.Single(outcome.Warnings), StringComparison.Ordinal);
        Assert.DoesNotContain("8letters", outcome.Warnings[0], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(".gitkeep", true)]
    [InlineData("public.crt", false)]
    [InlineData("tls.crt", false)]
    public void Only_an_empty_certificate_directory_means_plain_HTTP(string file, bool starts)
    {
        _folder.CreateSubdirectory("CAs");
        File.WriteAllText(Path.Combine(_folder.FullName, file), "");
        Assert.Equal(starts, Read($"{On}{Root}MINIO_CERTS_DIR={_folder.FullName}").Model is not null);
    }

    [Fact]
    public void Only_the_mode_reads_the_restrictions_of_policies_as_MinIO_does()
    {
        Assert.True(Read(On + Root).Model!.S3.ReplacesMinio);
        Assert.False(Read(Root).Model!.S3.ReplacesMinio);
    }

    [Fact]
    public void Valid_domains_remain() =>
        Assert.Equal(["my_store"], Read(On + "MINIO_DOMAIN=127.0.0.1,my_store").Model!.S3.Domains);

    [Fact]
    public void The_root_password_is_the_cluster_secret_only_if_there_is_no_other_and_root_has_access()
    {
        // Nodes of different releases must derive the same secret.
        const string Secret = "7D518210A2CCFC32913A7D39B69DACD6BAAE1D0DA86C987DDF94C8DBFC15981F";
        Assert.Equal(Secret, MinioMode.FindDerivedSecret(Parse(On + Root).GetValueOrDefault));
        Assert.Null(MinioMode.FindDerivedSecret(Parse(Root).GetValueOrDefault));
        Assert.Equal(Secret, Read(On + Root + Cluster).Model!.ClusterSecret);
        Assert.Equal("given", Read(On + Root + Cluster + "CAIRN_CLUSTER_SECRET=given").Model!.ClusterSecret);
        Assert.Null(Read(On + Root).Model!.ClusterSecret);
        Assert.Null(Read(On + Root + Cluster + "MINIO_API_ROOT_ACCESS=off").Model);
        Assert.Null(Read(On + Cluster).Model);
    }

    [Theory]
    [InlineData(On, "gateway s3", true)]
    [InlineData(On, "gateway s3 https://s3.example.com", true)]
    [InlineData(On, "gateway nas /share", true)]
    [InlineData(On, "gateway s3 /data", false)]
    [InlineData(On, "server /data", false)]
    [InlineData("", "gateway s3", false)]
    public void A_gateway_does_not_become_a_local_store(string mode, string command, bool isRefused) => Assert.Equal(
        isRefused, MinioMode.FindGatewayProblem(command.Split(' '), Parse(mode).GetValueOrDefault) is not null);

    private static Dictionary<string, string> Parse(string text) => text
        .Split(' ', StringSplitOptions.RemoveEmptyEntries)
        .Select(assignment => assignment.Split('='))
        .ToDictionary(parts => parts[0], parts => parts[1]);

    private static Outcome Read(string text)
    {
        Dictionary<string, string> variables = Parse(text);
        variables.TryAdd("MINIO_VOLUMES", "/data");
        var options = ServerOptions.Read([], _ => null, variables.GetValueOrDefault, variables.Keys);
        IReadOnlyList<string> problems = ServerOptionsValidator.Validate(options, out ServerModel? model);
        return new Outcome(model, problems, options.Warnings);
    }

    private sealed record Outcome(ServerModel? Model, IReadOnlyList<string> Problems, IReadOnlyList<string> Warnings);
}
