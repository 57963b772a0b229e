using System.Text;
using System.Text.Json;
using Cairn.Import.Samples;
using Cairn.Primitives;
using Cairn.Primitives.Scheduling;
using Cairn.Sql.Engine;
using Cairn.Sql.Execution;
using Cairn.Sql.Pool;
using Cairn.Tables;
using Cairn.Tables.Catalog;
using Cairn.Tables.Engine;
using Cairn.Tables.Queries;
using Cairn.Tables.Rows;
using Cairn.Tables.Schemas;
using Cairn.Tables.Service;
using Cairn.Tables.Storage;
using Cairn.Tables.Writing;
using Cairn.TestSupport.Simulation.Tables;
using Xunit;

namespace Cairn.FunctionalTests.Sql;

/// <summary>Tables with real workers over a bucket in memory. A class of tests shares one, and each test has its own tables.</summary>
public sealed class SqlTables : IAsyncDisposable, IEntropy, IWorkScheduler
{
    private readonly SqlEngine _engine;

    public SqlTables()
        : this(new MemoryBucket(TimeProvider.System), options => options)
    {
    }

    internal SqlTables(MemoryBucket bucket, Func<SqlEngineOptions, SqlEngineOptions> adjust, TableOptions? tables = null)
    {
        Bucket = bucket;
        SqlEngineOptions options = new()
        {
            WorkerCommand = ["dotnet", Path.Combine(AppContext.BaseDirectory, "cairn.dll"), WorkerProgram.CommandName],
            QueryTimeout = TimeSpan.FromMinutes(2),
        };
        options = adjust(options);
        _engine = new SqlEngine(options, bucket, CsvDetection.DetectAsync);
        Service = new TableService(new(bucket, _engine, tables ?? new() { NodeId = "test" }, TimeProvider.System, this, this)
        {
            Memory = options.Budget,
            WriterBytes = _engine.WriterBytes,
            Sources = new(_ => Topic.Open(TimeProvider.System), new PlainSecrets()),
        });
    }

    public TableService Service { get; }

    internal SqlEngine Engine => _engine;

    internal MemoryBucket Bucket { get; }

    /// <summary>The topic that every Kafka source reads.</summary>
    internal MemoryTopic Topic { get; } = new();

    internal OtherEngine Other => new(
        new(Bucket, new() { NodeId = "other" }, TimeProvider.System, this, this), request => Service.Iceberg.AnswerAsync(request, default));

    /// <summary>The bucket that s3:// addresses refer to.</summary>
    internal MemoryObjects Objects { get; } = new();

    private TableAccess Access =>
        new(TableAccess.Full.Principal, static (_, _, _) => true) { Buckets = _ => Task.FromResult<ICallerBucket>(Objects) };

    /// <summary>Takes rows as "id timestamp payload", with ' for ".</summary>
    public Task<WriteReceipt> WriteAsync(string table, params string[] rows) => Service.Writes.WriteAsync(
        table,
        [.. rows.Select(row => row.Split(' ', 3)).Select(parts => new RowInput(
            parts[0], TimeText.TryParse(parts[1], out DateTimeOffset time) ? time : null,
                Encoding.UTF8.GetBytes(parts[2].Replace('\'', '"'))))],
        null,
        default);

    /// <summary>The rows of the first page, with ' for " and a space between them.</summary>
    public async Task<string> AskAsync(string sql, params object?[] parameters) =>
        string.Join(' ', (await QueryAsync(sql, parameters)).Rows.Select(row => Encoding.UTF8.GetString(row.Span).Replace('"', '\'')));

    /// <summary>Returns only the values, with commas between them and a space between rows. Null is empty.</summary>
    public async Task<string> ReadAsync(string sql, params object?[] parameters) => string.Join(' ', (await QueryAsync(sql, parameters))
        .Rows.Select(row => string.Join(',', JsonElement.Parse(row.Span).EnumerateObject().Select(cell => cell.Value))));

    public async Task RunAsync(params string[] statements)
    {
        foreach (string sql in statements)
        {
            await QueryAsync(sql, []);
        }
    }

    /// <summary>Writes the result of a query to a temporary file that can be imported.</summary>
    public async Task<FileStream> ExportParquetAsync(string sql)
    {
        using QueryOutput parquet = await Service.Queries.ExportAsync(new(sql, TableAccess.Full), ResultFormat.Parquet, default);
        FileStream file = await _engine.OpenTemporaryAsync();
        await parquet.Content.CopyToAsync(file);
        return file;
    }

    /// <summary>Asserts that a statement fails, and returns the message.</summary>
    public async Task<string> RefuseAsync(string sql, TableError error = TableError.Invalid)
    {
        TableException refused = await Assert.ThrowsAsync<TableException>(() => QueryAsync(sql, []));
        Assert.True(refused.Error == error, $"{refused.Error}: {refused.Message}");
        return refused.Message;
    }

    /// <summary>Asserts an answer while the rows are in the log, and again when they are in files.</summary>
    public async Task AssertBeforeAndAfterFlushAsync(string table, string sql, string expected)
    {
        Assert.Equal(expected, await AskAsync(sql));
        await Service.FlushAsync(table, default);
        Assert.Equal(expected, await AskAsync(sql));
    }

    public ValueTask DisposeAsync() => _engine.DisposeAsync();

    void IEntropy.Fill(Span<byte> destination) => Random.Shared.NextBytes(destination);

    Task IWorkScheduler.RunAsync(Action work) => Task.Run(work);

    void IWorkScheduler.Start(Func<Task> work) => Task.Run(work);

    private Task<QueryPage> QueryAsync(string sql, object?[] parameters) => Service.Queries.QueryAsync(
        new(sql, Access) { Parameters = [.. parameters.Select(value => JsonSerializer.SerializeToElement(value))] }, default);
}
