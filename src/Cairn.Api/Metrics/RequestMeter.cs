using System.Collections.Frozen;
using Cairn.Api.Admin;
using Cairn.Api.Admin.Minio;
using Cairn.Api.Metrics.Otlp;
using Cairn.Api.S3;
using Cairn.Api.S3.Errors;
using Cairn.Api.S3.Routing;
using Cairn.Api.Sts;
using Cairn.Api.TableAccess;
using Cairn.Api.WebConsole;
using Cairn.Security.Identities;
using Microsoft.AspNetCore.Http;

namespace Cairn.Api.Metrics;

/// <summary>Counts and times the requests of a node, by operation and outcome.</summary>
/// <remarks>
/// Cost: a request allocates nothing and takes no lock here; it costs one look-up and up to eight additions.
/// Concurrency: any number of requests.
/// </remarks>
internal sealed class RequestMeter
{
    private readonly TimeProvider _time;
    private readonly CounterCells _begun = new(1);

    /// <summary>Requests for nothing that there is, and preflights of browsers.</summary>
    private readonly OperationCounters _other = new("s3", "other");

    /// <summary>By the row of the operation's table: finding it costs no look at its name.</summary>
    private readonly FrozenDictionary<object, OperationCounters> _byRow;

    public RequestMeter(TimeProvider time)
    {
        _time = time;
        KeyUses = new KeyUses(time);
        (string Api, string Name, object Row)[] rows =
        [
            .. OperationTable.Rows.Select(row => ("s3", row.Name, (object)row)),
            .. StsTable.Rows.Select(row => ("sts", row.Name, (object)row)),
            .. AdminTable.Rows.Concat(SessionTable.Rows).Concat(TableOperations.Rows).Select(row => ("admin", row.Name, (object)row)),
            .. MinioTable.Rows.Select(row => ("minio", row.Name, (object)row)),
            .. MetricsTable.Rows.Select(row => ("metrics", row.Name, (object)row)),
        ];
        Dictionary<(string, string), OperationCounters> operations = rows
            .Select(row => (row.Api, row.Name))
            .Distinct()
            .ToDictionary(name => name, name => new OperationCounters(name.Api, name.Name));
        _byRow = rows.ToFrozenDictionary(row => row.Row, row => operations[(row.Api, row.Name)], ReferenceEqualityComparer.Instance);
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
    public Use Begin(S3Call call)
    {
        _begun.Add(0, 1);
        call.Response.OnStarting(MarkFirstByte, call);
        return new Use(this, call, _time.GetTimestamp());
    }

    private static Task MarkFirstByte(object state)
    {
        S3Call call = (S3Call)state;
        call.AnsweredAt = call.Time.GetTimestamp();
        return Task.CompletedTask;
    }

    private void End(S3Call call, long start)
    {
        TimeSpan duration = _time.GetElapsedTime(start);
        // An answer without a body is sent after the end.
        TimeSpan firstByte = call.AnsweredAt == 0 ? duration : _time.GetElapsedTime(start, call.AnsweredAt);
        object? row = call.AdminOperation ?? call.StsOperation ?? (object?)call.Operation;
        OperationCounters operation = row is not null && _byRow.TryGetValue(row, out OperationCounters? found) ? found : _other;
        int status = call.Error?.Status ?? call.Response.StatusCode;
        operation.Add(RequestOutcomes.Of(status), firstByte, duration, call.ReceivedBytes, CountSent(call, status));
        KeyUses.Note(call.Signature.Signer, start);
        Otlp?.Instruments.Record(operation, firstByte, duration);
        Otlp?.Spans.Record(call, operation, status, duration);
    }

    // Nobody knows how much was sent of an answer that broke off after its status had gone out.
    public static long CountSent(S3Call call, int status) =>
        status == call.Response.StatusCode && status != S3Error.NotModified.Status && !HttpMethods.IsHead(call.Request.Method)
            ? call.Response.ContentLength ?? 0
            : 0;

    /// <summary>A request that is being served.</summary>
    public readonly struct Use(RequestMeter meter, S3Call call, long start) : IDisposable
    {
        public void Dispose() => meter.End(call, start);
    }
}
