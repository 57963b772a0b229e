using Cairn.Cluster.Transport;
using Cairn.TestSupport.Simulation;

namespace Cairn.UnitTests.Cluster.Transport;

/// <summary>Lets each connection send 1 MB in a simulated second, and counts the requests of each lane.</summary>
internal sealed class FlowTransport(INodeTransport inner, World world) : INodeTransport
{
    /// <summary>The newest connection of each lane.</summary>
    public Dictionary<LinkLane, Flow> Flows { get; } = [];

    /// <summary>A lane whose handshakes fail.</summary>
    public LinkLane? Blocked { get; set; }

    public async ValueTask<IFrameConnection> ConnectAsync(NodeAddress address, CancellationToken cancellationToken) =>
        new Flow(this, await inner.ConnectAsync(address, cancellationToken), world);

    internal sealed class Flow(FlowTransport owner, IFrameConnection inner, World world) : IFrameConnection
    {
        private TimeSpan _busyUntil;

        public string Peer => inner.Peer;

        public int Requests { get; private set; }

        public async ValueTask<bool> SendAsync(Frame frame, CancellationToken cancellationToken)
        {
            if (frame.Kind == FrameKind.Hello)
            {
                LinkLane lane = Hello.Decode(frame).Lane;
                owner.Flows[lane] = this;
                if (lane == owner.Blocked)
                {
                    frame.Dispose();
                    return false;
                }
            }
            else
            {
                Requests++;
            }

            TimeSpan start = _busyUntil > world.Now ? _busyUntil : world.Now;
            _busyUntil = start + TimeSpan.FromMicroseconds(frame.PayloadLength);
            await world.DelayAsync(_busyUntil - world.Now);
            return await inner.SendAsync(frame, cancellationToken);
        }

        public bool TrySend(Frame frame) => inner.TrySend(frame);

        public ValueTask<Frame?> ReceiveAsync(CancellationToken cancellationToken) =>
            inner.ReceiveAsync(cancellationToken);

        public ValueTask DisposeAsync() => inner.DisposeAsync();
    }
}
