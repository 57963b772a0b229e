using Cairn.Cluster.Agreement;
using Cairn.Cluster.Transport;
using Cairn.Objects.Caching;
using Cairn.Objects.Layout;
using Cairn.Objects.RestoredDrives;
using Cairn.Primitives.Remedies;

namespace Cairn.Objects.Formation;

/// <summary>The nodes of a store over their links.</summary>
/// <remarks>Concurrency: any caller; nodes are added at the end while others are asked.</remarks>
/// <param name="names">What the arguments call them.</param>
/// <param name="links">By the number of the node; null at this node's own.</param>
/// <param name="own">What this node answers itself.</param>
/// <param name="time">For deadlines.</param>
public sealed class LinkedNodes(
    IReadOnlyList<string> names, IReadOnlyList<NodeLink?> links, FormationService own, TimeProvider time)
    : IFormationNodes, ICachePeers
{
    // A node casts its votes one at a time, so a request may wait for the syncs of several others.
    private const int VotesPerDeadline = 4;

    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(2);

    private readonly Lock _gate = new();
    private readonly VoteTime _votes = new(time);
    private volatile string[] _names = [.. names];
    private volatile NodeLink?[] _links = [.. links];

    public IReadOnlyList<string> Names => _names;

    public int Count => _names.Length;

    public int Self { get; } = Enumerable.Range(0, links.Count).First(node => links[node] is null);

    /// <summary>Connects to a node that the arguments do not name, and adds it.</summary>
    public Action<string> Connect { get; set; } = static _ => { };

    private CloneCheck Clones => field ??= new CloneCheck(this, own);

    public int? Find(string name)
    {
        // A node that was alone when it formed the store has no address in its name.
        if (!_names.Contains(name) && name.Contains(':', StringComparison.Ordinal))
        {
            Connect(name);
        }

        return Array.IndexOf(_names, name) is >= 0 and int node ? node : null;
    }

    /// <summary>A node that the arguments do not name.</summary>
    public void Add(string name, NodeLink link)
    {
        lock (_gate)
        {
            // The link first: a caller that finds the name must find the link, too.
            _links = [.. _links, link];
            _names = [.. _names, name];
        }
    }

    public async ValueTask<AgreementReply?> AskAsync(
        int node, AgreementRequest request, CancellationToken cancellationToken)
    {
        long started = time.GetTimestamp();
        AgreementReply? reply = await RequestVoteAsync(node, request, cancellationToken);
        if (reply is not null)
        {
            _votes.Note(started);
        }

        return reply;
    }

    private async ValueTask<AgreementReply?> RequestVoteAsync(
        int node, AgreementRequest request, CancellationToken cancellationToken)
    {
        if (_links[node] is not { } link)
        {
            return await AskSelfAsync(request, cancellationToken);
        }

        if (await Clones.IsForeignAsync(node, cancellationToken) != false)
        {
            return null;
        }

        try
        {
            Frame frame = request.NeedsContent
                ? FormationMessages.EncodeRequest(request)
                : FormationMessages.EncodeVersionRequest(request);
            TimeSpan timeout = _votes.Stretch(Deadline, VotesPerDeadline);
            using CallReply reply = await CallAsync(link, frame, timeout, cancellationToken);
            return reply.IsOk ? AgreementCodec.DecodeReply(reply.Payload.Span) : null;
        }
        catch (InvalidDataException)
        {
            // It speaks another version of the agreement: no answer that this node could use.
            return null;
        }
    }

    public ValueTask<(string What, Remedy? Remedy)?> CheckCopyAsync(
        int[] responding, CancellationToken cancellationToken) =>
        Clones.CheckStartAsync(responding, cancellationToken);

    public async ValueTask<NodeDescription?> DescribeAsync(int node, CancellationToken cancellationToken)
    {
        if (_links[node] is not { } link)
        {
            return own.Description;
        }

        try
        {
            using CallReply reply = await CallAsync(
                link, Frame.To(ServiceNumbers.Layout, FormationMessages.Describe), cancellationToken);
            return reply.IsOk ? FormationMessages.DecodeDescription(reply.Payload) : null;
        }
        catch (MessageFormatException)
        {
            return null;
        }
    }

    public async ValueTask<IReadOnlyList<string>> GetVotersAsync(int node, CancellationToken cancellationToken)
    {
        if (_links[node] is not { } link)
        {
            return await own.GetVotersAsync(cancellationToken);
        }

        try
        {
            using CallReply reply = await CallAsync(
                link, Frame.To(ServiceNumbers.Layout, FormationMessages.Voters), cancellationToken);
            return reply.IsOk ? FormationMessages.DecodeVoters(reply.Payload) : [];
        }
        catch (MessageFormatException)
        {
            return [];
        }
    }

    public async ValueTask IntroduceAsync(int node, CancellationToken cancellationToken)
    {
        if (_links[node] is not { } link)
        {
            own.Candidates.Note(own.Description);
            return;
        }

        // Without a connection, the version of the other node is unknown. The introduction is repeated later.
        if (link.Peer is { } peer)
        {
            Frame frame = FormationMessages.EncodeIntroduction(own.Description, peer.Versions.Newest);
            (await CallAsync(link, frame, cancellationToken)).Dispose();
        }
    }

    public async ValueTask<NodeStanding?> GetStandingAsync(int node, long epoch, CancellationToken cancellationToken)
    {
        if (_links[node] is not { } link)
        {
            return own.GetStanding(epoch);
        }

        try
        {
            using CallReply reply = await CallAsync(
                link, FormationMessages.EncodeStandingRequest(epoch), cancellationToken);
            byte version = link.Peer?.Versions.Newest ?? 0;
            return reply.IsOk
                ? FormationMessages.DecodeStanding(reply.Payload) with { Version = version, IsMoving = true }
                : null;
        }
        catch (MessageFormatException)
        {
            return null;
        }
    }

    public async ValueTask<bool> TryForgetAsync(string record, CancellationToken cancellationToken)
    {
        bool[] confirmed = await Task.WhenAll(
            _links.OfType<NodeLink>().Select(link => TryForgetAsync(link, record, cancellationToken)));
        return confirmed.All(isConfirmed => isConfirmed);
    }

    /// <returns>Null if the node did not respond.</returns>
    internal async ValueTask<MarkReport?> ExchangeMarksAsync(string name, MarkReport request)
    {
        if (Find(name) is not { } node || _links[node] is not { Peer: { } peer } link)
        {
            return null;
        }

        try
        {
            request = request with { IsExtended = peer.Versions.Newest >= ProtocolRange.WithRecovery };
            Frame frame = FormationMessages.EncodeMarks(Frame.To(ServiceNumbers.Layout, FormationMessages.Marks), request);
            using CallReply reply = await CallAsync(link, frame, CancellationToken.None);
            return reply.IsOk ? FormationMessages.DecodeMarks(reply.Payload) : null;
        }
        catch (MessageFormatException)
        {
            return null;
        }
    }

    /// <summary>Connects to a node at once, instead of after the backoff of its link.</summary>
    internal void Hurry(string name)
    {
        if (Find(name) is { } node)
        {
            _links[node]?.Hurry();
        }
    }

    /// <returns>Null for this node, and for one that is not connected.</returns>
    internal NodeIdentity? PeerOf(int node) => _links[node]?.Peer;

    /// <summary>Calls another node, with the usual deadline.</summary>
    internal ValueTask<CallReply> CallAsync(int node, Frame request, CancellationToken cancellationToken) =>
        CallAsync(_links[node]!, request, cancellationToken);

    private async Task<bool> TryForgetAsync(NodeLink link, string record, CancellationToken cancellationToken)
    {
        using CallReply reply = await CallAsync(link, FormationMessages.EncodeForget(record), cancellationToken);
        return reply.IsOk;
    }

    private async ValueTask<AgreementReply?> AskSelfAsync(AgreementRequest request, CancellationToken cancellationToken)
    {
        try
        {
            return await own.Acceptor.HandleAsync(request, cancellationToken);
        }
        catch (IOException)
        {
            return null;
        }
    }

    private ValueTask<CallReply> CallAsync(NodeLink link, Frame request, CancellationToken cancellationToken) =>
        CallAsync(link, request, Deadline, cancellationToken);

    private async ValueTask<CallReply> CallAsync(
        NodeLink link, Frame request, TimeSpan timeout, CancellationToken cancellationToken)
    {
        using CancellationTokenSource deadline = new(timeout, time);
        using CancellationTokenSource either =
            CancellationTokenSource.CreateLinkedTokenSource(deadline.Token, cancellationToken);
        try
        {
            return await link.CallAsync(request, either.Token);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return CallReply.Of(CallStatus.Lost);
        }
    }
}
