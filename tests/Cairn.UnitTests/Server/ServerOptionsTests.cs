using System.Net;
using Cairn.Admin.Sts.OpenId;
using Cairn.Cluster.Membership;
using Cairn.Cluster.Topology;
using Cairn.Http.Hosting;
using Cairn.Objects.Engine.Quorum;
using Cairn.Server.Diagnostics;
using Cairn.Server.Options;
using Cairn.Telemetry.Audit;
using Microsoft.Extensions.Logging;
using Xunit;

namespace Cairn.UnitTests.Server;

public sealed class ServerOptionsTests
{
    private readonly Dictionary<string, string> _flags = [];
    private readonly Dictionary<string, string> _environment = [];
    private string[] _drives = ["/d{1...4}"];

    [Fact]
    public void Console_listens_where_the_S3_API_does_and_can_be_switched_off()
    {
        Assert.Equal(":9001", Accept().ConsoleAddress?.ToString());
        _environment["CAIRN_ADDRESS"] = "127.0.0.1:9000";
        Assert.Equal("127.0.0.1:9001", Accept().ConsoleAddress?.ToString());
        _environment["CAIRN_CONSOLE_ADDRESS"] = "off";
        Assert.Null(Accept().ConsoleAddress);
        _environment.Remove("CAIRN_CONSOLE_ADDRESS");
        _environment["MINIO_BROWSER"] = "off";
        Assert.Null(Accept().ConsoleAddress);
        _environment["MINIO_BROWSER"] = "on";
        Assert.NotNull(Accept().ConsoleAddress);
    }

    [Fact]
    public void Plain_shards_are_off_by_default_and_are_refused_with_mutual_TLS()
    {
        Assert.False(Accept().HasPlainShards);
        _environment["CAIRN_CLUSTER_PLAIN_SHARDS"] = "on";
        Assert.True(Accept().HasPlainShards);
        _environment["CAIRN_CLUSTER_CERTS_DIR"] = "/certs";
        Assert.Contains("TLS encrypts all traffic", Assert.Single(Refuse()), StringComparison.Ordinal);
    }

    [Fact]
    public void A_site_takes_its_settings_under_both_names()
    {
        _environment["RS3GW_CLUSTER_ENABLED"] = "true";
        _environment["RS3GW_CLUSTER_PORT"] = "7001";
        _environment["CAIRN_SITE_REGION"] = "eu";
        _environment["CAIRN_SITE_PRIORITY"] = "3";
        _environment["CAIRN_SITE_HEARTBEAT_SECONDS"] = "5";
        _environment["CAIRN_SITE_FAILED_AFTER_SECONDS"] = "20";
        var site = Accept().Site!.Options;
        Assert.Equal(
            (null, "127.0.0.1:7001", "eu", 3, 5.0, 20.0),
            (site.Name, $"{site.Addresses[0]}", site.Region, site.Priority, site.Heartbeat.TotalSeconds, site.FailureAfter.TotalSeconds));
    }

    [Theory]
    [InlineData("CAIRN_MOVED_HOSTS", "10.0.0.1")]
    [InlineData("CAIRN_MOVED_HOSTS", "10.0.0.1:9000=10.1.0.1:9000")]
    [InlineData("CAIRN_MOVED_HOSTS", "10.0.0.1=10.1.0.1,10.0.0.1=10.1.0.2")]
    [InlineData("CAIRN_SITE", "two words")]
    [InlineData("CAIRN_SITE_SEEDS", "no-port")]
    [InlineData("CAIRN_SITE_SECRET", "short")]
    [InlineData("CAIRN_REPLICATION_MODE", "1")]
    [InlineData("CAIRN_SITE_HEARTBEAT_SECONDS", "0")]
    [InlineData("CAIRN_SITE_FAILED_AFTER_SECONDS", "4")]
    public void A_site_does_not_start_with_a_bad_value(string name, string value)
    {
        (_environment["CAIRN_FEDERATION"], _environment[name]) = ("on", value);
        Assert.Contains(name, Assert.Single(Refuse()), StringComparison.Ordinal);
    }

