using Cairn.Primitives.Settings;
using Cairn.Server.Options;
using Xunit;

namespace Cairn.UnitTests.Cli;

public sealed class UnknownVariablesTests
{
    private const string Secret = "my-key:c2VjcmV0";

    [Theory]
    [InlineData("MINIO_KMS_KES_ENDPOINT", "https://kes.test", "encryption")]
    [InlineData("RUSTFS_KMS_ENABLE", "true", "encryption")]
    [InlineData("CAIRN_KMS_SECRET_KEY", Secret, "encryption")]
    [InlineData("MINIO_AUDIT_WEBHOOK_ENDPOINT_ONE", "http://log", "audit log")]
    [InlineData("MINIO_IDENTITY_OPENID_CLAIM_USERINFO", "on", "external source of users or policies")]
    [InlineData("MINIO_POLICY_PLUGIN_URL", "http://opa", "external source of users or policies")]
    [InlineData("MINIO_WORM", "on", "store-wide immutability")]
    [InlineData("CAIRN_STORAGE_CLASS_STANDRAD", "EC:4", "CAIRN_STORAGE_CLASS_STANDARD")]
    [InlineData("MINIO_CERT_DIR", "/certs", "MINIO_CERTS_DIR")]
    public void What_would_leave_data_less_safe_than_asked_is_refused(string name, string value, string part)
    {
        UnknownVariables found = Find(name, value);
        string sentence = Assert.Single(found.Refused);
        Assert.StartsWith($"{name}: ", sentence, StringComparison.Ordinal);
        Assert.Contains(part, sentence, StringComparison.Ordinal);
        Assert.DoesNotContain(Secret, sentence, StringComparison.Ordinal);
        Assert.Empty(found.Ignored);
    }

    [Theory]
    [InlineData("CAIRN_ADRESS", "; did you mean CAIRN_ADDRESS?")]
    [InlineData("MINIO_REGOIN", "; did you mean MINIO_REGION?")]
    [InlineData("CAIRN_ROOT_PASWORD_FILE", "; did you mean CAIRN_ROOT_PASSWORD_FILE?")]
    [InlineData("MINIO_PROMETHEUS_URL", "")]
    [InlineData("MINIO_STORAGE_ACCESS_KEY", "")]
    [InlineData("RUSTFS_SCANNER_SPEED", "")]
    public void Other_unknown_names_are_told_with_the_nearest_one(string name, string end)
    {
        UnknownVariables found = Find(name, "public");
        Assert.Equal($"{name} is not known and has no effect{end}", Assert.Single(found.Ignored));
        Assert.Empty(found.Refused);
    }

    [Theory]
    [InlineData("MINIO_ROOT_PASSWORD_FILE", "/run/secret")]
    [InlineData("RUSTFS_TLS_PATH", "/certs")]
    [InlineData("CAIRN_VOLUMES", "/d{1...4}")]
    [InlineData("MINIO_KMS_SECRET_KEY", Secret)]
    [InlineData("MINIO_KMS_SECRET_KEY_FILE", "/run/secrets/key")]
    [InlineData("MINIO_KMS_KES_ENDPOINT", "")]
    [InlineData("RUSTFS_AUDIT_ENABLE", "false")]
    [InlineData("MINIO_PORT", "tcp://10.0.0.1:9000")]
    [InlineData("MINIO_PORT_9000_TCP_ADDR", "10.0.0.1")]
    [InlineData("MINIO_SERVICE_HOST", "10.0.0.1")]
    [InlineData("MINIO_KMS_SERVICE_PORT_HTTP", "7373")]
    [InlineData("MINIO_IDENTITY_OPENID_CONFIG_URL", "http://idp")]
    [InlineData("MINIO_IDENTITY_OPENID_CLIENT_ID_KEYCLOAK", "minio")]
    [InlineData("PATH", "/bin")]
    public void Known_names_and_those_that_ask_for_nothing_are_left_alone(string name, string value)
    {
        UnknownVariables found = Find(name, value);
        Assert.Empty(found.Refused);
        Assert.Empty(found.Ignored);
    }

    private static UnknownVariables Find(string name, string value) =>
        UnknownVariables.Find(new Dictionary<string, string> { [name] = value }, ServerSettings.FindKnown([name]));
}
