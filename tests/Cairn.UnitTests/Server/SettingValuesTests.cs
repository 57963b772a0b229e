using Cairn.Server.Options;
using Xunit;

namespace Cairn.UnitTests.Server;

public sealed class SettingValuesTests : IDisposable
{
    private static readonly Setting Config = new("CONFIG", "file", "The YAML file.", "a file");

    private static readonly Setting Color = new("COLOR", "name", "A color.", "any text")
    {
        Default = "gray", Aliases = ["MINIO_COLOR"], YamlKeys = ["look.color", "look.tint"], UnprefixedAlias = "COLOR",
    };

    private static readonly Setting Token = new("TOKEN", "secret", "A token.", "any text") { IsSecret = true, YamlKeys = ["tokens"] };

    private readonly string _yaml = Path.GetTempFileName();
    private readonly string _secret = Path.GetTempFileName();
    private readonly Dictionary<string, string> _variables = [];

    public void Dispose()
    {
        File.Delete(_yaml);
        File.Delete(_secret);
    }

    [Fact]
    public void Each_source_applies_only_if_the_sources_before_it_are_unset_or_empty()
    {
        string[] names = ["CAIRN_COLOR", "MINIO_COLOR", "MINIODB_LOOK_COLOR", "COLOR"];
        Array.ForEach(names, name => _variables[name] = "red");
        const string yaml = "look: {tint: green, color: blue}";
        Assert.Equal(new SettingValue("pink", "argument", "--color"), Resolve(yaml, flag: "pink").Find(Color));
        foreach (string variable in names)
        {
            Assert.Equal(new SettingValue("red", "variable", variable), Resolve(yaml).Find(Color));
            _variables[variable] = "";
        }

        Assert.Equal(new SettingValue("blue", "file", "look.color", _yaml), Resolve(yaml).Find(Color));
        Assert.Equal("green", Resolve("look: {tint: green, color: ''}")[Color]);
        Assert.Equal("gray", Resolve("")[Color]);
        Assert.Null(Resolve("").Find(Color));
    }

    [Fact]
    public void An_unprefixed_alias_is_ignored_by_default()
    {
        SettingValues values = new(_ => null, name => name == "COLOR" ? "red" : null);
        values.Resolve([Color]);
        Assert.Equal("gray", values[Color]);
        Assert.Equal("CAIRN_COLOR or MINIO_COLOR or MINIODB_LOOK_COLOR", values.NameOf(Color));
    }

    [Fact]
    public void A_secret_has_no_flag_and_its_file_ranks_between_the_variables_and_the_YAML_file()
    {
        Assert.Equal("a,b\nc\n", Resolve("tokens: ['a,b', c]", flag: "ignored")[Token]);
        File.WriteAllText(_secret, "hush\r\n");
        _variables["CAIRN_TOKEN_FILE"] = _secret;
        Assert.Equal(new SettingValue("hush", "file", "CAIRN_TOKEN_FILE", _secret), Resolve("tokens: a").Find(Token));
        _variables["MINIODB_TOKENS"] = "direct";
        Assert.Equal("direct", Resolve("tokens: a")[Token]);
    }

    [Fact]
    public void An_unreadable_secret_file_is_reported_with_its_variable()
    {
        _variables["MINIODB_TOKENS_FILE"] = _secret + ".missing";
        Assert.StartsWith("MINIODB_TOKENS_FILE: cannot read ", Assert.Single(Resolve("").Problems), StringComparison.Ordinal);
    }

    private SettingValues Resolve(string yaml, string? flag = null)
    {
        File.WriteAllText(_yaml, yaml);
        SettingValues values = new(setting => setting == Config ? _yaml : flag, name => _variables.GetValueOrDefault(name))
        {
            ReadsUnprefixedAliases = true,
        };
        values.LoadYaml(Config);
        values.Resolve([Color, Token]);
        return values;
    }
}
