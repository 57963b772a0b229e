using Cairn.Http.Audit;
using Cairn.Http.Hosting;
using Cairn.Primitives.Memory;
using Cairn.Primitives.Resources;
using Cairn.Tables;
using Cairn.Tables.Service;
using Cairn.Tables.Storage;
using Cairn.TablesApi.Access;
using Cairn.TablesApi.Configuration;
using Cairn.TablesApi.Metrics;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Cairn.TablesApi.Calls;

/// <summary>The operations as REST and gRPC share them: each protocol only parses, calls here, and renders.</summary>
internal sealed class TableCalls
{
    /// <summary>A body up to this size reserves no memory, so that single rows and statements do not wait behind uploads.</summary>
    public const int UnreservedBodyBytes = 32 << 10;

    /// <summary>A body is in memory as it came, parsed, as lines of the log, and compressed.</summary>
    private const int BodyCopies = 4;

    /// <param name="service">The tables.</param>
    /// <param name="store">Their bucket.</param>
    /// <param name="model">With the node's id.</param>
    /// <param name="health">Whether the node wants requests.</param>
    /// <param name="metrics">Counts the calls.</param>
    public TableCalls(TableService service, ITableStore store, ServiceModel model, NodeHealth health, TableMetrics metrics)
    {
        (Service, Health, Metrics) = (service, health, metrics);
        Rows = new RowCalls(service, metrics, model.Tables.NodeId);
        Queries = new QueryCalls(service, metrics, new QueryCancellation(store));
        Definitions = new DefinitionCalls(service);
        Backups = new BackupCalls(service, model.Tables);
        Node = new NodeCalls(service, model, health, metrics);
    }

    public TableService Service { get; }

    public NodeHealth Health { get; }

    public TableMetrics Metrics { get; }

    public RowCalls Rows { get; }

    public QueryCalls Queries { get; }

    public DefinitionCalls Definitions { get; }

    public BackupCalls Backups { get; }

    public NodeCalls Node { get; }

    public required LoadCalls Loads { get; init; }

    public required Gate Gate { get; init; }

    public required ILogger Logger { get; init; }

    /// <summary>The share in which the service reserves the memory for bodies.</summary>
    public MemoryShare? BodyShare { get; init; }

    /// <summary>Takes the calls to the ports of tables; null where the node has no audit log.</summary>
    public Action<TableCallRecord>? Audit { get; set; }

    /// <summary>Where other engines reach the store by S3.</summary>
    public required StoreUrl? StoreAddress { get; init; }

    /// <summary>Reserves the memory for a request's body until the request has ended.</summary>
    /// <exception cref="TableException">Unavailable: other requests have it.</exception>
    public async Task ReserveBodyAsync(HttpContext http, long sizeBytes)
    {
        http.Response.RegisterForDispose(await Service.ReserveAsync(BodyCopies * sizeBytes, http.RequestAborted));
        http.Features.Get<ConnectionSlot>()?.HeldShare = BodyShare;
    }
}
