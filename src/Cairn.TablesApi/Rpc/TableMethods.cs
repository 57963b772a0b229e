using Cairn.Tables;
using Cairn.TablesApi.Calls;
using Cairn.TablesApi.Contracts;
using Cairn.TablesApi.Rpc.Contract;
using Google.Protobuf.WellKnownTypes;
using Grpc.Core;

namespace Cairn.TablesApi.Rpc;

/// <summary>MinIODBService: each method translates its messages, and CallGuard does the rest.</summary>
internal sealed class TableMethods(TableCalls calls) : MinIODBService.MinIODBServiceBase
{
    public override async Task<WriteDataResponse> WriteData(WriteDataRequest request, ServerCallContext context)
    {
        Answers.Written written = await calls.Rows.WriteAsync(
            new(request.Table, CallGuard.CallerOf(context)), RecordCodec.Read(request.Data),
            RowCalls.ReadProducer(context.GetHttpContext().Request.Headers), context.CancellationToken);
        string message = string.Join(' ', (written.Warnings ?? []).Prepend(written.Message));
        return new() { Success = true, Message = message, NodeId = written.NodeId, Id = written.Id };
    }

    public override async Task<QueryDataResponse> QueryData(QueryDataRequest request, ServerCallContext context)
    {
        Answers.Page page = await calls.Queries.QueryAsync(
            new() { Sql = request.Sql, Limit = request.Limit, Cursor = request.Cursor }, CallGuard.CallerOf(context),
                context.CancellationToken);
        return new()
        {
            ResultJson = page.ResultJson, HasMore = page.HasMore, NextCursor = page.NextCursor, Warnings = { page.Warnings ?? [] },
        };
    }

    public override async Task<UpdateDataResponse> UpdateData(UpdateDataRequest request, ServerCallContext context)
    {
        Answers.Done done = await calls.Rows.UpdateAsync(
            request.Table, RecordCodec.Read(request.Id, request.Timestamp, request.Payload), isPartial: false,
            CallGuard.CallerOf(context), context.CancellationToken);
        return new() { Success = true, Message = done.Message, NodeId = done.NodeId };
    }

    public override async Task<DeleteDataResponse> DeleteData(DeleteDataRequest request, ServerCallContext context)
    {
        Answers.Deleted deleted =
            await calls.Rows.DeleteAsync(request.Table, [request.Id], CallGuard.CallerOf(context), context.CancellationToken);
        return new() { Success = true, Message = deleted.Message, DeletedCount = int.CreateSaturating(deleted.DeletedCount) };
    }

    public override Task<StreamWriteResponse> StreamWrite(
        IAsyncStreamReader<StreamWriteRequest> requestStream, ServerCallContext context) =>
        RowCalls.ReadProducer(context.GetHttpContext().Request.Headers) is null
            ? new IncomingStream(calls.Rows, CallGuard.CallerOf(context), context.ResponseTrailers, context.CancellationToken)
                .WriteAsync(requestStream)
            : throw TableException.Invalid(
                "Streams do not support numbered batches (a producer name and sequence number). Use WriteData or the REST batch route.");

    public override Task StreamQuery(
        StreamQueryRequest request, IServerStreamWriter<StreamQueryResponse> responseStream, ServerCallContext context) =>
        OutgoingStream.AnswerAsync(calls.Queries, request, responseStream, context);

    public override async Task<CreateTableResponse> CreateTable(CreateTableRequest request, ServerCallContext context)
    {
        Answers.Done done = await calls.Definitions.CreateAsync(
            new() { TableName = request.TableName, Config = Read(request.Config), IfNotExists = request.IfNotExists },
            CallGuard.CallerOf(context),
            context.CancellationToken);
        return new() { Success = true, Message = done.Message };
    }

    public override async Task<ListTablesResponse> ListTables(ListTablesRequest request, ServerCallContext context)
    {
        Answers.TableList list = await calls.Definitions.ListAsync(request.Pattern, CallGuard.CallerOf(context), context.CancellationToken);
        return new() { Tables = { list.Tables.Select(Render) }, Total = list.Total };
    }

    public override async Task<GetTableResponse> GetTable(GetTableRequest request, ServerCallContext context)
    {
        Answers.OneTable table =
            await calls.Definitions.DescribeAsync(request.TableName, CallGuard.CallerOf(context), context.CancellationToken);
        return new() { TableInfo = Render(table.TableInfo) };
    }

    public override async Task<DeleteTableResponse> DeleteTable(DeleteTableRequest request, ServerCallContext context)
    {
        Answers.Dropped dropped = await calls.Definitions.DropAsync(
            request.TableName, request.IfExists, request.Cascade, CallGuard.CallerOf(context), context.CancellationToken);
        return new() { Success = true, Message = dropped.Message, FilesDeleted = dropped.FilesDeleted };
    }

    public override async Task<BackupMetadataResponse> BackupMetadata(BackupMetadataRequest request, ServerCallContext context)
    {
        Answers.BackedUp backup = await calls.Backups.BackUpAsync(context.CancellationToken);
        return new() { Success = true, Message = backup.Message, BackupId = backup.BackupId, Timestamp = Render(backup.Timestamp) };
    }

