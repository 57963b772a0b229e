using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Cairn.Migration.Import;
using Cairn.Migration.Sources;
using Xunit;

namespace Cairn.UnitTests.MinioDrives;

/// <summary>Checks that nobody gains permissions, and that the report names those who lose some.</summary>
public sealed class DriveIdentityTests : IDisposable
{
    private const string Secret = "key-secret";

    private readonly PlainDrive _drive = new();

    public DriveIdentityTests() => AddUser("alice", "readwrite");

    public void Dispose() => _drive.Dispose();

    [Fact]
    public async Task Users_in_the_first_layout_are_read_unless_MinIO_had_converted_that_layout()
    {
        Write("iam/users/old/identity.json", """{"secretKey":"12345678","status":"disabled"}""");
        Write("iam/users/old/policy.json", "\"readonly\"");
        SourceCatalog catalog = await _drive.ReadCatalogAsync();

        Assert.Empty(catalog.Unreadable);
        Assert.Equal(["alice enabled", "old disabled"], List(catalog, "users.json", "status"));
        Assert.Equal(["alice readwrite", "old readonly"], List(catalog, "user_mappings.json", "policy"));

        Write("iam/format.json", """{"version":1}""");
        catalog = await _drive.ReadCatalogAsync();
        Assert.Equal(2, catalog.Unreadable.Count);
        Assert.Equal(["alice readwrite"], List(catalog, "user_mappings.json", "policy"));
    }

    [Fact]
    public async Task Expired_keys_and_those_that_MinIO_rejects_are_named_and_left_out()
    {
        AddKey("current", "alice", Secret, "9000-01-01T00:00:00Z");
        AddKey("expired", "alice", Secret, "2020-01-01T00:00:00Z");
        AddKey("old", "alice", PlainDrive.RootPassword, "0001-01-01T00:00:00Z");
        AddKey("orphan", "alice", "an-earlier-root-password");
        SourceCatalog catalog = await _drive.ReadCatalogAsync();

        Assert.Equal(["current on", "old on"], List(catalog, "svcaccts.json", "status"));
        Assert.Matches("key expired has expired", Assert.Single(catalog.Notes));
        Assert.Matches("orphan", Assert.Single(catalog.Unreadable).Name);
    }

    [Fact]
    public async Task The_attachment_of_a_temporary_credential_is_left_out_with_it()
    {
        Write("iam/sts/TEMPORARY/identity.json", "{}");
        Write("iam/policydb/sts-users/TEMPORARY.json", """{"policy":"readwrite"}""");
        Write("iam/policydb/sts-users/uid=bob.json", """{"policy":"readonly"}""");

        Assert.Equal(["uid=bob readonly"], List(await _drive.ReadCatalogAsync(), "stsuser_mappings.json", "policy"));
    }

    [Theory]
    [InlineData("""{"policy_plugin":{"_":[{"key":"url","value":"secret"}]}}""", "policy_plugin")]
    [InlineData("""{"policy_opa":{"_":[{"key":"url","value":"secret"}]}}""", "policy_opa")]
    [InlineData("""{"etcd":{"_":[{"key":"endpoints","value":"secret"}]}}""", "etcd")]
    [InlineData("""{"version":"33","worm":"off","policy":{"opa":{"url":"secret"}}}""", "policy_opa")]
    [InlineData("""{"version":"33","worm":"on","policy":{"opa":{"url":null}},"compress":{"enabled":false}}""", "worm")]
    public async Task A_server_setting_that_overrides_policies_withholds_all_attachments(string json, string setting)
    {
        Write("config.json", json);
        SourceCatalog catalog = await _drive.ReadCatalogAsync();

        Assert.Equal([$"server setting {setting}", "policy attachments"], catalog.Unreadable.Select(item => item.Name));
        Assert.Equal(["users.json"], catalog.Identities.Keys);
        Assert.Empty(catalog.Notes);
    }

