using System.Collections;
using System.Text;
using Cairn.Cli.Input;
using Cairn.Provisioning.Files;
using Xunit;

namespace Cairn.UnitTests.Cli;

public sealed class MinioStartTests : IDisposable
{
    private readonly string _file = Path.GetTempFileName();
    private readonly List<string> _problems = [];

    public void Dispose() => File.Delete(_file);

    [Theory]
    [InlineData("server /d", "", "server /d")]
    [InlineData("--quiet server -S /certs /d", "", "server --start-summary off --certs-dir /certs /d")]
    [InlineData("server --json --anonymous /d", "", "server --log-format json --start-summary off /d")]
    [InlineData("server /d", "--console-address :9001 -S=/certs", "server /d --console-address :9001 --certs-dir=/certs")]
    [InlineData("server --address=:1 /d", "--address :2 --region a", "server --address=:1 /d --region a")]
    [InlineData("-S server --compat server /d --no-compat", "", "server --certs-dir server /d")]
    [InlineData("server /d -address :1 -console-address=:2", "", "server /d --address :1 --console-address=:2")]
    [InlineData("-C /missing -quiet server /d", "", "server --start-summary off /d")]
    [InlineData("server /d", "--config-dir=/missing", "server /d")]
    [InlineData("server /d -C", "", "server /d --config-dir")]
    [InlineData("-C", "", "-C")]
    [InlineData("mc -C /c ls server", "", "mc -C /c ls server")]
    [InlineData("admin status --json", "--address :2", "admin status --json")]
    public void A_command_line_of_MinIO_is_translated(string given, string options, string expected) => Assert.Equal(
        expected.Split(' '), MinioStart.Translate(given.Split(' '), new Dictionary<string, string> { ["MINIO_OPTS"] = options }));

    [Fact]
    public void The_configuration_directory_supplies_certificates_unless_a_flag_names_others()
    {
        DirectoryInfo folder = Directory.CreateTempSubdirectory();
        string certificates = folder.CreateSubdirectory("certs").FullName;
        Dictionary<string, string> variables = [];
        string[] alone = MinioStart.Translate(["server", "-C", folder.FullName], variables);
        string[] both = MinioStart.Translate(["server", "-C", folder.FullName, "-S", "/other"], variables);
        folder.Delete(recursive: true);

        Assert.Equal(["server", "--certs-dir", certificates], alone);
        Assert.Equal(["server", "--certs-dir", "/other"], both);
    }

    [Theory]
    [InlineData("utf-8", false)]
    [InlineData("utf-8", true)]
    [InlineData("utf-16", false)]
    [InlineData("utf-16", true)]
    [InlineData("utf-16BE", true)]
    public async Task Files_are_read_however_they_were_saved(string name, bool isMarked)
    {
        var encoding = Encoding.GetEncoding(name);
        void Save(string text) => File.WriteAllBytes(_file, [.. isMarked ? encoding.GetPreamble() : [], .. encoding.GetBytes(text)]);

        Save("# A comment\r\n\r\nexport A=\"é = 1\"\r\nB='2'\r\n");
        Dictionary<string, string> variables = Read();
        Assert.Equal(("é = 1", "2", "kept"), (variables["A"], variables["B"], variables["C"]));

        Save($"<?xml version=\"1.0\" encoding=\"{name}\"?><é/>");
        Assert.Equal("<é/>"u8.ToArray(), await TextInput.ReadAsync(_file, TestContext.Current.CancellationToken));
    }

    [Fact]
    public void A_wrong_line_stops_the_start_without_being_shown_and_a_missing_file_does_not()
    {
        File.WriteAllText(_file, "A=1\nsecret\n");
        Read();
        File.Delete(_file);
        Read();
        Assert.EndsWith("line 2 is not NAME=VALUE", Assert.Single(_problems), StringComparison.Ordinal);
    }

    private Dictionary<string, string> Read() =>
        MinioStart.ReadVariables(new Hashtable { [MinioStart.FileVariable] = _file, ["A"] = "replaced", ["C"] = "kept" }, _problems);
}