    public override async Task<RestoreMetadataResponse> RestoreMetadata(RestoreMetadataRequest request, ServerCallContext context)
    {
        Answers.Restored report = await calls.Backups.RestoreAsync(
            new()
            {
                BackupFile = request.BackupFile, FromLatest = request.FromLatest, DryRun = request.DryRun, Overwrite = request.Overwrite,
                Validate = request.Validate, Filters = new(request.Filters), KeyPatterns = [.. request.KeyPatterns],
            },
            context.CancellationToken);
        return new()
        {
            Success = report.Success, Message = report.Message, BackupFile = report.BackupFile, EntriesTotal = report.EntriesTotal,
            EntriesOk = report.EntriesOk, EntriesSkipped = report.EntriesSkipped, EntriesError = report.EntriesError,
            Duration = report.Duration, Errors = { report.Errors }, Details = { report.Details },
        };
    }

    public override async Task<ListBackupsResponse> ListBackups(ListBackupsRequest request, ServerCallContext context)
    {
        Answers.BackupList list = await calls.Backups.ListAsync(request.Days, context.CancellationToken);
        IEnumerable<BackupInfo> backups = list.Backups.Select(backup => new BackupInfo
        {
            ObjectName = backup.ObjectName, NodeId = backup.NodeId, Timestamp = Render(backup.Timestamp), Size = backup.Size,
            LastModified = Render(backup.LastModified),
        });
        return new() { Backups = { backups }, Total = list.Total };
    }

    public override async Task<GetMetadataStatusResponse> GetMetadataStatus(GetMetadataStatusRequest request, ServerCallContext context)
    {
        Answers.BackupState state = await calls.Backups.ReadStateAsync(context.CancellationToken);
        return new()
        {
            NodeId = state.NodeId, BackupStatus = { state.BackupStatus }, LastBackup = Render(state.LastBackup),
            NextBackup = Render(state.NextBackup), HealthStatus = state.HealthStatus,
        };
    }

    public override async Task<HealthCheckResponse> HealthCheck(HealthCheckRequest request, ServerCallContext context)
    {
        Answers.Health health = await calls.Node.CheckAsync();
        return new() { Status = health.Status, Timestamp = Render(health.Timestamp), Version = health.Version,
            Details = { health.Details } };
    }

    public override async Task<GetStatusResponse> GetStatus(GetStatusRequest request, ServerCallContext context)
    {
        Answers.Status status = await calls.Node.ReadStatusAsync(context.CancellationToken);
        IEnumerable<NodeInfo> nodes = status.Nodes.Select(node => new NodeInfo
        {
            Id = node.Id, Status = node.Status, Type = node.Type, Address = node.Address, LastSeen = node.LastSeen,
        });
        return new()
        {
            Timestamp = Render(status.Timestamp), BufferStats = { status.BufferStats }, MinioStats = { status.MinioStats },
            Nodes = { nodes }, TotalNodes = status.TotalNodes, Warnings = { status.Warnings },
        };
    }

    public override Task<GetMetricsResponse> GetMetrics(GetMetricsRequest request, ServerCallContext context)
    {
        Answers.Figures figures = calls.Node.GetFigures();
        return Task.FromResult(new GetMetricsResponse
        {
            Timestamp = Render(figures.Timestamp), PerformanceMetrics = { figures.PerformanceMetrics },
            ResourceUsage = { figures.ResourceUsage }, SystemInfo = { figures.SystemInfo },
        });
    }

    private static Timestamp? Render(DateTimeOffset? time) => time?.ToTimestamp();

    private static Contracts.TableConfig? Read(Contract.TableConfig? config) => config is null ? null : new()
    {
        BufferSize = config.BufferSize,
        FlushIntervalSeconds = config.FlushIntervalSeconds,
        RetentionDays = config.RetentionDays,
        BackupEnabled = config.HasBackupEnabled ? config.BackupEnabled : null,
        Properties = config.Properties,
        IdStrategy = config.IdStrategy,
        IdPrefix = config.IdPrefix,
        AutoGenerateId = config.AutoGenerateId,
        IdValidation = config.IdValidation is { } rules
            ? new() { MaxLength = rules.MaxLength, Pattern = rules.Pattern, AllowedChars = rules.AllowedChars }
            : null,
    };

    private static TableInfo Render(Answers.Table table) => new()
    {
        Name = table.Name,
        Config = Render(table.Config),
        CreatedAt = Render(table.CreatedAt),
        LastWrite = Render(table.LastWrite),
        Status = table.Status,
        Stats = new()
        {
            RecordCount = table.Stats.RecordCount, FileCount = table.Stats.FileCount, SizeBytes = table.Stats.SizeBytes,
            OldestRecord = Render(table.Stats.OldestRecord), NewestRecord = Render(table.Stats.NewestRecord),
        },
    };

    /// <summary>Renders the settings of an answer, in which none is null.</summary>
    private static Contract.TableConfig Render(Contracts.TableConfig config) => new()
    {
        BufferSize = config.BufferSize!.Value,
        FlushIntervalSeconds = config.FlushIntervalSeconds!.Value,
        RetentionDays = config.RetentionDays!.Value,
        BackupEnabled = config.BackupEnabled!.Value,
        Properties = { config.Properties!.ToDictionary() },
        IdStrategy = config.IdStrategy,
        IdPrefix = config.IdPrefix,
        AutoGenerateId = config.AutoGenerateId!.Value,
        IdValidation = new()
        {
            MaxLength = config.IdValidation!.MaxLength!.Value, Pattern = config.IdValidation.Pattern,
            AllowedChars = config.IdValidation.AllowedChars,
        },
    };
}
