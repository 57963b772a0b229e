using System.Diagnostics;
using Cairn.TablesApi.Calls;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Cairn.TablesApi.Rpc;

/// <summary>The gRPC services. They are put together at the first call, so a node that gets none loads nothing of them.</summary>
internal sealed class GrpcEndpoint(TableCalls calls, ILoggerFactory logs) : IAsyncDisposable
{
    public const int MaxMessageBytes = 4 << 20;

    private readonly Lazy<(ServiceProvider Services, RequestDelegate Handler)> _pipeline = new(() => Build(calls, logs));

    public Task HandleAsync(HttpContext context)
    {
        context.RequestServices = _pipeline.Value.Services;
        return _pipeline.Value.Handler(context);
    }

    public ValueTask DisposeAsync() => _pipeline.IsValueCreated ? _pipeline.Value.Services.DisposeAsync() : ValueTask.CompletedTask;

    private static (ServiceProvider, RequestDelegate) Build(TableCalls calls, ILoggerFactory logs)
    {
        IServiceCollection services = new ServiceCollection()
            .AddSingleton(logs).AddLogging().AddMetrics().AddSingleton(_ => new DiagnosticListener("Cairn.Tables"))
            .AddSingleton(calls).AddSingleton<CallGuard>()
            .AddSingleton<TableMethods>().AddSingleton<TokenMethods>().AddSingleton<HealthMethods>()
            .AddGrpcReflection();
        services.AddGrpc(options => options.MaxReceiveMessageSize = CallGuard.MaxOpenMessageBytes)
            .AddServiceOptions<TableMethods>(options =>
            {
                options.MaxReceiveMessageSize = MaxMessageBytes;
                options.Interceptors.Add<CallGuard>();
            })
            .AddServiceOptions<TokenMethods>(options => options.Interceptors.Add<CallGuard>());
        ServiceProvider provider = services.BuildServiceProvider();
        ApplicationBuilder application = new(provider);
        application.UseRouting().Use(provider.GetRequiredService<CallGuard>().AdmitAsync).UseEndpoints(routes =>
        {
            routes.MapGrpcService<TableMethods>();
            routes.MapGrpcService<TokenMethods>();
            routes.MapGrpcService<HealthMethods>();
            routes.MapGrpcReflectionService();
        });
        return (provider, application.Build());
    }
}
