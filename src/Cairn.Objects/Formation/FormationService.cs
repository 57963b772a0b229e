using Cairn.Cluster.Agreement;
using Cairn.Cluster.Transport;
using Cairn.Drives.Bays;
using Cairn.Objects.Layout;
using Cairn.Objects.Rebalance;
using Cairn.Objects.RestoredDrives;

namespace Cairn.Objects.Formation;

/// <summary>Answers other nodes what this node is and how far it has come, votes, and forgets records that others change.</summary>
/// <remarks>Serves from before the store is formed: without it there would be none.</remarks>
/// <param name="description">Of this node.</param>
/// <param name="acceptor">Of this node.</param>
/// <param name="standing">Of this node.</param>
/// <param name="candidates">Told of nodes that introduce themselves.</param>
public sealed class FormationService(
    NodeDescription description, AgreementAcceptor acceptor, LayoutStanding standing, Candidates candidates) : INodeService
{
    public byte Number => ServiceNumbers.Layout;

    /// <summary>Called for a record that another node has changed. Before the store is open, this node has cached none.</summary>
    public Action<string> Forget { get; set; } = static _ => { };

    /// <summary>Responds to the other nodes about the marks of drives; null if the drives keep none.</summary>
    public MarkExchange? Marks { get; init; }

    internal NodeDescription Description => description;

    internal AgreementAcceptor Acceptor => acceptor;

    internal IReadOnlyList<DriveBay> Bays => Marks?.Bays ?? [];

    internal bool IsStarting => standing.Epoch < 0;

    /// <summary>True while this node is starting, and its layout may come from another copy of the store.</summary>
    internal bool WithholdsVote
    {
        get => Volatile.Read(ref field) && IsStarting;
        set => Volatile.Write(ref field, value);
    }

    /// <summary>Nodes that would like to be part of the store.</summary>
    public Candidates Candidates => candidates;

    /// <summary>The voters of the layout; empty while this node knows of no store.</summary>
    /// <remarks>It knows from the layout that it works by, or, before it does, from what it has accepted.</remarks>
    internal async ValueTask<IReadOnlyList<string>> GetVotersAsync(CancellationToken cancellationToken)
    {
        if (standing.Voters is { Count: > 0 } present)
        {
            return present;
        }

        try
        {
            if (await acceptor.GetStateAsync(cancellationToken) is not { Document: { Version: > 0 } accepted })
            {
                return [];
            }

            // The other nodes would keep a link to the name that this node is about to give up.
            StoreLayout layout = LayoutFormation.Decode(accepted);
            return SingleNodeStart.FindFormerName(layout, description) is null ? layout.Voters : [];
        }
        catch (IOException)
        {
            return [];
        }
    }

    /// <returns>Null if the node's vote cannot be read.</returns>
    internal async ValueTask<NodeHistory?> ReadHistoryAsync(CancellationToken cancellationToken)
    {
        try
        {
            return NodeHistory.Of(await acceptor.GetStateAsync(cancellationToken), Bays);
        }
        catch (IOException)
        {
            return null;
        }
    }

    internal NodeStanding? GetStanding(long epoch)
    {
        standing.Heard(epoch);
        return standing.Get();
    }

    public IServiceSession Open(IServicePeer peer) => new Session(this, peer);

    private async ValueTask<CallReply> AgreeAsync(ReadOnlyMemory<byte> request, bool withContent, CancellationToken cancellationToken)
    {
        if (WithholdsVote)
        {
            return CallReply.Of(CallStatus.Failed);
        }

        AgreementRequest asked;
        try
        {
            asked = AgreementCodec.DecodeRequest(request.Span);
        }
        catch (InvalidDataException e)
        {
            throw new MessageFormatException(e.Message);
        }

        try
        {
            AgreementReply reply = await acceptor.HandleAsync(asked, cancellationToken);
            if (!withContent)
            {
                reply = reply with { State = reply.State with { Document = reply.State.Document with { Content = default } } };
            }

            return CallReply.Of(FormationMessages.EncodeReply(reply));
        }
        catch (IOException)
        {
            return CallReply.Of(CallStatus.Failed);
        }
    }

    private sealed class Session(FormationService service, IServicePeer peer) : IServiceSession
    {
        public ValueTask<CallReply> CallAsync(
            byte operation, ReadOnlyMemory<byte> request, CancellationToken cancellationToken)
        {
            switch (operation)
            {
                case FormationMessages.Describe:
                    return ValueTask.FromResult(
                        CallReply.Of(FormationMessages.EncodeDescription(service.Description, peer.Version)));
                case FormationMessages.Agree:
                    return service.AgreeAsync(request, withContent: true, cancellationToken);
                case FormationMessages.PeekVersion:
                    return service.AgreeAsync(request, withContent: false, cancellationToken);
                case FormationMessages.Forget:
                    service.Forget(FormationMessages.DecodeForget(request));
                    return ValueTask.FromResult(CallReply.Of(CallStatus.Ok));
                case FormationMessages.Voters:
                    return service.TellVotersAsync(cancellationToken);
                case FormationMessages.Introduce:
                    service.Candidates.Note(FormationMessages.DecodeDescription(request));
                    return ValueTask.FromResult(CallReply.Of(CallStatus.Ok));
                case FormationMessages.Standing:
                    return ValueTask.FromResult(service.TellStanding(request));
                case FormationMessages.Marks:
                    return service.TellMarksAsync(FormationMessages.DecodeMarks(request));
                case FormationMessages.History:
                    return service.TellHistoryAsync(cancellationToken);
                default:
                    return ValueTask.FromResult(CallReply.Of(CallStatus.Unknown));
            }
        }

        public void Receive(byte operation, ReadOnlyMemory<byte> message)
        {
            // Nothing of this service is one-way.
        }

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }

    private async ValueTask<CallReply> TellVotersAsync(CancellationToken cancellationToken) =>
        CallReply.Of(FormationMessages.EncodeVoters(await GetVotersAsync(cancellationToken)));

    private async ValueTask<CallReply> TellMarksAsync(MarkReport request) =>
        Marks is not null && await Marks.AnswerAsync(request) is { } report
            ? CallReply.Of(FormationMessages.EncodeMarks(Frame.Rent(FrameKind.Response), report))
            : CallReply.Of(CallStatus.Failed);

    private async ValueTask<CallReply> TellHistoryAsync(CancellationToken cancellationToken) =>
        await ReadHistoryAsync(cancellationToken) is { } history
            ? CallReply.Of(FormationMessages.EncodeHistory(history))
            : CallReply.Of(CallStatus.Failed);

    private CallReply TellStanding(ReadOnlyMemory<byte> request) =>
        GetStanding(FormationMessages.DecodeStandingRequest(request)) is { } told
            ? CallReply.Of(FormationMessages.EncodeStanding(told))
            : CallReply.Of(CallStatus.Failed);
}
