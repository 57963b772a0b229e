using System.CommandLine;
using Cairn.Http.Tables;
using Cairn.Server.Commands;
using Cairn.Server.Options;
using Cairn.TablesApi.Configuration;
using Xunit;

namespace Cairn.UnitTests.Server;

public sealed class TableOptionsTests : IDisposable
{
    private const string Store = "MINIO_ENDPOINT=s3.test:9000 MINIO_ACCESS_KEY=a MINIO_SECRET_KEY=b";

    private readonly string _file = Path.GetTempFileName();
    private IReadOnlyList<string> _problems = [];

    public void Dispose() => File.Delete(_file);

    [Theory]
    [InlineData("--tables-address 1", "CAIRN_TABLES_ADDRESS=2 MINIODB_SERVER_REST_PORT=3 REST_PORT=4", 1)]
    [InlineData("", "CAIRN_TABLES_ADDRESS=2 MINIODB_SERVER_REST_PORT=3 REST_PORT=4", 2)]
    [InlineData("", "MINIODB_SERVER_REST_PORT=3 REST_PORT=4", 3)]
    [InlineData("", "MINIODB_SERVER_REST_PORT= REST_PORT=:4", 4)]
    [InlineData("", "", 5)]
    public void Flags_win_over_variables_and_those_over_the_file(string flags, string variables, int port) =>
        Assert.Equal(port, Read($"{Store} {variables}", "server: {rest_port: 5}", flags, isOwnProcess: true).Rest!.Port);

    [Fact]
    public void A_store_leaves_unprefixed_names_alone()
    {
        ServiceModel model = Read($"{Store} REST_PORT=4 AUTH_MODE=disabled");
        Assert.Equal((null, 8081, false), (model.Store, model.Rest!.Port, model.IsOpen));
    }

    [Theory]
    [InlineData("", null, false)]
    [InlineData("CAIRN_TABLES_FOLD_ROWS=5", null, false)]
    [InlineData("MINIODB_SERVICE_HOST=10.0.0.1 MINIODB_PORT=tcp://10.0.0.1:8080", null, false)]
    [InlineData("MINIODB_BUFFER_SIZE=5", null, false)]
    [InlineData("MINIODB_SERVER_AUTH_ENABLED=false", null, true)]
    [InlineData("MINIODB_BUFFER_SIZE=5 MINIODB_SERVER_API_KEYS=", null, false)]
    [InlineData("MINIODB_BUFFER_SIZE=5 CAIRN_TABLES_API_KEY=production-key-1", null, false)]
    [InlineData("MINIODB_BUFFER_SIZE=5 AUTH_MODE=api_key", null, false)]
    [InlineData("MINIODB_BUFFER_SIZE=5 AUTH_MODE=disabled", null, false)]
    [InlineData("", "buffer: {size: 5}", false)]
    [InlineData("", "server: {auth_enabled: false}", true)]
    [InlineData("", "server: {auth_enabled: true}", false)]
    [InlineData("", "api_keys: [production-key-1]", false)]
    [InlineData("", "server: {auth_enabled: false, api_keys: [production-key-1]}", false)]
    public void Beside_a_store_only_switching_authentication_off_opens_the_tables(string variables, string? yaml, bool isOpen)
    {
        Assert.Equal(isOpen, Read(variables, yaml).IsOpen);
        Assert.Empty(_problems);
    }

    [Theory]
    [InlineData("MINIODB_BUFFER_SIZE=5", true)]
    [InlineData("MINIODB_BUFFER_SIZE=5 AUTH_MODE=disabled", true)]
    [InlineData("MINIODB_BUFFER_SIZE=5 AUTH_MODE=api_key", false)]
    [InlineData("MINIODB_BUFFER_SIZE=5 MINIODB_SERVER_API_KEYS=", false)]
    public void On_their_own_MinIODBs_settings_without_a_word_of_keys_open_the_tables(string variables, bool isOpen) =>
        Assert.Equal(isOpen, Read($"{Store} {variables}", isOwnProcess: true).IsOpen);

