using Aspire.Hosting.ApplicationModel;

namespace Cairn.Aspire.Hosting;

/// <summary>The port of a store in memory. It resolves when the store has started, and fails if the store cannot start.</summary>
/// <remarks>
/// Purpose: after a failed start, Aspire's own reference to the endpoint would wait forever, or name a port of another process.
/// Failing the endpoint itself is no alternative, because that stops Aspire from watching all other endpoints.
/// </remarks>
internal sealed class HostedPort(string storeName) : IValueProvider, IManifestExpressionProvider
{
    public TaskCompletionSource<int> Outcome { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public string ValueExpression => $"{{{storeName}.bindings.{StoreEndpoints.Api}.port}}";

    public async ValueTask<string?> GetValueAsync(CancellationToken cancellationToken) =>
        $"{await Outcome.Task.WaitAsync(cancellationToken)}";
}