    [Fact]
    public void Links_begin_with_an_address_without_a_path()
    {
        _environment["MINIO_SERVER_URL"] = "https://s3.example.com";
        Assert.Equal("https://s3.example.com/", Accept().ServerUrl?.AbsoluteUri);
        _environment["MINIO_SERVER_URL"] = "https://example.com/s3";
        Assert.Contains("SERVER_URL", Assert.Single(Refuse()), StringComparison.Ordinal);
        _environment["MINIO_SERVER_URL"] = "s3.example.com";
        Assert.Contains("SERVER_URL", Assert.Single(Refuse()), StringComparison.Ordinal);
    }

    [Fact]
    public void The_switches_of_MinIO_take_effect()
    {
        _environment["MINIO_API_ROOT_ACCESS"] = "off";
        _environment["MINIO_KMS_AUTO_ENCRYPTION"] = "on";
        _environment["MINIO_BROWSER_REDIRECT_URL"] = "https://example.com/minio/ui/";
        ServerModel model = Accept();
        Assert.Equal((false, true, "/minio/ui"), (model.IsRootAllowed, model.S3.DefaultEncryption is not null, model.S3.ConsoleRoot.Path));
    }

    [Fact]
    public void Drives_alone_are_enough()
    {
        ServerModel model = Accept();
        Assert.Equal(["/d1", "/d2", "/d3", "/d4"], model.Topology.AsGiven.Select(endpoint => endpoint.Path));
        Assert.Equal(":9000", model.Address.ToString());
        Assert.True(model.S3.AcceptsAnyRegion);
        Assert.Equal("/.cairn-credentials", model.CredentialsFile);
        Assert.Null(model.RootCredential);
        Assert.Null(model.StandardParity);
        Assert.Null(model.Certificate);
        Assert.True(model.S3.AllowSignatureV2);
        Assert.Equal(TimeSpan.FromSeconds(30), model.DrainTimeout);
        Assert.Equal(LogLevel.Information, model.LogLevel);
    }

    [Fact]
    public void A_hidden_setting_shortens_the_deadline_of_drives()
    {
        Assert.Equal(new QuorumOptions(), QuorumOptions.WithWaitsOf(Accept().WaitPercent));
        _environment["CAIRN_WAIT_PERCENT"] = "10";
        Assert.Equal(TimeSpan.FromSeconds(3), QuorumOptions.WithWaitsOf(Accept().WaitPercent).DriveDeadline);
        _environment["CAIRN_WAIT_PERCENT"] = "0";
        Assert.Contains("1 to 100", Assert.Single(Refuse()), StringComparison.Ordinal);
    }

    [Fact]
    public void Metrics_are_closed_unless_the_operator_opens_them()
    {
        Assert.True(Accept() is { AreMetricsOpen: false, MetricsAddress: null });
        _environment["MINIO_PROMETHEUS_AUTH_TYPE"] = "public";
        _flags["--metrics-address"] = "127.0.0.1:9100";
        ServerModel open = Accept();
        Assert.Equal((true, "127.0.0.1:9100"), (open.AreMetricsOpen, open.MetricsAddress?.ToString()));
        _environment["MINIO_PROMETHEUS_AUTH_TYPE"] = "jwt";
        Assert.False(Accept().AreMetricsOpen);
        _flags["--metrics-access"] = "open";
        _flags["--metrics-address"] = "here";
        IReadOnlyList<string> problems = Refuse();
        Assert.Contains(problems, problem => problem.Contains("_METRICS_ACCESS): 'open'", StringComparison.Ordinal));
        Assert.Contains(problems, problem => problem.Contains("_METRICS_ADDRESS): 'here'", StringComparison.Ordinal));
    }

