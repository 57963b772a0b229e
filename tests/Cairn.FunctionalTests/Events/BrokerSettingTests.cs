using Cairn.Brokers;
using Cairn.Server.Options;
using Xunit;

namespace Cairn.FunctionalTests.Events;

public sealed class BrokerSettingTests
{
    [Theory]
    [InlineData("host=a sslmode=require", "require")]
    [InlineData("host=a sslmode=require sslrootcert=ca.pem", "verifyca")]
    [InlineData("postgres://a/db?sslrootcert=ca.pem", "verifyca")]
    public void A_root_certificate_for_PostgreSQL_is_verified_as_libpq_does(string address, string mode) =>
        Assert.Equal(mode, PostgresAddress.Parse(address)!["SSL Mode"]);

    [Theory]
    [InlineData("KAFKA_BROKERS_A=a:1, b:2;KAFKA_TOPIC_A=t;KAFKA_SASL_PASSWORD_A=hush;KAFKA_TLS_SKIP_VERIFY_A=off", "a:kafka")]
    [InlineData("AMQP_URL=amqps://me:hush@a;AMQP_EXCHANGE_TYPE=fanout", "_:amqp")]
    [InlineData("POSTGRES_CONNECTION_STRING=host=a password='hush \\' hush';POSTGRES_TABLE=t", "_:postgresql")]
    [InlineData("REDIS_ENABLE_A=off;REDIS_ADDRESS_A=nonsense", "")]
    [InlineData("NATS_TLS_HANDSHAKE_FIRST=off", "")]
    [InlineData("KAFKA_BROKERS_A=a:1", "CAIRN_NOTIFY_KAFKA_TOPIC_A")]
    [InlineData("AMQP_URL=http://me:hush@a", "CAIRN_NOTIFY_AMQP_URL")]
    [InlineData("NATS_ADDRESS=me:hush@a:1;NATS_SUBJECT=s", "CAIRN_NOTIFY_NATS_ADDRESS")]
    [InlineData("NATS_ADDRESS=a:1;NATS_SUBJECT=s;NATS_CERT_AUTHORITY=/etc/passwd", "CAIRN_NOTIFY_NATS_TLS")]
    [InlineData("REDIS_ADDRESS=a:1;REDIS_KEY=k;REDIS_TLS=yes", "CAIRN_NOTIFY_REDIS_TLS")]
    [InlineData("POSTGRES_CONNECTION_STRING=host=a password=hush hush;POSTGRES_TABLE=t", "CAIRN_NOTIFY_POSTGRES_CONNECTION_STRING")]
    [InlineData("POSTGRES_CONNECTION_STRING=host=a;POSTGRES_TABLE=t\" (a int) --", "CAIRN_NOTIFY_POSTGRES_TABLE")]
    public void Variables_make_a_target_or_are_refused_by_name(string variables, string outcome)
    {
        Dictionary<string, string> set = variables.Split(';').Select(pair => pair.Split('=', 2))
            .ToDictionary(pair => "RUSTFS_NOTIFY_" + pair[0], pair => pair[1]);
        List<string> problems = [];
        var options = ServerOptions.Read([], _ => null, set.GetValueOrDefault, set.Keys);
        string[] targets = [.. BrokerSettings.Read(options, problems.Add).Select(one => one.Name)];
        Assert.Equal(outcome, string.Join(' ', problems.Count > 0 ? problems.Select(problem => problem.Split(':')[0]) : targets));
        Assert.DoesNotContain("hush", string.Concat(problems), StringComparison.Ordinal);
    }
}
