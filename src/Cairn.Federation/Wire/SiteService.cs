using System.Text.Json;
using Cairn.Cluster.Transport;
using Cairn.Federation.Formats;
using Cairn.Federation.Members;

namespace Cairn.Federation.Wire;

/// <summary>Answers the calls of other sites. No handler runs before its caller was admitted.</summary>
/// <remarks>Concurrency: any number of calls at once. Handlers are added before the service is served.</remarks>
internal sealed class SiteService(Membership members, Traffic traffic, SiteLinks links) : INodeService, IServiceSession
{
    private readonly Dictionary<byte, Func<Envelope, CancellationToken, ValueTask<CallReply>>> _handlers = [];

    public byte Number => ServiceNumbers.Sites;

    public void Answer<TRequest, TAnswer>(
        SiteCall<TRequest, TAnswer> call, Func<SiteMember, Parcel<TRequest>, CancellationToken, ValueTask<Parcel<TAnswer>>> handler) =>
        _handlers.Add(call.Operation, async (request, cancellationToken) =>
        {
            SiteMember from = request.Greeting.From;
            Parcel<TAnswer>? answer = null;
            string? refusal;
            try
            {
                refusal = await members.AdmitAsync(request.Greeting, call.AllowsRestored, asked: null, cancellationToken);
                if (refusal is null)
                {
                    links.Hurry(from);
                    TRequest body = JsonSerializer.Deserialize(request.Body.Span, call.Request) ?? throw new JsonException("Empty body.");
                    answer = await handler(from, new Parcel<TRequest>(body, request.Runs), cancellationToken);
                }
            }
            catch (Exception failure) when (SiteWork.IsExpected(failure))
            {
                refusal = $"Site {members.Own.Name} reports: {failure.Message}";
            }

            Greeting greeting = await members.GreetAsync(from.Id, cancellationToken) with
            {
                Refusal = refusal, Receipt = call.HasReceipts && refusal is null ? members.WriteReceipt(from) : null,
            };
            byte[] json = answer is null ? [] : JsonSerializer.SerializeToUtf8Bytes(answer.Body, call.Answer);
            Frame frame = Frame.Rent(FrameKind.Response, answer?.Runs.Sum(run => run.Length) ?? 0);
            int saved = new Envelope(greeting, json, answer?.Runs ?? []).WriteTo(frame, traffic.Compresses(from));
            if (call.IsBulk && answer is { Runs.Count: > 0 })
            {
                await traffic.AwaitTurnAsync(from, frame.PayloadLength, isFirst: call.HasReceipts, cancellationToken);
                traffic.NoteSent(from, frame.PayloadLength, saved);
            }

            return CallReply.Of(frame);
        });

    public IServiceSession Open(IServicePeer peer) => this;

    public async ValueTask<CallReply> CallAsync(byte operation, ReadOnlyMemory<byte> request, CancellationToken cancellationToken)
    {
        try
        {
            return _handlers.TryGetValue(operation, out Func<Envelope, CancellationToken, ValueTask<CallReply>>? handler)
                ? await handler(Envelope.Read(request), cancellationToken)
                : CallReply.Of(CallStatus.Unknown);
        }
        catch (InvalidDataException)
        {
            return CallReply.Of(CallStatus.Malformed);
        }
        catch (IOException)
        {
            // Too few drives answer even to say who this site is.
            return CallReply.Of(CallStatus.Busy);
        }
    }

    public void Receive(byte operation, ReadOnlyMemory<byte> message)
    {
        // This service has no one-way messages.
    }

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;
}
