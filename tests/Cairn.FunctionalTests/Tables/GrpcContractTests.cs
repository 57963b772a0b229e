using Cairn.FunctionalTests.Hosting;
using Cairn.TablesApi.Rpc.Contract;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Google.Protobuf.WellKnownTypes;
using Grpc.Core;
using Grpc.Core.Interceptors;
using Grpc.Reflection.V1Alpha;
using Xunit;
using StandardHealth = Grpc.Health.V1;

namespace Cairn.FunctionalTests.Tables;

/// <summary>All twenty calls of MinIODB's gRPC API, and the numbers by which its clients know the fields.</summary>
public sealed class GrpcContractTests(S3Server server)
{
    /// <summary>The fields of each message in the order of their numbers, from 1.</summary>
    private const string Fields = """
        DataRecord id timestamp payload; WriteDataRequest table data; WriteDataResponse success message node_id id;
        QueryDataRequest sql limit cursor; QueryDataResponse result_json has_more next_cursor warnings;
        UpdateDataRequest table id payload timestamp; UpdateDataResponse success message node_id;
        DeleteDataRequest table id soft_delete; DeleteDataResponse success message deleted_count;
        StreamWriteRequest records table; StreamWriteResponse success records_count errors warnings;
        StreamQueryRequest sql batch_size cursor; StreamQueryResponse records has_more cursor warnings;
        TableConfig buffer_size flush_interval_seconds retention_days backup_enabled properties id_strategy id_prefix auto_generate_id
        id_validation; IDValidationRules max_length pattern allowed_chars;
        CreateTableRequest table_name config if_not_exists; CreateTableResponse success message;
        ListTablesRequest pattern; ListTablesResponse tables total; TableInfo name config created_at last_write status stats;
        TableStats record_count file_count size_bytes oldest_record newest_record; GetTableRequest table_name; GetTableResponse table_info;
        DeleteTableRequest table_name if_exists cascade; DeleteTableResponse success message files_deleted;
        BackupMetadataRequest force; BackupMetadataResponse success message backup_id timestamp;
        RestoreMetadataRequest backup_file from_latest dry_run overwrite validate parallel filters key_patterns;
        RestoreMetadataResponse success message backup_file entries_total entries_ok entries_skipped entries_error duration errors details;
        ListBackupsRequest days; ListBackupsResponse backups total; BackupInfo object_name node_id timestamp size last_modified;
        GetMetadataStatusRequest; GetMetadataStatusResponse node_id backup_status last_backup next_backup health_status;
        HealthCheckRequest; HealthCheckResponse status timestamp version details;
        GetStatusRequest; GetStatusResponse timestamp buffer_stats redis_stats minio_stats nodes total_nodes warnings;
        NodeInfo id status type address last_seen;
        GetMetricsRequest; GetMetricsResponse timestamp performance_metrics resource_usage system_info;
        GetTokenRequest api_key secret; GetTokenResponse access_token refresh_token expires_in token_type;
        RefreshTokenRequest refresh_token; RefreshTokenResponse access_token refresh_token expires_in token_type;
        RevokeTokenRequest token; RevokeTokenResponse success message
        """;

    [Fact]
    public void Fields_keep_their_numbers() => Assert.Equal(
        Fields.Split(';').Select(message => message.Split([' ', '\n'], StringSplitOptions.RemoveEmptyEntries))
            .SelectMany(words => words.Skip(1).Select((field, index) => $"{words[0]}.{field} = {index + 1}")),
        MiniodbReflection.Descriptor.MessageTypes.SelectMany(
            message => message.Fields.InFieldNumberOrder().Select(field => $"{message.Name}.{field.Name} = {field.FieldNumber}")));

    [Fact]
    public async Task Golden_bytes_write_a_row_and_ask_for_it()
    {
        await using TestTables node = await TestTables.StartAsync(server);
        Task<byte[]> CallAsync(string name, string hex)
        {
            Marshaller<byte[]> plain = new(bytes => bytes, bytes => bytes);
            Method<byte[], byte[]> method = new(MethodType.Unary, "miniodb.v1.MinIODBService", name, plain, plain);
            return As(node, TestTables.AdminKey).AsyncUnaryCall(
                method, null, default, Convert.FromHexString(hex.Replace(" ", ""))).ResponseAsync;
        }

        // Table "t"; id "a", second 1, and the payload {"s": "x"}.
        byte[] written = await CallAsync("WriteData", "0A0174 1213 0A0161 12020801 1A0A 0A08 0A0173 1203 1A0178");
        Assert.Matches("^080112.*220161$", Convert.ToHexString(written));
        byte[] rows = await CallAsync("QueryData", "0A0F" + Convert.ToHexString("SELECT s FROM t"u8) + "1001");
        Assert.Equal("0A0B" + Convert.ToHexString("""[{"s":"x"}]"""u8), Convert.ToHexString(rows));
    }