    [Theory]
    [InlineData("""{"notify_webhook":{"_":null,"a":[{"key":"enable","value":"on"}]}}""", "notify_webhook:a")]
    [InlineData("""{"site":{"_":[{"key":"region","value":"secret"}]}}""", "site")]
    [InlineData("""{"api":{"_":[{"key":"cors_allow_origin","value":"secret"}]}}""", "cors_allow_origin")]
    [InlineData("""{"api":"secret"}""", "cannot be read")]
    public async Task Other_server_settings_are_notes_without_their_values(string json, string expected)
    {
        Write("config.json", json);
        SourceCatalog catalog = await _drive.ReadCatalogAsync();

        Assert.Matches(expected, Assert.Single(catalog.Notes));
        Assert.DoesNotMatch("secret", catalog.Notes[0]);
        Assert.Empty(catalog.Unreadable);
    }

    [Theory]
    [InlineData("", true)]
    [InlineData("off", false)]
    public async Task Users_that_MinIO_ignored_because_of_LDAP_are_named_and_left_out(string enable, bool isUsed)
    {
        string pairs = $$"""[{"key":"enable","value":"{{enable}}"},{"key":"server_addr","value":"directory"}]""";
        Write("config.json", """{"identity_ldap":{"_":""" + pairs + "}}");
        SourceCatalog catalog = await _drive.ReadCatalogAsync();

        Assert.Equal(isUsed, catalog.Unreadable is [{ Name: "users alice" }]);
        Assert.Equal(!isUsed, catalog.Identities.ContainsKey("users.json"));
        Assert.Equal(isUsed ? 0 : 1, List(catalog, "user_mappings.json", "policy").Length);
    }

    [Theory]
    [InlineData("""{"api":{"_":[{"key":"root_access","value":"off"}]}}""")]
    [InlineData("""{"policy_plugin":{"_":[{"key":"url","value":"secret"}]}}""")]
    public async Task The_keys_of_root_are_disabled_if_a_server_setting_restricted_them(string json)
    {
        AddKey("of-alice", "alice", Secret);
        AddKey("of-root", PlainDrive.RootUser, Secret);
        Write("config.json", json);
        SourceCatalog catalog = await _drive.ReadCatalogAsync();

        Assert.Equal(["of-alice on", "of-root off"], List(catalog, "svcaccts.json", "status"));
        Assert.Matches("of-root", catalog.Notes[^1]);
    }

    [Fact]
    public async Task A_member_of_a_disabled_group_is_disabled_if_it_has_policies_from_elsewhere()
    {
        Array.ForEach(["bob", "carol", "dave"], name => AddUser(name, ""));
        Write("iam/groups/suspended/members.json", """{"status":"disabled","members":["alice","bob","carol"]}""");
        Write("iam/groups/staff/members.json", """{"status":"enabled","members":["bob","dave"]}""");
        SourceCatalog catalog = await _drive.ReadCatalogAsync();
        List<string> notes = [];

        ExportedFiles files = DisabledGroups.Apply(ExportedFiles.OfIdentities(catalog.Identities), notes.Add);

        catalog = catalog with { Identities = files.Identities };
        Assert.Equal(
            ["alice disabled", "bob disabled", "carol enabled", "dave enabled"], List(catalog, "users.json", "status"));
        Assert.Equal(2, notes.Count);
    }

    private static string[] List(SourceCatalog catalog, string file, string field) =>
    [
        .. from entry in JsonElement.Parse(catalog.Identities[file]).EnumerateObject()
           select $"{entry.Name} {entry.Value.GetProperty(field)}",
    ];

    private void AddUser(string name, string policy)
    {
        Write($"iam/users/{name}/identity.json", """{"credentials":{"secretKey":"12345678"}}""");
        Write($"iam/policydb/users/{name}.json", JsonSerializer.Serialize(new { policy }));
    }

    private void AddKey(string name, string parentUser, string signingKey, string expiration = "1970-01-01T00:00:00Z")
    {
        string claims = "header." + Base64Url.EncodeToString("""{"sa-policy":"inherited-policy"}"""u8);
        byte[] signature = HMACSHA512.HashData(Encoding.UTF8.GetBytes(signingKey), Encoding.UTF8.GetBytes(claims));
        string sessionToken = $"{claims}.{Base64Url.EncodeToString(signature)}";
        var credentials = new { secretKey = Secret, parentUser, expiration, sessionToken };
        Write($"iam/service-accounts/{name}/identity.json", JsonSerializer.Serialize(new { credentials }));
    }

    private void Write(string path, string content) => _drive.Write($".minio.sys/config/{path}", content);
}
