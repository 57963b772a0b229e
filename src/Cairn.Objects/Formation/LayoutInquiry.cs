using Cairn.Cluster.Agreement;
using Cairn.Cluster.Transport;

namespace Cairn.Objects.Formation;

/// <summary>Asks other nodes for their copies of the layout, without voting and without opening a drive.</summary>
public static class LayoutInquiry
{
    // This allows for several attempts to connect. A node that is offline delays the start by this long.
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    /// <param name="links">Links that have not been started. They are disposed on return.</param>
    /// <param name="time">For the timeout.</param>
    /// <param name="stop">Cancels the inquiry.</param>
    /// <returns>The votes of the nodes that responded in time, by their names.</returns>
    public static async Task<Dictionary<string, AcceptorState>> AskAsync(
        IReadOnlyList<NodeLink> links, TimeProvider time, CancellationToken stop)
    {
        using CancellationTokenSource timeout = new(Timeout, time);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, stop);
        AcceptorState[] votes = await Task.WhenAll(links.Select(link => AskAsync(link, either.Token)));
        stop.ThrowIfCancellationRequested();
        return links.Select(link => link.Name!).Zip(votes).Where(vote => vote.Second.Document.Version > 0).ToDictionary();
    }

    private static async Task<AcceptorState> AskAsync(NodeLink link, CancellationToken cancellationToken)
    {
        try
        {
            link.Start();
            await link.WaitConnectedAsync(cancellationToken);
            Frame request = FormationMessages.EncodeRequest(AgreementRequest.Peek(default));
            using CallReply reply = await link.CallAsync(request, cancellationToken);
            return reply.IsOk ? AgreementCodec.DecodeReply(reply.Payload.Span).State : AcceptorState.Empty;
        }
        catch (Exception e) when (e is OperationCanceledException or InvalidDataException)
        {
            // A node that does not respond, or whose response cannot be read, proves nothing.
            return AcceptorState.Empty;
        }
        finally
        {
            await link.DisposeAsync();
        }
    }
}