    [Theory]
    [InlineData("a-wrong-key", StatusCode.Unauthenticated)]
    [InlineData(TestTables.ReadKey, StatusCode.PermissionDenied)]
    public async Task A_message_is_not_read_before_its_caller_is_admitted(string key, StatusCode code)
    {
        await using TestTables node = await TestTables.StartAsync(server);
        Marshaller<byte[]> plain = new(bytes => bytes, bytes => bytes);
        Method<byte[], byte[]> method = new(MethodType.Unary, "miniodb.v1.MinIODBService", "WriteData", plain, plain);
        RpcException refusal = await Assert.ThrowsAsync<RpcException>(
            () => As(node, key).AsyncUnaryCall(method, null, default, [0xFF]).ResponseAsync);
        Assert.Equal(code, refusal.StatusCode);
        Assert.Contains(" key ", refusal.Status.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Calls_without_a_key_take_only_small_messages()
    {
        await using TestTables node = await TestTables.StartAsync(server);
        RpcException refusal = await Assert.ThrowsAsync<RpcException>(
            () => new AuthService.AuthServiceClient(node.Channel).GetTokenAsync(new() { ApiKey = new('k', 20_000) }).ResponseAsync);
        Assert.Equal(StatusCode.ResourceExhausted, refusal.StatusCode);
    }

    [Fact]
    public async Task Queries_and_streams_return_their_warnings()
    {
        const string Rounded = "SELECT 1.0000000000000000000000000000000000000000001 AS n FROM range(3)";
        await using TestTables node = await TestTables.StartAsync(server);
        MinIODBService.MinIODBServiceClient client = new(As(node, TestTables.AdminKey));
        string warning = Assert.Single((await client.QueryDataAsync(new() { Sql = Rounded })).Warnings);
        Assert.Contains("is read as a DOUBLE", warning);
        using var reading = client.StreamQuery(new() { Sql = Rounded, BatchSize = 2 });
        List<StreamQueryResponse> messages = await reading.ResponseStream.ReadAllAsync().ToListAsync();
        Assert.Equal([warning, ""], messages.Select(message => string.Concat(message.Warnings)));

        await client.QueryDataAsync(new() { Sql = "CREATE TABLE t (n BIGINT)" });
        DataRecord mismatch = new() { Id = "b", Payload = new Struct { Fields = { ["n"] = Value.ForString("text") } } };
        using var writing = client.StreamWrite();
        await writing.RequestStream.WriteAsync(new() { Table = "t", Records = { Record("a", 1), mismatch } });
        await writing.RequestStream.CompleteAsync();
        Assert.StartsWith("record 1:", Assert.Single((await writing).Warnings));
    }

    [Fact]
    public async Task Unary_calls_do_what_their_routes_do()
    {
        await using TestTables node = await TestTables.StartAsync(server);
        MinIODBService.MinIODBServiceClient client = new(As(node, TestTables.AdminKey));
        CreateTableRequest create = new() { TableName = "t", Config = new() { RetentionDays = 7, Properties = { ["team"] = "a" } } };
        await client.CreateTableAsync(create);
        await ExpectAsync(StatusCode.AlreadyExists, client.CreateTableAsync(create).ResponseAsync);
        await client.WriteDataAsync(new() { Table = "t", Data = Record("a", 1) });
        await client.WriteDataAsync(new() { Table = "t", Data = Record("b", 2) });
        await ExpectAsync(
            StatusCode.InvalidArgument, client.WriteDataAsync(new() { Table = "t", Data = Record("c", double.NaN) }).ResponseAsync);
        await client.UpdateDataAsync(new() { Table = "t", Id = "a", Payload = Record("", 5).Payload });
        QueryDataResponse page = await client.QueryDataAsync(new() { Sql = "SELECT n::int AS n FROM t ORDER BY id", Limit = 1 });
        Assert.Equal(("""[{"n":5}]""", true), (page.ResultJson, page.HasMore));
        Assert.Equal("""[{"n":2}]""", (await client.QueryDataAsync(new() { Cursor = page.NextCursor })).ResultJson);
        Assert.Equal(1, (await client.DeleteDataAsync(new() { Table = "t", Id = "b" })).DeletedCount);
        TableInfo table = (await client.GetTableAsync(new() { TableName = "t" })).TableInfo;
        Assert.Equal((7, true, "a"), (table.Config.RetentionDays, table.Config.BackupEnabled, table.Config.Properties["team"]));
        Assert.Equal(1, Assert.Single((await client.ListTablesAsync(new())).Tables).Stats.RecordCount);

        string backup = (await client.BackupMetadataAsync(new())).BackupId;
        Assert.Contains(backup, (await client.ListBackupsAsync(new())).Backups.Select(each => each.ObjectName));
        Assert.NotNull((await client.GetMetadataStatusAsync(new())).LastBackup);
        Assert.Equal(1, (await client.RestoreMetadataAsync(new() { BackupFile = backup })).EntriesSkipped);
        Assert.Equal("healthy", (await client.HealthCheckAsync(new())).Status);
        Assert.Equal(0, (await client.GetStatusAsync(new())).BufferStats["pending_writes"]);
        Assert.Equal(2, (await client.GetMetricsAsync(new())).PerformanceMetrics["write_records_total"]);
        await client.DeleteTableAsync(new() { TableName = "t", Cascade = true });
        await ExpectAsync(StatusCode.NotFound, client.GetTableAsync(new() { TableName = "t" }).ResponseAsync);
    }

    [Fact]
    public async Task Streams_carry_all_rows_both_ways()
    {
        await using TestTables node = await TestTables.StartAsync(server);
        MinIODBService.MinIODBServiceClient client = new(As(node, TestTables.AdminKey));
        using var writing = client.StreamWrite();
        await writing.RequestStream.WriteAsync(
            new() { Table = "t", Records = { Enumerable.Range(0, 10_500).Select(n => Record($"r{n}", n)) } });
        for (int n = 10_500; n < 11_000; n++)
        {
            await writing.RequestStream.WriteAsync(new() { Records = { Record($"r{n}", n) } });
        }

        await writing.RequestStream.WriteAsync(new() { Table = "u", Records = { new DataRecord(), Record("last", 0) } });
        await writing.RequestStream.CompleteAsync();
        StreamWriteResponse written = await writing;
        Assert.Equal((false, 11_001), (written.Success, written.RecordsCount));
        Assert.StartsWith("record 11000:", Assert.Single(written.Errors));

        async Task<List<StreamQueryResponse>> ReadAsync(string sql, string cursor = "")
        {
            using var reading = client.StreamQuery(new() { Sql = sql, BatchSize = 5_500, Cursor = cursor });
            return await reading.ResponseStream.ReadAllAsync().ToListAsync();
        }

        List<StreamQueryResponse> messages = await ReadAsync("SELECT * FROM t ORDER BY n");
        Assert.Equal([true, false], messages.Select(message => message.HasMore));
        Assert.Equal(Enumerable.Range(0, 11_000).Select(n => $"r{n}"), messages.SelectMany(message => message.Records).Select(r => r.Id));
        Assert.NotNull(messages[0].Records[0].Timestamp);
        Assert.Equal(messages[1], Assert.Single(await ReadAsync("SELECT * FROM t ORDER BY n", messages[0].Cursor)));
        DataRecord sum = Assert.Single(Assert.Single(await ReadAsync("SELECT count(*) AS n, 9007199254740993 AS big FROM u")).Records);
        Assert.Equal(("", 1, "9007199254740993"), (sum.Id, sum.Payload.Fields["n"].NumberValue, sum.Payload.Fields["big"].StringValue));
        DataRecord keyed = (await ReadAsync("SELECT 9007199254740993 AS id, 1 AS n"))[0].Records[0];
        Assert.Equal(("9007199254740993", "9007199254740993"), (keyed.Id, keyed.Payload.Fields["id"].StringValue));
    }

    [Theory]
    [InlineData("large", StatusCode.ResourceExhausted)]
    [InlineData("garbled", StatusCode.InvalidArgument)]
    [InlineData("misnamed", StatusCode.InvalidArgument)]
    public async Task A_stream_that_fails_says_how_far_it_came(string fault, StatusCode code)
    {
        await using TestTables node = await TestTables.StartAsync(server);
        Marshaller<byte[]> plain = new(bytes => bytes, bytes => bytes);
        Method<byte[], byte[]> method = new(MethodType.ClientStreaming, MinIODBService.Descriptor.FullName, "StreamWrite", plain, plain);
        using var writing = As(node, TestTables.AdminKey).AsyncClientStreamingCall(method, null, default);
        await writing.RequestStream.WriteAsync(
            new StreamWriteRequest { Table = "t", Records = { Record("a", 1), Record("b", 2) } }.ToByteArray());
        byte[] last = fault == "misnamed" ? new StreamWriteRequest { Table = "no name", Records = { Record("c", 3) } }.ToByteArray()
            : fault == "large" ? new byte[5 << 20]
            : [0x0A, 0x7F];

        // The node may end the call before the client has sent all of it.
        await Xunit.Record.ExceptionAsync(() => writing.RequestStream.WriteAsync(last));
        RpcException failure = await Assert.ThrowsAsync<RpcException>(() => writing.ResponseAsync);
        Assert.Equal(
            (code, "2", "0"),
            (failure.StatusCode, failure.Trailers.GetValue("cairn-handled"), failure.Trailers.GetValue("cairn-uncertain")));
        Assert.StartsWith("The first 2 records", failure.Status.Detail);
        MinIODBService.MinIODBServiceClient client = new(As(node, TestTables.AdminKey));
        Assert.Equal(2, (await client.GetTableAsync(new() { TableName = "t" })).TableInfo.Stats.RecordCount);
    }

    [Fact]
    public async Task Every_call_but_health_needs_a_key_or_a_token()
    {
        await using TestTables node = await TestTables.StartAsync(server);
        Marshaller<byte[]> plain = new(bytes => bytes, bytes => bytes);
        foreach (MethodDescriptor each in MinIODBService.Descriptor.Methods.Where(method => method.Name != "HealthCheck"))
        {
            Method<byte[], byte[]> method = new(MethodType.Unary, each.Service.FullName, each.Name, plain, plain);
            await ExpectAsync(
                StatusCode.Unauthenticated, node.Channel.CreateCallInvoker().AsyncUnaryCall(method, null, default, []).ResponseAsync);
        }

        AuthService.AuthServiceClient tokens = new(node.Channel);
        MinIODBService.MinIODBServiceClient client = new(node.Channel);
        GetTokenResponse first = await tokens.GetTokenAsync(new() { ApiKey = TestTables.ReadKey });
        RefreshTokenResponse second = await tokens.RefreshTokenAsync(new() { RefreshToken = first.RefreshToken });
        Metadata bearer = new() { { "authorization", "Bearer " + second.AccessToken } };
        await client.ListTablesAsync(new(), bearer);
        await ExpectAsync(StatusCode.PermissionDenied, client.WriteDataAsync(new(), bearer).ResponseAsync);
        await tokens.RevokeTokenAsync(new() { Token = second.AccessToken });
        await ExpectAsync(StatusCode.Unauthenticated, client.ListTablesAsync(new(), bearer).ResponseAsync);
    }

    [Fact]
    public async Task Reflection_and_the_standard_health_service_answer()
    {
        await using TestTables node = await TestTables.StartAsync(server);
        using var reflection = new ServerReflection.ServerReflectionClient(node.Channel).ServerReflectionInfo();
        await reflection.RequestStream.WriteAsync(new() { ListServices = "" });
        Assert.True(await reflection.ResponseStream.MoveNext());
        Assert.Contains("miniodb.v1.MinIODBService", reflection.ResponseStream.Current.ListServicesResponse.Service.Select(s => s.Name));

        StandardHealth.Health.HealthClient health = new(node.Channel);
        Assert.Equal("Serving", (await health.CheckAsync(new())).Status.ToString());
        using var watch = health.Watch(new());
        Assert.True(await watch.ResponseStream.MoveNext());
        node.Host.Leave();
        Assert.Equal("NotServing", (await watch.ResponseStream.ReadAllAsync().LastAsync()).Status.ToString());
    }

    private static CallInvoker As(TestTables node, string key) => node.Channel.Intercept(_ => new Metadata { { "x-api-key", key } });

    private static DataRecord Record(string id, double number) =>
        new() { Id = id, Payload = new Struct { Fields = { ["n"] = Value.ForNumber(number) } } };

    private static async Task ExpectAsync(StatusCode code, Task call) =>
        Assert.Equal(code, (await Assert.ThrowsAsync<RpcException>(() => call)).StatusCode);
}
