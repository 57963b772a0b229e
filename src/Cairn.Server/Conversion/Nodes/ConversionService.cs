using System.Buffers;
using System.Text;
using System.Text.Json;
using Cairn.Cluster.Transport;
using Cairn.Primitives.Codecs;
using Cairn.Server.Composition;

namespace Cairn.Server.Conversion.Nodes;

/// <summary>Reports this node's part in a conversion to the other nodes, and serves the worker while an attempt runs.</summary>
/// <remarks>
/// Invariant: MinIO's files can be read only while <see cref="Attempt"/> is set, and only by a request that names that attempt.
/// Concurrency: any caller. See: docs/formats/wire.md.
/// </remarks>
internal sealed class ConversionService(NodeReport report) : INodeService
{
    private volatile NodeReport _report = report;
    private volatile ServedAttempt? _attempt;

    public byte Number => ServiceNumbers.Conversion;

    public NodeReport Report { get => _report; set => _report = value; }

    public ServedAttempt? Attempt { get => _attempt; set => _attempt = value; }

    public IServiceSession Open(IServicePeer peer) => new Session(this);

    public async ValueTask<CallReply> CallAsync(ConversionCall call, ReadOnlyMemory<byte> request, CancellationToken cancellationToken)
    {
        if (!Enum.IsDefined(call))
        {
            return CallReply.Of(CallStatus.Unknown);
        }

        if (call == ConversionCall.Report)
        {
            return Reply(isSuccess: true, JsonSerializer.SerializeToUtf8Bytes(Report, ConversionJson.Default.NodeReport));
        }

        ByteReader reader = MessageFormat.Reader(request);
        if (Attempt is not { IsBusy: false } attempt || attempt.Id != reader.Text())
        {
            return CallReply.Of(CallStatus.Busy);
        }

        // The caller may give up on a drive that hangs, and its buffer is then reused while the read still runs.
        byte[] fields = reader.Rest().ToArray();
        ArrayBufferWriter<byte> response = new();
        try
        {
            await attempt.ServeAsync(call, fields, response, cancellationToken);
            return Reply(isSuccess: true, response.WrittenSpan);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or InvalidDataException or NodeStartException)
        {
            return Reply(isSuccess: false, Encoding.UTF8.GetBytes(failure.Message));
        }
    }

    private static CallReply Reply(bool isSuccess, ReadOnlySpan<byte> content)
    {
        Frame frame = Frame.Rent(FrameKind.Response, 1 + content.Length);
        ByteWriter writer = new(frame);
        writer.Flag(isSuccess);
        writer.Raw(content);
        return CallReply.Of(frame);
    }

    private sealed class Session(ConversionService service) : IServiceSession
    {
        public ValueTask<CallReply> CallAsync(byte operation, ReadOnlyMemory<byte> request, CancellationToken cancellationToken) =>
            service.CallAsync((ConversionCall)operation, request, cancellationToken);

        public void Receive(byte operation, ReadOnlyMemory<byte> message)
        {
            // This service has no one-way messages.
        }

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}
