using System.Diagnostics;
using Cairn.Tables;
using Cairn.TablesApi.Access;
using Cairn.TablesApi.Calls;
using Grpc.Core;
using Grpc.Core.Interceptors;

namespace Cairn.TablesApi.Rpc;

/// <summary>Takes every call of the table and token services through the gate, counts it, and translates its failure.</summary>
internal sealed class CallGuard(TableCalls calls) : Interceptor
{
    /// <summary>A message travels in a header, and clients limit those to 8 KiB.</summary>
    private const int MaxMessageLength = 800;

    public static Caller CallerOf(ServerCallContext context) => (Caller)context.UserState[nameof(Caller)];

    public override Task<TResponse> UnaryServerHandler<TRequest, TResponse>(
        TRequest request, ServerCallContext context, UnaryServerMethod<TRequest, TResponse> continuation) =>
        GuardAsync(context, () => continuation(request, context));

    public override Task<TResponse> ClientStreamingServerHandler<TRequest, TResponse>(
        IAsyncStreamReader<TRequest> requestStream, ServerCallContext context, ClientStreamingServerMethod<TRequest,
            TResponse> continuation) =>
        GuardAsync(context, () => continuation(requestStream, context));

    public override Task ServerStreamingServerHandler<TRequest, TResponse>(
        TRequest request, IServerStreamWriter<TResponse> responseStream, ServerCallContext context,
        ServerStreamingServerMethod<TRequest, TResponse> continuation) => GuardAsync(context, async () =>
    {
        await continuation(request, responseStream, context);
        return true;
    });

    private static StatusCode CodeOf(Exception failure, int status) => status switch
    {
        _ when failure is TableException { Error: TableError.Exists } => StatusCode.AlreadyExists,
        400 => StatusCode.InvalidArgument,
        401 => StatusCode.Unauthenticated,
        403 => StatusCode.PermissionDenied,
        404 => StatusCode.NotFound,
        409 => StatusCode.Aborted,
        429 => StatusCode.ResourceExhausted,
        503 => StatusCode.Unavailable,
        _ => StatusCode.Internal,
    };

    private async Task<T> GuardAsync<T>(ServerCallContext context, Func<Task<T>> run)
    {
        long start = Stopwatch.GetTimestamp();
        var operation = Enum.Parse<Operation>(context.Method.AsSpan(context.Method.LastIndexOf('/') + 1));
        StatusCode code = StatusCode.OK;
        try
        {
            context.UserState[nameof(Caller)] = await calls.Gate.AdmitAsync(context.GetHttpContext().Request, operation);
            calls.Health.DemandStarted(operation);
            return await run();
        }
        catch (RpcException failure)
        {
            code = failure.StatusCode;
            throw;
        }
        catch (Exception failure) when (context.CancellationToken.IsCancellationRequested || failure is IOException)
        {
            throw new RpcException(new Status(code = StatusCode.Cancelled, "The call was broken off."));
        }
        catch (Exception failure)
        {
            Refusal refusal = Refusal.Of(failure, operation, calls.Logger);
            code = CodeOf(failure, refusal.Status);
            throw new RpcException(new Status(code, refusal.Message[..Math.Min(refusal.Message.Length, MaxMessageLength)]));
        }
        finally
        {
            calls.Metrics.CountGrpcCall(operation.ToString(), code.ToString(), Stopwatch.GetElapsedTime(start));
        }
    }
}
