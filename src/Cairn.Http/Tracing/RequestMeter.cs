using System.Collections.Frozen;
using Cairn.Http.Calls;
using Cairn.Http.Errors;
using Cairn.Security.Identities;
using Cairn.Telemetry.Metrics;
using Cairn.Telemetry.Otlp;
using Microsoft.AspNetCore.Http;

namespace Cairn.Http.Tracing;

/// <summary>Counts and times the requests of a node, by operation and outcome.</summary>
/// <remarks>
/// Cost: a request allocates nothing and takes no lock here; it costs one look-up and up to eight additions.
/// Concurrency: any number of requests.
/// </remarks>
public sealed class RequestMeter
{
    private readonly TimeProvider _time;
    private readonly CounterCells _begun = new(1);

    /// <summary>Requests for nothing that there is, and preflights of browsers.</summary>
    private readonly OperationCounters _other = new("s3", "other");

    /// <summary>By the row of the operation's table: finding it costs no look at its name.</summary>
    private readonly FrozenDictionary<object, OperationCounters> _byRow;

    /// <param name="time">Measures durations.</param>
    /// <param name="rows">The operations of all protocols, each with the value of its label "api".</param>
    public RequestMeter(TimeProvider time, IReadOnlyList<(string Api, IApiOperation Row)> rows)
    {
        _time = time;
        KeyUses = new KeyUses(time);
        Dictionary<(string, string), OperationCounters> operations = rows
            .Select(row => (row.Api, row.Row.Name))
            .Distinct()
            .ToDictionary(name => name, name => new OperationCounters(name.Api, name.Name));
        _byRow = rows.ToFrozenDictionary(
            row => (object)row.Row, row => operations[(row.Api, row.Row.Name)], ReferenceEqualityComparer.Instance);
        Operations = [.. operations.Values, _other];
    }

    public IReadOnlyList<OperationCounters> Operations { get; }

    public KeyUses KeyUses { get; }

    /// <summary>Null: nothing is sent to a collector.</summary>
    public OtlpExport? Otlp { get; set; }

    /// <summary>Requests that have begun and not ended.</summary>
    public long InFlight
    {
        get
        {
            // In this order: a request that ends between the two readings is counted as one in flight, and never as minus one.
            long ended = Operations.Sum(operation => operation.Ended);
            return _begun.Read(0) - ended;
        }
    }

    /// <summary>To be called before anything of a request was answered. Dispose what it gives when it has been.</summary>
    public Use Begin(ApiCall call)
    {
        _begun.Add(0, 1);
        call.Response.OnStarting(MarkFirstByte, call);
        return new Use(this, call, _time.GetTimestamp());
    }

    private static Task MarkFirstByte(object state)
    {
        ApiCall call = (ApiCall)state;
        call.AnsweredAt = call.Time.GetTimestamp();
        return Task.CompletedTask;
    }

    private void End(ApiCall call, long start)
    {
        TimeSpan duration = _time.GetElapsedTime(start);
        // An answer without a body is sent after the end.
        TimeSpan firstByte = call.AnsweredAt == 0 ? duration : _time.GetElapsedTime(start, call.AnsweredAt);
        object? row = call.Row;
        OperationCounters operation = row is not null && _byRow.TryGetValue(row, out OperationCounters? found) ? found : _other;
        int status = call.Error?.Status ?? call.Response.StatusCode;
        operation.Add(RequestOutcomes.Of(status), firstByte, duration, call.ReceivedBytes, CountSent(call, status));
        KeyUses.Note(call.Signature.Signer, start);
        Otlp?.Instruments.Record(operation, firstByte, duration);
        if (Otlp is { } otlp)
        {
            RequestSpans.Record(otlp, call, operation, status, duration);
        }
    }

    // Nobody knows how much was sent of an answer that broke off after its status had gone out.
    public static long CountSent(ApiCall call, int status) =>
        status == call.Response.StatusCode && status != S3Error.NotModified.Status && !HttpMethods.IsHead(call.Request.Method)
            ? call.Response.ContentLength ?? 0
            : 0;

    /// <summary>A request that is being served.</summary>
    public readonly struct Use(RequestMeter meter, ApiCall call, long start) : IDisposable
    {
        public void Dispose() => meter.End(call, start);
    }
}
