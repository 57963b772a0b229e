using Cairn.Client.Admin;
using Cairn.Client.S3;
using Cairn.Operator.Control;
using Cairn.Operator.Resources;

namespace Cairn.Operator.Connections;

/// <summary>Reports whether an ExternalStore is reachable and accepts its credentials.</summary>
internal sealed class ExternalStoreReconciler : IReconciler
{
    public ResourceKind Kind => ResourceKind.ExternalStore;

    public async Task<TimeSpan> ReconcileAsync(Reconciliation pass, CancellationToken cancellationToken)
    {
        StoreAddress address = pass.Resource.ReadSpec<StoreAddress>();
        S3ClientOptions options =
            await address.ReadOptionsAsync(pass.Kubernetes, pass.Resource.Namespace, cancellationToken);
        using AdminClient admin = new(options);
        await ExplainAsync(admin.ListUsersAsync(cancellationToken));
        await new SavedConnections(pass.Resources)
            .EnsureExternalAsync(pass.Resource, options, ReadDeploymentAsync, cancellationToken);
        pass.SetCondition(Condition.Ready, isTrue: true, "Connected", "The store accepts the credentials.");
        return Reconciliation.Resync;

        async Task<string> ReadDeploymentAsync() => (await ExplainAsync(admin.GetClusterAsync(cancellationToken))).Deployment;
    }

    private static async Task<T> ExplainAsync<T>(Task<T> call)
    {
        try
        {
            return await call;
        }
        catch (AdminException failure) when (failure.Status == System.Net.HttpStatusCode.Forbidden)
        {
            throw new ResourceException("CredentialsRefused", $"spec.credentialsSecret: The store responded with {failure.Code}.");
        }
        catch (Exception failure) when (failure is HttpRequestException or IOException or AdminException)
        {
            throw new ResourceException("Unreachable", $"spec.endpoint: {ApiCalls.Describe(failure)}");
        }
    }
}