    [Fact]
    public void Membership_has_its_documented_pace_and_keeps_its_order()
    {
        MembershipOptions membership = Accept().Membership;
        Assert.Equal(
            (TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(5), TimeSpan.FromSeconds(15)),
            (membership.GossipPeriod, membership.HeartbeatPeriod, membership.FailedAfter));
        _environment["CAIRN_GOSSIP_SECONDS"] = "10";
        _flags["--failed-after-seconds"] = "4";
        IReadOnlyList<string> problems = Refuse();
        Assert.Contains(problems, problem => problem.Contains("--heartbeat-seconds", StringComparison.Ordinal));
        Assert.Contains(problems, problem => problem.Contains("--failed-after-seconds", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("CAIRN_VOLUMES")]
    [InlineData("MINIO_VOLUMES")]
    [InlineData("RUSTFS_VOLUMES")]
    public void Drives_come_from_the_environment_when_none_are_given(string name)
    {
        _drives = [];
        _environment[name] = " /a{1...2}  /b ";
        Assert.Equal(["/a1", "/a2", "/b"], Accept().Topology.AsGiven.Select(endpoint => endpoint.Path));
    }

    [Fact]
    public void A_flag_wins_over_the_environment_and_our_own_name_over_an_alias()
    {
        _environment["MINIO_REGION"] = "alias";
        Assert.Equal("alias", Accept().S3.Region);
        _environment["CAIRN_REGION"] = "own";
        Assert.Equal("own", Accept().S3.Region);
        _flags["--region"] = "flag";
        Assert.Equal("flag", Accept().S3.Region);
    }

    [Fact]
    public void Ownership_of_objects_is_one_of_three()
    {
        Assert.Equal("BucketOwnerEnforced", Accept().S3.ObjectOwnership);
        _flags["--object-ownership"] = "ObjectWriter";
        Assert.Equal("ObjectWriter", Accept().S3.ObjectOwnership);
        _flags["--object-ownership"] = "everybody";
        Assert.StartsWith("--object-ownership", Assert.Single(Refuse()), StringComparison.Ordinal);
    }

    [Fact]
    public void The_audit_log_is_off_until_it_has_a_file_outside_the_drives()
    {
        Assert.Null(Accept().Audit);
        _flags["--audit-file"] = "/var/log/audit";
        Assert.Equal(
            new AuditOptions { File = "/var/log/audit", Rotation = new(100 << 20, TimeSpan.FromDays(1), 10) }, Accept().Audit);
        _flags["--audit-rotation"] = "off";
        Assert.Null(Accept().Audit!.Rotation);
        _flags["--audit-file"] = "/d2/audit";
        _flags["--audit-rotation"] = "daily";
        Assert.Equal(
            ["--audit-rotation (CAIRN_AUDIT_ROTATION): 'daily'", "--audit-file (CAIRN_AUDIT_FILE): /d2/audit is on a data drive"],
            Refuse().Select(problem => problem.Split(" is not")[0].Split(";")[0]));
    }

    [Fact]
    public void The_audit_webhook_is_known_by_the_names_of_other_stores()
    {
        _environment["MINIO_AUDIT_WEBHOOK_ENABLE"] = "on";
        Assert.Contains(Refuse(), problem => problem.Contains("is required when the webhook is on", StringComparison.Ordinal));
        _environment["MINIO_AUDIT_WEBHOOK_ENDPOINT"] = "https://log.test/in";
        _environment["MINIO_AUDIT_WEBHOOK_AUTH_TOKEN"] = "token";
        AuditOptions audit = Accept().Audit!;
        Assert.Null(audit.File);
        Assert.Equal(new AuditWebhookOptions(new Uri("https://log.test/in"), "token", 1, "/.cairn-audit"), audit.Webhook);
        _environment["MINIO_AUDIT_WEBHOOK_ENABLE"] = "off";
        Assert.Null(Accept().Audit);
    }

    [Theory]
    [InlineData("CAIRN_AUDIT_WEBHOOK", "log.test")]
    [InlineData("CAIRN_AUDIT_WEBHOOK", "http://me:password@log.test")]
    [InlineData("CAIRN_AUDIT_WEBHOOK_TOKEN", "line\nfeed")]
    [InlineData("CAIRN_AUDIT_WEBHOOK_BATCH", "0")]
    [InlineData("CAIRN_AUDIT_WEBHOOK_ENABLE", "maybe")]
    public void A_webhook_that_cannot_work_is_refused_without_its_secrets(string name, string value)
    {
        _environment["CAIRN_AUDIT_WEBHOOK"] = "http://log.test";
        _environment[name] = value;
        string problem = Assert.Single(Refuse());
        Assert.Contains(name, problem, StringComparison.Ordinal);
        Assert.DoesNotContain("password@", problem, StringComparison.Ordinal);
    }

    [Fact]
    public void Master_keys_come_from_a_file_or_from_a_variable()
    {
        ServerModel model = Accept();
        Assert.Equal(("/.cairn-master-keys", false, null), (model.MasterKeyFile, model.IsMasterKeyFileGiven, model.MasterKey));
        _environment["MINIO_KMS_SECRET_KEY"] = "main:AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8=";
        Assert.Equal("main", Accept().MasterKey?.Description.Name);
        _environment["MINIO_KMS_SECRET_KEY_FILE"] = "/run/secrets/keys";
        Assert.Contains("move the key into the file", Assert.Single(Refuse()), StringComparison.Ordinal);
        _environment["MINIO_KMS_SECRET_KEY"] = "";
        model = Accept();
        Assert.Equal(("/run/secrets/keys", true, null), (model.MasterKeyFile, model.IsMasterKeyFileGiven, model.MasterKey));
        _flags["--master-key-file"] = "/d2/keys";
        Assert.Contains("is on a data drive", Assert.Single(Refuse()), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("c2VjcmV0")]
    [InlineData("main:c2VjcmV0")]
    public void A_master_key_that_cannot_be_one_is_refused_without_showing_it(string value)
    {
        _environment["CAIRN_MASTER_KEY"] = value;
        string problem = Assert.Single(Refuse());
        Assert.StartsWith("CAIRN_MASTER_KEY: ", problem, StringComparison.Ordinal);
        Assert.DoesNotContain("c2Vj", problem, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("CAIRN_ROOT_USER", "CAIRN_ROOT_PASSWORD")]
    [InlineData("MINIO_ROOT_USER", "MINIO_ROOT_PASSWORD")]
    [InlineData("MINIO_ACCESS_KEY", "MINIO_SECRET_KEY")]
    [InlineData("RUSTFS_ROOT_USER", "RUSTFS_ROOT_PASSWORD")]
    [InlineData("RUSTFS_ACCESS_KEY", "RUSTFS_SECRET_KEY")]
    public void The_root_credential_comes_from_any_of_its_names(string user, string password)
    {
        _environment[user] = "someone";
        _environment[password] = "long enough";
        Assert.Equal(new RootCredential("someone", "long enough"), Accept().RootCredential);
    }

    [Fact]
    public async Task The_root_credential_comes_from_files_without_their_last_line_break()
    {
        string user = Path.GetTempFileName();
        string password = Path.GetTempFileName();
        await File.WriteAllTextAsync(user, "someone\n", TestContext.Current.CancellationToken);
        await File.WriteAllTextAsync(password, "long enough\r\n", TestContext.Current.CancellationToken);
        _environment["CAIRN_ROOT_USER_FILE"] = user;
        _environment["MINIO_ROOT_PASSWORD_FILE"] = password;
        Assert.Equal(new RootCredential("someone", "long enough"), Accept().RootCredential);
        File.Delete(user);
        File.Delete(password);
        Assert.Equal(2, Refuse().Count(problem => problem.Contains("cannot read", StringComparison.Ordinal)));
    }

    [Fact]
    public void A_secret_has_no_flag()
    {
        _flags["--root-user"] = "someone";
        _flags["--root-password"] = "long enough";
        Assert.Null(Accept().RootCredential);
    }

    [Theory]
    [InlineData("CAIRN_ROOT_USER", "someone", "CAIRN_ROOT_PASSWORD")]
    [InlineData("CAIRN_ROOT_PASSWORD", "long enough", "CAIRN_ROOT_USER")]
    public void Half_a_credential_is_refused(string name, string value, string missing)
    {
        _environment[name] = value;
        Assert.StartsWith(missing, Assert.Single(Refuse()), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("ab", "long enough")]
    [InlineData("with/slash", "long enough")]
    [InlineData("with space", "long enough")]
    [InlineData("someone", "short")]
    [InlineData("someone", " padded secret")]
    public void A_credential_that_clients_could_not_use_is_refused_without_showing_the_secret(string user, string password)
    {
        _environment["CAIRN_ROOT_USER"] = user;
        _environment["CAIRN_ROOT_PASSWORD"] = password;
        Assert.DoesNotContain(password, Assert.Single(Refuse()), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("--address", "9000")]
    [InlineData("--address", "300.1.1.1:9000")]
    [InlineData("--address", "::1:9000")]
    [InlineData("--address", ":65536")]
    [InlineData("--address", ":-1")]
    [InlineData("--console-address", "x")]
    [InlineData("--region", "EU West")]
    [InlineData("--domain", "not a name")]
    [InlineData("--domain", "a.example,,b.example")]
    [InlineData("--storage-class-standard", "4")]
    [InlineData("--storage-class-standard", "EC:-1")]
    [InlineData("--storage-class-standard", "EC:3")]
    [InlineData("--storage-class-rrs", "EC:9")]
    [InlineData("--aws-labels", "all")]
    [InlineData("--wal-dir", "/d1/wal")]
    [InlineData("--wal-dir", "/d2")]
    [InlineData("--certs-dir", "/nowhere")]
    [InlineData("--signature-v2", "maybe")]
    [InlineData("--drain-seconds", "1.5")]
    [InlineData("--drain-seconds", "100000")]
    [InlineData("--log-format", "xml")]
    [InlineData("--log-level", "loud")]
    public void A_value_that_is_not_accepted_is_named_with_what_is(string flag, string value)
    {
        _flags[flag] = value;
        Assert.All(Refuse(), problem =>
        {
            Assert.StartsWith($"{flag} (CAIRN_", problem, StringComparison.Ordinal);
            Assert.Contains("; accepted: ", problem, StringComparison.Ordinal);
        });
    }

    [Theory]
    [InlineData("127.0.0.1:1", "127.0.0.1:1")]
    [InlineData("[::1]:0", "[::1]:0")]
    [InlineData("localhost:80", "127.0.0.1:80")]
    public void Addresses_are_understood(string text, string expected)
    {
        _flags["--address"] = text;
        Assert.Equal(expected, Accept().Address.ToString());
    }

    [Theory]
    [InlineData("node1", "127.0.0.2:9000")]
    [InlineData("unknown", null)]
    public void A_host_name_is_resolved_and_IPv4_is_preferred(string name, string? expected)
    {
        bool isValid = ListenAddress.TryParse(
            name + ":9000",
            host => host == "node1" ? [IPAddress.IPv6Loopback, IPAddress.Parse("127.0.0.2")] : [],
            out ListenAddress address);
        Assert.Equal((expected, name), (isValid ? address.ToString() : null, address.Name));
    }

    [Theory]
    [InlineData("RS3GW_REPLICATION_FACTOR", true, "has no effect on the number of copies")]
    [InlineData("RS3GW_REPLICATION_MODE", false, "has no effect, because this store is not a site")]
    [InlineData("RS3GW_STORAGE_ROOT", true, "is not known and has no effect")]
    public void A_variable_of_rs3gw_without_its_effect_causes_a_warning(string name, bool isSite, string expected)
    {
        Assert.Empty(SiteSettings.FindIneffective(Read(), _environment, isSite));
        _environment[name] = "3";
        string warning = Assert.Single(SiteSettings.FindIneffective(Read(), _environment, isSite));
        Assert.StartsWith($"{name} {expected}", warning, StringComparison.Ordinal);
    }

    [Fact]
    public void All_problems_are_reported_at_once()
    {
        _drives = ["/d{1..4}"];
        _flags["--address"] = "x";
        _flags["--region"] = "X";
        _environment["CAIRN_ROOT_USER"] = "someone";
        Assert.Equal(4, Refuse().Count);
    }

    [Theory]
    [InlineData("/d1 /d{1...2}", "given twice")]
    [InlineData("/d1 /d1/", "given twice")]
    [InlineData("/d1 /d1/inner", "is inside")]
    [InlineData("", "no drives")]
    [InlineData("/d1 --scrub-second 0", "write ./--scrub-second")]
    public void Drives_that_cannot_be_used_together_are_refused(string drives, string reason)
    {
        _drives = drives.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        Assert.Contains(Refuse(), problem => problem.Contains(reason, StringComparison.Ordinal));
    }

    // A later start must find the credentials and the places of the drives where the first one left them.
    [Fact]
    public void First_drive_is_the_first_that_was_given()
    {
        _drives = ["/b/d1", "/a/d2"];
        Assert.Equal("/b/.cairn-credentials", Accept().CredentialsFile);
        Assert.Equal(["/b/d1", "/a/d2"], Accept().Topology.AsGiven.Select(endpoint => endpoint.Path));
    }

    [Fact]
    public void Service_keeps_its_state_where_systemd_says_unless_the_store_has_a_credential_already()
    {
        DirectoryInfo folder = Directory.CreateTempSubdirectory("cairn-options-");
        try
        {
            _environment["STATE_DIRECTORY"] = "/var/lib/cairn";
            _drives = [Path.Combine(folder.FullName, "d1")];
            Assert.Equal("/var/lib/cairn/.cairn-credentials", Accept().CredentialsFile);
            string former = Path.Combine(folder.FullName, ".cairn-credentials");
            File.WriteAllText(former, "");
            Assert.Equal((former, "/var/lib/cairn"), (Accept().CredentialsFile, Accept().StateDirectory));
            _flags["--credentials-file"] = "/elsewhere/credentials";
            Assert.Equal(("/elsewhere/credentials", "/elsewhere"), (Accept().CredentialsFile, Accept().StateDirectory));
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    [Fact]
    public void Nodes_need_a_proof_of_each_other_and_one_root_credential()
    {
        _drives = ["http://node{1...4}:9000/d{1...2}"];
        IReadOnlyList<string> problems = Refuse();
        Assert.Contains(problems, problem => problem.StartsWith("CAIRN_CLUSTER_SECRET: ", StringComparison.Ordinal));
        Assert.Contains(problems, problem => problem.StartsWith("CAIRN_ROOT_USER: ", StringComparison.Ordinal));
        _environment["CAIRN_CLUSTER_SECRET"] = "0123456789abcdef";
        _environment["CAIRN_ROOT_USER"] = "someone";
        _environment["CAIRN_ROOT_PASSWORD"] = "something-long";
        Assert.Equal(8, Accept().Topology.Endpoints.Count());
    }

    // Regression: nodes listened on the given port and called each other on the port of the API and two.
    [Theory]
    [InlineData(":7000", "node1:7000 node2:7000", "node9:7000")]
    [InlineData("127.0.0.1:9002", "node1:9002 node2:9002", "node9:9012")]
    [InlineData("127.0.0.1:0", "node1:9002 node2:9002", "node9:9012")]
    public void Cluster_port_of_this_node_is_that_of_all(string address, string named, string later)
    {
        _drives = ["http://node{1...2}:9000/d{1...2}"];
        _environment["CAIRN_CLUSTER_SECRET"] = "0123456789abcdef";
        _environment["CAIRN_ROOT_USER"] = "someone";
        _environment["CAIRN_ROOT_PASSWORD"] = "something-long";
        _flags["--cluster-address"] = address;
        ClusterTopology topology = Accept().Topology;
        Assert.Equal(named.Split(' '), topology.Nodes.Select(node => node.ClusterAddress));
        Assert.Equal(named.Split(' '), topology.Nodes.Select(node => topology.AddressOf(node.Name).ToString()));
        Assert.Equal(later, topology.AddressOf("node9:9010").ToString());
    }

    [Fact]
    public void Reduced_redundancy_may_not_protect_more_than_standard()
    {
        _flags["--storage-class-standard"] = "EC:1";
        _flags["--storage-class-rrs"] = "EC:2";
        Assert.Contains("EC:2 is higher than STANDARD's EC:1", Assert.Single(Refuse()), StringComparison.Ordinal);
    }

    [Fact]
    public void Domains_are_split_and_lowered()
    {
        _flags["--domain"] = "S3.Example.com, store.local";
        Assert.Equal(["s3.example.com", "store.local"], Accept().S3.Domains);
    }

    [Fact]
    public void Identity_providers_are_told_apart_by_the_ends_of_their_variables()
    {
        Assert.Empty(Accept().OpenId);
        _flags["--identity-openid-config-url"] = "https://idp/.well-known/openid-configuration";
        _environment["MINIO_IDENTITY_OPENID_CLIENT_ID"] = "store, console";
        _environment["CAIRN_IDENTITY_OPENID_CONFIG_URL_KEYCLOAK"] = "http://keycloak/realms/x/.well-known/openid-configuration";
        _environment["MINIO_IDENTITY_OPENID_CONFIG_URL_KEYCLOAK"] = "http://other";
        _environment["MINIO_IDENTITY_OPENID_CLIENT_ID_KEYCLOAK"] = "minio";
        _environment["MINIO_IDENTITY_OPENID_CLAIM_NAME_KEYCLOAK"] = "rights";
        _environment["RUSTFS_IDENTITY_OPENID_GROUPS_CLAIM_KEYCLOAK"] = "groups";
        _environment["CAIRN_IDENTITY_OPENID_ROLE_POLICY"] = "readonly,diagnostics";
        _environment["CAIRN_IDENTITY_OPENID_ENABLE_UNUSED"] = "off";
        IReadOnlyList<OpenIdOptions> providers = Accept().OpenId;
        Assert.Equal(["openid", "keycloak"], providers.Select(provider => provider.Name));
        Assert.Equal(["store", "console"], providers[0].Audiences);
        Assert.Equal(["readonly", "diagnostics"], providers[0].RolePolicies);
        Assert.Equal(("policy", null), (providers[0].PolicyClaim, providers[0].GroupsClaim));
        Assert.Equal("keycloak", providers[1].Configuration.Host);
        Assert.Equal(("rights", "groups"), (providers[1].PolicyClaim, providers[1].GroupsClaim));
        Assert.Empty(providers[1].RolePolicies);
    }

    [Theory]
    [InlineData("CONFIG_URL=https://idp", "CAIRN_IDENTITY_OPENID_CLIENT_ID")]
    [InlineData("CLIENT_ID=store", "CAIRN_IDENTITY_OPENID_CONFIG_URL")]
    [InlineData("CONFIG_URL=idp CLIENT_ID=store", "'idp' is not a valid URL")]
    [InlineData("CONFIG_URL=https://user:secret@idp CLIENT_ID=store", "CAIRN_IDENTITY_OPENID_CONFIG_URL")]
    [InlineData("CONFIG_URL_LDAP=https://idp CLIENT_ID_LDAP=store", "CAIRN_IDENTITY_OPENID_CONFIG_URL_LDAP: the name ldap is reserved")]
    [InlineData("CLIENT_ID_X=store", "CAIRN_IDENTITY_OPENID_CONFIG_URL_X: is missing")]
    [InlineData("CONFIG_URL=https://idp CLIENT_ID=store ENABLE=maybe", "'maybe' is not a valid value")]
    public void Half_an_identity_provider_is_refused(string settings, string part)
    {
        foreach (string[] setting in settings.Split(' ').Select(setting => setting.Split('=')))
        {
            _environment["CAIRN_IDENTITY_OPENID_" + setting[0]] = setting[1];
        }

        string problem = Assert.Single(Refuse());
        Assert.Contains(part, problem, StringComparison.Ordinal);
        Assert.DoesNotContain("secret", problem, StringComparison.Ordinal);
    }

    [Fact]
    public void Log_level_that_is_changed_counts_at_once_for_loggers_that_exist()
    {
        using ILoggerFactory logs = NodeLog.Open(Accept().LogLevel, isJson: false);
        ILogger logger = logs.CreateLogger("Cairn.Server");
        Assert.Equal((false, true), (logger.IsEnabled(LogLevel.Debug), logger.IsEnabled(LogLevel.Information)));
        NodeLog.Recent.ChangedLevel = LogLevel.Debug;
        Assert.Equal((false, true), (logger.IsEnabled(LogLevel.Trace), logger.IsEnabled(LogLevel.Debug)));
        NodeLog.Recent.ChangedLevel = null;
        Assert.False(logger.IsEnabled(LogLevel.Debug));
    }

    private ServerModel Accept()
    {
        Assert.Empty(ServerOptionsValidator.Validate(Read(), out ServerModel? model));
        return model!;
    }

    private IReadOnlyList<string> Refuse()
    {
        IReadOnlyList<string> problems = ServerOptionsValidator.Validate(Read(), out ServerModel? model);
        Assert.Null(model);
        Assert.NotEmpty(problems);
        return problems;
    }

    private ServerOptions Read() => ServerOptions.Read(
        _drives, setting => _flags.GetValueOrDefault(setting.Flag), name => _environment.GetValueOrDefault(name), _environment.Keys);
}
