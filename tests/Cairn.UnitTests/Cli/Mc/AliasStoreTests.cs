using Cairn.Cli.Mc;
using Xunit;

namespace Cairn.UnitTests.Cli.Mc;

public sealed class AliasStoreTests : IDisposable
{
    private static readonly ServerAlias Alias = new("http://store.test:9000", "key", "a+b/c@d%41");

    private readonly string _folder = Directory.CreateTempSubdirectory().FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public void The_only_built_in_alias_is_local_and_reading_creates_nothing()
    {
        Assert.Equal(["local"], Open().Names);
        Assert.Equal(new ServerAlias("http://localhost:9000"), Open().Get("local"));
        Assert.Empty(Directory.GetFileSystemEntries(_folder));
    }

    [Theory]
    [InlineData("")]
    [InlineData("missing")]
    public void Aliases_are_stored_privately_with_or_without_a_home(string home)
    {
        Open(home).Put("first", Alias with { SecretKey = "old" });
        Open(home).Put("first", Alias);
        Open(home).Put("second", Alias);

        Assert.Equal(Alias, Open(home).Get("first"));
        string file = Assert.Single(Directory.GetFiles(_folder, "*", SearchOption.AllDirectories));
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(file));
    }

    [Fact]
    public void A_link_among_the_temporary_files_is_neither_read_nor_written()
    {
        Open("missing").Put("first", Alias);
        string folder = Assert.Single(Directory.GetDirectories(_folder));
        Directory.Move(folder, folder + "-moved");
        Directory.CreateSymbolicLink(folder, folder + "-moved");

        Assert.Null(Open("missing").Find("first"));
        Assert.Throws<IOException>(() => Open("missing").Put("first", Alias));
    }

    [Fact]
    public void A_variable_is_taken_literally_and_ranks_before_the_file()
    {
        Open().Put("variable", new("http://other.test"));
        Assert.Equal(Alias with { SessionToken = "token" }, Open().Get("variable"));
    }

    [Fact]
    public void The_alias_local_has_credentials_only_with_the_variables_of_Bitnami()
    {
        Dictionary<string, string> variables = new() { ["MINIO_ROOT_USER"] = "root", ["MINIO_ROOT_PASSWORD"] = "a:b" };
        AliasStore aliases = new(_folder, variables.GetValueOrDefault);
        Assert.Equal(new ServerAlias("http://localhost:9000"), aliases.Get("local"));

        variables["MINIO_API_PORT_NUMBER"] = "7000";
        variables["MINIO_SERVER_HOST"] = "store.test";
        Assert.Equal(new ServerAlias("http://localhost:7000", "root", "a:b"), aliases.Get("local"));
        Assert.Equal(new ServerAlias("http://store.test:9000"), aliases.Get("minio"));
    }

    private AliasStore Open(string home = "") => new(null, name => name switch
    {
        "HOME" => Path.Join(_folder, home),
        "TMPDIR" => _folder,
        "MC_HOST_variable" => "http://key:a+b/c@d%41:token@store.test:9000",
        _ => null,
    });
}
