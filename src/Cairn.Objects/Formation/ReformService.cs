using System.Text.Json.Serialization.Metadata;
using Cairn.Cluster.Agreement;
using Cairn.Cluster.Transport;
using Cairn.Drives;
using Cairn.Drives.Bays;
using Cairn.Drives.Registers;
using Cairn.Objects.Layout;
using Cairn.Objects.Rebalance;
using Cairn.Primitives.Scheduling;

namespace Cairn.Objects.Formation;

/// <summary>Does this node's part of a re-formation. It serves also while the node waits for a majority.</summary>
/// <param name="acceptor">Holds this node's vote.</param>
/// <param name="standing">Knows the epoch with which this node serves.</param>
/// <param name="bays">The drives of this node.</param>
/// <param name="time">For timeouts.</param>
public sealed class ReformService(
    AgreementAcceptor acceptor, LayoutStanding standing, IReadOnlyList<DriveBay> bays, TimeProvider time) : INodeService
{
    /// <summary>This is enough to distinguish a brief lag from an outage, and keeps the report fast.</summary>
    private const int MaxCountedWrites = 1000;

    // This is half of the deadline of the call, so that one hanging drive does not silence its node.
    private static readonly TimeSpan DriveTimeout = TimeSpan.FromSeconds(1);

    public byte Number => ServiceNumbers.Reform;

    /// <summary>Carries out an operator's requests. It is null until the node has links to the others.</summary>
    public ClusterReform? Reform { get; set; }

    public IServiceSession Open(IServicePeer peer) => new Session(this);

    /// <returns>Null if the node's vote cannot be read.</returns>
    internal async Task<ReformReport?> ReportAsync(CancellationToken cancellationToken)
    {
        AcceptorState? vote;
        try
        {
            vote = await acceptor.GetStateAsync(cancellationToken);
        }
        catch (IOException)
        {
            return null;
        }

        IReadOnlyList<LayoutDrive> all = vote?.Document.Version > 0 ? LayoutFormation.Decode(vote.Document).Drives : [];

        // The bay's own state does not help, because it is offline until a majority has vouched for the drive.
        IDrive[] working =
        [
            .. bays.Select(bay => bay.Drive)
                .Where(drive => drive is { State: DriveState.Online, Marks.IsRestored: false })
                .OfType<IDrive>(),
        ];
        Task<(Guid Drive, int Count)[]>[] journals =
            [.. working.Select(drive => CountMissedAsync(drive, all, cancellationToken))];
        await Task.WhenAll(journals).EndsWithinAsync(DriveTimeout, time);
        (Guid Drive, int Count)[][] counts = await Task.WhenAll(journals.Where(journal => journal.IsCompleted));
        return new ReformReport(
            vote is null ? [] : AgreementCodec.Encode(vote),
            standing.Epoch,
            [.. bays.Select(bay => bay.Id.Value)],
            [.. working.Select(drive => drive.Id.Value)],
            counts.SelectMany(journal => journal).GroupBy(missed => missed.Drive, missed => missed.Count)
                .ToDictionary(drive => drive.Key, drive => drive.Max()),
            NodeHistory.Of(vote, bays).Encode());
    }

    /// <returns>Whether the node votes now.</returns>
    internal async Task<bool> TryAdmitAsync(ReformAdmission admission, CancellationToken cancellationToken)
    {
        if (!admission.Drives.SequenceEqual(bays.Select(bay => bay.Id.Value)))
        {
            return false;
        }

        try
        {
            await acceptor.EnterAsync(AgreementCodec.DecodeState(admission.Vote), cancellationToken);
            return true;
        }
        catch (Exception failure) when (failure is IOException or InvalidDataException)
        {
            return false;
        }
    }

    private static async Task<(Guid Drive, int Count)[]> CountMissedAsync(
        IDrive witness, IReadOnlyList<LayoutDrive> drives, CancellationToken cancellationToken)
    {
        List<(Guid, int)> counts = [];
        foreach (LayoutDrive drive in drives)
        {
            DriveResult<IReadOnlyList<MissedWrite>> missed =
                await witness.ListMissedAsync(drive.Id, after: null, MaxCountedWrites, cancellationToken);
            if (missed.IsOk && missed.Value.Count > 0)
            {
                counts.Add((drive.Id.Value, missed.Value.Count));
            }
        }

        return [.. counts];
    }

    private sealed class Session(ReformService service) : IServiceSession
    {
        public async ValueTask<CallReply> CallAsync(
            byte operation, ReadOnlyMemory<byte> request, CancellationToken cancellationToken)
        {
            if (service.Reform is not { } reform)
            {
                return CallReply.Of(CallStatus.Busy);
            }

            switch (operation)
            {
                case ReformMessages.Report:
                    return Reply(await service.ReportAsync(cancellationToken), ReformJson.Default.ReformReport);
                case ReformMessages.Admit:
                    ReformAdmission admission = ReformMessages.Read(request, ReformJson.Default.ReformAdmission);
                    bool isAdmitted = await service.TryAdmitAsync(admission, cancellationToken);
                    return CallReply.Of(isAdmitted ? CallStatus.Ok : CallStatus.Failed);
                case ReformMessages.Plan:
                    return Reply(await reform.PlanAsync(cancellationToken), ReformJson.Default.ReformPlan);
                case ReformMessages.Apply:
                    string[] confirmed = ReformMessages.Read(request, ReformJson.Default.StringArray);
                    return Reply(await reform.ApplyAsync(confirmed, cancellationToken), ReformJson.Default.ReformPlan);
                default:
                    return CallReply.Of(CallStatus.Unknown);
            }
        }

        public void Receive(byte operation, ReadOnlyMemory<byte> message)
        {
            // This service has no one-way messages.
        }

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;

        private static CallReply Reply<T>(T? value, JsonTypeInfo<T> type)
            where T : class =>
            value is null
                ? CallReply.Of(CallStatus.Failed)
                : CallReply.Of(ReformMessages.Write(Frame.Rent(FrameKind.Response), value, type));
    }
}
