using Cairn.Cluster.Transport;

namespace Cairn.Objects.Formation;

/// <summary>Asks a node to re-form its cluster. It uses the cluster port, as a waiting node has no admin API.</summary>
/// <param name="link">A connected link to the node.</param>
public sealed class ReformClient(NodeLink link)
{
    /// <inheritdoc cref="ClusterReform.PlanAsync"/>
    public Task<ReformPlan> PlanAsync(CancellationToken cancellationToken) =>
        CallAsync(ReformMessages.To(ReformMessages.Plan), cancellationToken);

    /// <summary>Re-forms the cluster, unless that would retire a drive that this plan does not list.</summary>
    public Task<ReformPlan> ApplyAsync(ReformPlan confirmed, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(confirmed);
        string[] drives = [.. confirmed.Retired.Keys];
        Frame request = ReformMessages.To(ReformMessages.Apply);
        return CallAsync(ReformMessages.Write(request, drives, ReformJson.Default.StringArray), cancellationToken);
    }

    private async Task<ReformPlan> CallAsync(Frame request, CancellationToken cancellationToken)
    {
        using CallReply reply = await link.CallAsync(request, cancellationToken);
        return reply.Status switch
        {
            CallStatus.Ok => ReformMessages.Read(reply.Payload, ReformJson.Default.ReformPlan),
            CallStatus.Unknown => new ReformPlan(
                ReformOutcome.Failed, "The node runs a release that cannot re-form a cluster. Upgrade all nodes."),
            _ => new ReformPlan(
                ReformOutcome.Failed, "The node did not finish the request. Check its log, and run the command again."),
        };
    }
}
