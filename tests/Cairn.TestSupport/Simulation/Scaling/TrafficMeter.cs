using Cairn.Cluster.RemoteDrives.Messages;
using Cairn.Cluster.Transport;
using Cairn.Objects.Formation;
using Cairn.TestSupport.Simulation.Network;

namespace Cairn.TestSupport.Simulation.Scaling;

/// <summary>Counts the frames that a network delivers. A response has the kind of its request.</summary>
internal sealed class TrafficMeter : IDisposable
{
    private readonly SimNetwork _network;
    private readonly Dictionary<(SimConnection Caller, ulong Number), TrafficKind> _calls = [];
    private readonly (long Frames, long Bytes)[] _totals = new (long, long)[Enum.GetValues<TrafficKind>().Length];

    public TrafficMeter(SimNetwork network)
    {
        _network = network;
        network.Delivering += Count;
    }

    /// <summary>Returns the totals of one kind, divided by a number of requests or seconds.</summary>
    public (double Frames, double Bytes) Read(TrafficKind kind, double divisor) =>
        (_totals[(int)kind].Frames / divisor, _totals[(int)kind].Bytes / divisor);

    public void Dispose() => _network.Delivering -= Count;

    private static TrafficKind KindOf(Frame frame) => frame switch
    {
        { Kind: FrameKind.Ping or FrameKind.Pong } => TrafficKind.Heartbeat,
        { Service: ServiceNumbers.Drives, Operation: (byte)DriveCallKind.States } => TrafficKind.Heartbeat,
        { Service: ServiceNumbers.Layout, Operation: FormationMessages.PeekVersion } => TrafficKind.Heartbeat,
        { Service: ServiceNumbers.Layout, Operation: FormationMessages.Marks } => TrafficKind.Marks,
        _ => TrafficKind.Work,
    };

    private void Count(SimConnection sender, SimConnection receiver, Frame frame)
    {
        TrafficKind kind = KindOf(frame);
        if (frame.Kind == FrameKind.Request)
        {
            _calls[(sender, frame.Call)] = kind;
        }
        else if (frame.Kind == FrameKind.Response && !_calls.Remove((receiver, frame.Call), out kind))
        {
            // The call began before the measurement.
            return;
        }

        _totals[(int)kind].Frames++;
        _totals[(int)kind].Bytes += Frame.HeaderSize + frame.PayloadLength;
    }
}
