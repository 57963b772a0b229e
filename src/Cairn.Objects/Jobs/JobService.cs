using Cairn.Cluster.Transport;
using Cairn.Objects.Store;

namespace Cairn.Objects.Jobs;

/// <summary>Tells other nodes of this node's background work, and checks its drives for them.</summary>
/// <param name="node">What the layout calls this node.</param>
public sealed class JobService(string node) : INodeService
{
    public byte Number => ServiceNumbers.Jobs;

    /// <summary>Null until the store is open: until then there is nothing to tell.</summary>
    public ObjectStore? Store { get; set; }

    public IServiceSession Open(IServicePeer peer) => new Session(this);

    private CallReply Answer(byte operation, ReadOnlyMemory<byte> request)
    {
        if (operation is not (JobMessages.Tell or JobMessages.StartCheck))
        {
            return CallReply.Of(CallStatus.Unknown);
        }

        if (Store is not { } store)
        {
            return CallReply.Of(CallStatus.Failed);
        }

        if (operation == JobMessages.StartCheck)
        {
            store.Healing.StartCheck(JobMessages.Decode(request, JobsJson.Default.CheckRequest));
        }

        NodeJobs own = NodeJobs.Of(node, store);
        return CallReply.Of(JobMessages.Encode(Frame.Rent(FrameKind.Response), own, JobsJson.Default.NodeJobs));
    }

    private sealed class Session(JobService service) : IServiceSession
    {
        public ValueTask<CallReply> CallAsync(
            byte operation, ReadOnlyMemory<byte> request, CancellationToken cancellationToken) =>
            ValueTask.FromResult(service.Answer(operation, request));

        public void Receive(byte operation, ReadOnlyMemory<byte> message)
        {
            // Nothing of this service is one-way.
        }

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}
