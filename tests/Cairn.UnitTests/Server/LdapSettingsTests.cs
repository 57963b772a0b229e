using Cairn.Security.Ldap;
using Cairn.Server.Options;
using Xunit;

namespace Cairn.UnitTests.Server;

public sealed class LdapSettingsTests
{
    private readonly Dictionary<string, string> _environment = new()
    {
        ["CAIRN_IDENTITY_LDAP_SERVER"] = "ldap.example.org",
        ["CAIRN_IDENTITY_LDAP_USER_BASE"] = "ou=people,dc=example,dc=org",
        ["CAIRN_IDENTITY_LDAP_USER_FILTER"] = "(uid=%s)",
    };

    [Fact]
    public void Directory_is_asked_by_TLS_unless_told_otherwise()
    {
        LdapOptions options = Accept()!;
        Assert.Equal(("ldap.example.org", 636, LdapProtection.Tls, true), Describe(options));
        _environment["MINIO_IDENTITY_LDAP_SERVER_INSECURE"] = "on";
        Assert.Equal(("ldap.example.org", 389, LdapProtection.None, true), Describe(Accept()!));
        _environment["MINIO_IDENTITY_LDAP_SERVER_STARTTLS"] = "on";
        _environment["CAIRN_IDENTITY_LDAP_SERVER"] = "[::1]:1389";
        Assert.Equal(("[::1]", 1389, LdapProtection.StartTls, true), Describe(Accept()!));
    }

    [Fact]
    public void Several_bases_are_separated_by_semicolons()
    {
        _environment["CAIRN_IDENTITY_LDAP_USER_BASE"] = "ou=staff,dc=org; ou=guests,dc=org";
        Assert.Equal("ou=staff,dc=org; ou=guests,dc=org", Accept()!.UserBase);
    }

    [Fact]
    public void Without_settings_there_is_no_directory()
    {
        _environment.Clear();
        Assert.Null(Accept());
    }

    [Theory]
    [InlineData("SERVER", "")]
    [InlineData("SERVER", "ldaps://ldap.example.org")]
    [InlineData("SERVER", "ldap.example.org:0")]
    [InlineData("SERVER", "ldap.example.org:x")]
    [InlineData("STARTTLS", "maybe")]
    [InlineData("CA_FILE", "/no/such/file")]
    [InlineData("USER_BASE", "")]
    [InlineData("USER_BASE", "people")]
    [InlineData("USER_BASE", "ou=people,dc=org;more")]
    [InlineData("USER_FILTER", "uid=%s")]
    [InlineData("USER_FILTER", "(uid=alice)")]
    [InlineData("GROUP_FILTER", "(member=%d)", "GROUP_BASE")]
    [InlineData("GROUP_BASE", "dc=org", "GROUP_FILTER")]
    [InlineData("LOOKUP_BIND_DN", "cn=search,dc=org", "LOOKUP_BIND_PASSWORD")]
    public void What_is_wrong_is_named(string setting, string value, string? named = null)
    {
        _environment["CAIRN_IDENTITY_LDAP_" + setting] = value;
        string problem = Assert.Single(ServerOptionsValidator.Validate(Read(), out _));
        Assert.Contains($"CAIRN_IDENTITY_LDAP_{named ?? setting}", problem, StringComparison.Ordinal);
        Assert.Contains("; accepted: ", problem, StringComparison.Ordinal);
    }

    [Fact]
    public void Password_does_not_show() => Assert.DoesNotContain(
        "secret", (Accept()! with { LookupPassword = "secret" }).ToString(), StringComparison.Ordinal);

    private static (string Host, int Port, LdapProtection Protection, bool IsChecked) Describe(LdapOptions options) =>
        (options.Host, options.Port, options.Protection, options.IsCertificateChecked);

    private LdapOptions? Accept()
    {
        Assert.Empty(ServerOptionsValidator.Validate(Read(), out ServerModel? model));
        return model!.Ldap;
    }

    private ServerOptions Read() => ServerOptions.Read(
        ["/d{1...4}"], _ => null, name => _environment.GetValueOrDefault(name), _environment.Keys);
}
