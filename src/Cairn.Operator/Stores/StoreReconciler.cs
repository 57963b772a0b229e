using Cairn.Operator.Control;
using Cairn.Operator.Resources;

namespace Cairn.Operator.Stores;

/// <summary>Runs the cluster that a Store declares.</summary>
/// <remarks>A Store needs no finalizer: Kubernetes deletes what it owns, and it owns neither volumes nor Secrets.</remarks>
internal sealed class StoreReconciler : IReconciler
{
    public ResourceKind Kind => ResourceKind.Store;

    public async Task<TimeSpan> ReconcileAsync(Reconciliation pass, CancellationToken cancellationToken)
    {
        try
        {
            return pass.Resource.IsDeleted ? Reconciliation.Resync : await new StorePass(pass).RunAsync(cancellationToken);
        }
        catch (ResourceException problem)
        {
            pass.SetCondition(StorePass.UpToDate, isTrue: false, problem.Reason, problem.Message);
            throw;
        }
    }
}