    [Theory]
    [InlineData("", "", true)]
    [InlineData("CAIRN_ROOT_PASSWORD=x", "", false)]
    [InlineData("", "--credentials-file x", false)]
    public void The_printed_key_is_that_of_the_node_which_the_environment_describes(string variables, string flags, bool isOwnProcess)
    {
        Command command = new("key");
        Func<Setting, string?> flag = new SettingFlags(command, [ServerSettings.CredentialsFile]).Bind(command.Parse(flags));
        Assert.Equal(
            Read(Store, isOwnProcess: isOwnProcess).FindDerivedKey(() => "root"),
            TableServiceSettings.ReadForKey(flag, Parse($"{Store} {variables}"), out _).FindDerivedKey(() => "root"));
    }

    [Fact]
    public void The_file_gives_keys_pairs_durations_and_sizes()
    {
        ServiceModel model = Read("", """
            server:
              auth_enabled: true
              api_keys:
                - production,key-1
            auth:
              api_key_pairs:
                - {key: board, secret: secret-of-board, role: viewer}
            redis: {host: redis-master}
            buffer: {flush_interval: 15s, sise: 1}
            backup: {metadata: {interval: 30m}}
            query: {memory_limit: 2GB}
            """);
        Assert.Empty(_problems);
        Assert.Equal(
            [(ApiKey.NameOf("production,key-1"), TableRight.Manage), (ApiKey.NameOf("board:secret-of-board"), TableRight.Read)],
            model.Keys.Select(key => (key.Name, key.Right)));
        Assert.Equal((15, 30), (model.Tables.FlushInterval.TotalSeconds, model.Tables.BackupInterval!.Value.TotalMinutes));
        Assert.Equal(2L << 30, model.Engine.MemoryBytes);
        Assert.Equal("buffer.sise is not known and has no effect; did you mean buffer.size?", Assert.Single(model.Ignored));
        Assert.Contains("Redis", Assert.Single(model.Notes));
    }

    [Theory]
    [InlineData("MINIODB_SERVER_REST_PORT=70000", null, "MINIODB_SERVER_REST_PORT")]
    [InlineData("MINIODB_BUFFER_FLUSH_INTERVAL=soon", null, "'soon'")]
    [InlineData("MINIODB_STORAGE_MINIO_BUCKET=Big", null, "'Big'")]
    [InlineData("MINIODB_STORAGE_MINIO_ENDPOINT=s3.test:9000", null, "MINIODB_STORAGE_MINIO_SECRET_KEY")]
    [InlineData("MINIODB_SERVER_API_KEYS=hush", null, "at least 8")]
    [InlineData("MINIODB_SERVER_API_KEY=hush-hush", null, "MINIODB_SERVER_API_KEYS")]
    [InlineData("", "server: {tls_enable: true}", "server.tls_enabled")]
    [InlineData("", "server: {tls_cert_file: /not/there.pem}", "/not/there.pem")]
    [InlineData("", "server:\n  api_keys: [\"hush", "not valid YAML")]
    [InlineData("", "server:\n\tapi_keys: hush", "a tab")]
    [InlineData("", "auth: {api_key_pairs: [{key: a, secret: hush-hush, role: boss}]}", "role")]
    public void Mistakes_are_named_and_secrets_are_not(string variables, string? yaml, string cause)
    {
        Read(variables, yaml);
        Assert.Contains(cause, string.Join('\n', _problems));
        Assert.DoesNotContain("hush", string.Join('\n', _problems));
    }

    [Theory]
    [InlineData("start", "", "server")]
    [InlineData("start", Store, "server")]
    [InlineData("start", "MINIODB_STORAGE_MINIO_ENDPOINT=minio-gateway:9000", "tables")]
    [InlineData("gateway s3 /data", "", "server /data")]
    [InlineData("server /data", "MINIODB_STORAGE_MINIO_ENDPOINT=minio-gateway:9000", "server /data")]
    public void Command_lines_of_containers_become_commands(string given, string variables, string meant) =>
        Assert.Equal(meant.Split(' '), ImageCommand.Translate(given.Split(' '), Parse(variables)));

    private static Dictionary<string, string> Parse(string variables) =>
        variables.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(each => each.Split('=')).ToDictionary(p => p[0], p => p[1]);

    private ServiceModel Read(string variables, string? yaml = null, string flags = "", bool isOwnProcess = false)
    {
        File.WriteAllText(_file, yaml);
        Command command = new("test");
        SettingFlags options = new(command, TableServiceSettings.Of(isOwnProcess));
        ParseResult parsed = command.Parse(yaml is null ? flags : $"{flags} --tables-config {_file}");
        return TableServiceSettings.Read(options.Bind(parsed), Parse(variables), isOwnProcess, out _problems);
    }
}
