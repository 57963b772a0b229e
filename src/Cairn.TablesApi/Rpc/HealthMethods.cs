using Cairn.TablesApi.Calls;
using Grpc.Core;
using Grpc.Health.V1;
using static Grpc.Health.V1.HealthCheckResponse.Types;

namespace Cairn.TablesApi.Rpc;

/// <summary>gRPC's standard health service. It needs no key.</summary>
internal sealed class HealthMethods(TableCalls calls) : Health.HealthBase
{
    private static readonly TimeSpan WatchPause = TimeSpan.FromSeconds(1);

    public override async Task<HealthCheckResponse> Check(HealthCheckRequest request, ServerCallContext context) =>
        await ReadAsync(request) is var status and not ServingStatus.ServiceUnknown
            ? new() { Status = status }
            : throw new RpcException(new Status(StatusCode.NotFound, "There is no such service."));

    /// <summary>Ends when the node leaves, which would otherwise wait for the watcher.</summary>
    public override async Task Watch(
        HealthCheckRequest request, IServerStreamWriter<HealthCheckResponse> responseStream, ServerCallContext context)
    {
        ServingStatus? told = null;
        for (bool isLast = false; !isLast && !context.CancellationToken.IsCancellationRequested;)
        {
            isLast = calls.Health.IsLeaving;
            if (await ReadAsync(request) is var status && status != told)
            {
                told = status;
                await responseStream.WriteAsync(new() { Status = status });
            }

            await Task.Delay(isLast ? TimeSpan.Zero : WatchPause, CancellationToken.None);
        }
    }

    private async Task<ServingStatus> ReadAsync(HealthCheckRequest request) =>
        request.Service is not ("" or "miniodb.v1.MinIODBService" or "miniodb.v1.AuthService") ? ServingStatus.ServiceUnknown
        : await calls.Health.FindProblemAsync() is null ? ServingStatus.Serving
        : ServingStatus.NotServing;
}
