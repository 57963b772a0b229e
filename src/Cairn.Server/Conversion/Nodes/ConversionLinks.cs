using System.Text;
using System.Text.Json;
using Cairn.Cluster.Transport;
using Cairn.Primitives.Codecs;
using Microsoft.Extensions.Logging;

namespace Cairn.Server.Conversion.Nodes;

/// <summary>Calls the conversion service of every node, including this one.</summary>
/// <remarks>
/// Purpose: these links exist before the store does, and keep MinIO's files off the connections of the store.
/// Failure: an unreachable node never causes an error, because the reader would take that for a damaged drive. Calls wait for it.
/// Concurrency: any caller.
/// </remarks>
internal sealed class ConversionLinks : IAsyncDisposable
{
    /// <summary>A node notices within this time that another one has taken a step or is back.</summary>
    public static readonly TimeSpan PollPeriod = TimeSpan.FromMilliseconds(500);

    /// <summary>A report comes from memory, so only an overloaded node needs this long.</summary>
    private static readonly TimeSpan ReportTimeout = TimeSpan.FromSeconds(10);

    /// <summary>Enough for a batch of small reads on a busy hard disk. A request that takes longer is repeated.</summary>
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromMinutes(1);

    private readonly Dictionary<string, NodeLink> _others;
    private readonly ConversionService _own;
    private readonly ILogger _logger;
    private int _interruptions;

    /// <summary>Starts the links, and takes them over.</summary>
    public ConversionLinks(string ownNode, ConversionService own, NodeLink[] others, ILogger logger)
    {
        _others = others.ToDictionary(link => link.Name!);
        _own = own;
        _logger = logger;
        Nodes = [.. _others.Keys.Append(ownNode).Order(StringComparer.Ordinal)];
        Array.ForEach(others, link => link.Start());
    }

    /// <summary>The names of all nodes. As in a restore, the first node by name is the worker.</summary>
    public IReadOnlyList<string> Nodes { get; }

    /// <summary>The number of calls so far that a node did not serve.</summary>
    public int Interruptions => Volatile.Read(ref _interruptions);

    /// <summary>Asks all nodes for their reports, in the order of <see cref="Nodes"/>.</summary>
    public Task<NodeResponse[]> PollAsync(CancellationToken stop) => Task.WhenAll(Nodes.Select(node => PollAsync(node, stop)));

    /// <summary>Repeats a request until the node serves it as part of the attempt.</summary>
    /// <exception cref="IOException">The node has responded that it cannot carry out the request.</exception>
    public async Task<ReadOnlyMemory<byte>> CallAsync(
        string node, string attempt, ConversionCall call, ReadOnlyMemory<byte> fields, CancellationToken stop)
    {
        ByteWriter writer = new([], canGrow: true);
        writer.Text(attempt);
        writer.Raw(fields.Span);
        byte[] request = writer.Detach();

        // The check takes as long as a scan of all files. It still ends if the node falls silent, because the link then closes.
        TimeSpan timeout = call == ConversionCall.CheckUnchanged ? Timeout.InfiniteTimeSpan : RequestTimeout;
        while (true)
        {
            (CallStatus? status, ReadOnlyMemory<byte> response) = await TryCallAsync(node, call, request, timeout, stop);
            switch (status)
            {
                case CallStatus.Ok when response.Span is [1, ..]:
                    return response[1..];
                case CallStatus.Ok when response.Span is [0, .. var message]:
                    throw new IOException($"On {node}: {Encoding.UTF8.GetString(message)}");
                case CallStatus.Ok or CallStatus.Malformed or CallStatus.Failed:
                    throw new IOException($"{node} failed to serve a request. See its log.");
                case null:
                    ConversionLog.Warning(_logger, $"The conversion is waiting for {node} to read its drives. Check its system log.");
                    break;
            }

            await Task.Delay(PollPeriod, stop);
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (NodeLink link in _others.Values)
        {
            await link.DisposeAsync();
        }
    }

    private async Task<NodeResponse> PollAsync(string node, CancellationToken stop)
    {
        NodeLink? link = _others.GetValueOrDefault(node);
        if (link is { IsConnected: false })
        {
            link.Hurry();
        }

        (CallStatus? status, ReadOnlyMemory<byte> response) = await TryCallAsync(node, ConversionCall.Report, [], ReportTimeout, stop);
        try
        {
            NodeReport? report = response.Span is [1, .. var json]
                ? JsonSerializer.Deserialize(json, ConversionJson.Default.NodeReport)
                : null;
            return new NodeResponse(node, report)
            {
                IsOrdinary = status == CallStatus.Unknown,
                Problem = link?.Problem?.TrimEnd('.'),
            };
        }
        catch (JsonException)
        {
            return new NodeResponse(node, null) { Problem = "its report cannot be read" };
        }
    }

    /// <returns>A null status if the timeout has passed.</returns>
    private async Task<(CallStatus? Status, ReadOnlyMemory<byte> Response)> TryCallAsync(
        string node, ConversionCall call, byte[] request, TimeSpan timeout, CancellationToken stop)
    {
        stop.ThrowIfCancellationRequested();
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(stop);
        deadline.CancelAfter(timeout);
        (CallStatus? Status, ReadOnlyMemory<byte> Response) outcome = default;
        try
        {
            using CallReply reply = await SendAsync(node, call, request, deadline.Token);
            outcome = (reply.Status, reply.Payload.ToArray());
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            // The outcome stays empty.
        }

        if (outcome.Status != CallStatus.Ok)
        {
            Interlocked.Increment(ref _interruptions);
        }

        // The callers go on to block, which must not happen on the thread that reads the link.
        await Task.Yield();
        return outcome;
    }

    private ValueTask<CallReply> SendAsync(string node, ConversionCall call, byte[] request, CancellationToken cancellationToken)
    {
        if (!_others.TryGetValue(node, out NodeLink? link))
        {
            return _own.CallAsync(call, request, cancellationToken);
        }

        Frame frame = Frame.To(ServiceNumbers.Conversion, (byte)call, request.Length);
        new ByteWriter(frame).Raw(request);
        return link.CallAsync(frame, cancellationToken);
    }
}
