using System.Buffers;
using System.Globalization;
using System.IO.Pipelines;
using Cairn.Delivery.Events;
using Cairn.Http.Authentication;
using Cairn.Http.Calls;
using Cairn.Http.Errors;
using Cairn.Objects.Buckets;
using Cairn.Objects.Events;
using Cairn.Security;
using Cairn.Security.Identities;

namespace Cairn.S3.Requests;

/// <summary>MinIO's ListenBucketNotification: a line of JSON for each event, as long as the client stays.</summary>
/// <remarks>
/// The answer ends when the node leaves, the bucket goes, the caller loses the right, or events would be missing. Clients then ask again.
/// Concurrency: any number of requests.
/// </remarks>
public sealed class BucketListeners(ServingState serving, IdentityStore? identities)
{
    /// <summary>Of one account on one node. Each listener reads the whole change log.</summary>
    private const int MostListeners = 100;

    private const int LongestPingSeconds = 3600;

    private static readonly TimeSpan Period = TimeSpan.FromMilliseconds(100);

    /// <summary>A client that stops reading must not hold up a node that stops.</summary>
    private static readonly TimeSpan WritePatience = TimeSpan.FromSeconds(10);

    private readonly Lock _gate = new();
    private readonly List<Account?> _listening = [];

    public async Task<S3Error?> HandleAsync(S3Call call)
    {
        if (RequestGuard.CheckStream(call) is { } refusal)
        {
            return refusal;
        }

        if (!int.TryParse(call.Query.FindText("ping") ?? "10", NumberStyles.None, CultureInfo.InvariantCulture, out int ping)
            || ping is < 1 or > LongestPingSeconds)
        {
            return S3Error.InvalidArgument.Because($"The parameter 'ping' must be 1 to {LongestPingSeconds} seconds.");
        }

        EventKinds kinds = EventNames.Parse(
            [.. call.Query.Parameters.ToArray().Where(one => one.Key == "events").Select(one => one.Value)]);
        BucketDescription bucket = (await call.Store.GetBucketAsync(call.BucketRef, call.Cancellation)).OrThrow();
        EventListener listener = call.Store.Events.CreateListener(
            bucket, new EventRule("Config", "", kinds, call.Query.Find("prefix") ?? "", call.Query.Find("suffix") ?? ""));

        // Anonymous callers share places of their own, so that they cannot take those of the owner.
        Account? caller = call.Signature.Signer?.Identity.Account;
        lock (_gate)
        {
            if (serving.IsLeaving || _listening.Count(other => other == caller) >= MostListeners)
            {
                return S3Error.ServiceUnavailable.Because(
                    $"This node is shutting down or has reached its limit of {MostListeners} listeners. Try another node.");
            }

            _listening.Add(caller);
        }

        try
        {
            if (await listener.StartAsync(call.Cancellation) is { } problem)
            {
                return S3Error.ServiceUnavailable.Because($"The store cannot send events now. {problem}");
            }

            await StreamAsync(call, bucket, listener, TimeSpan.FromSeconds(ping));
            return null;
        }
        catch (OperationCanceledException) when (call.Cancellation.IsCancellationRequested)
        {
            // Hanging up is how a client stops listening.
            return null;
        }
        catch (IOException failure)
        {
            return S3Error.ServiceUnavailable.Because(failure.Message);
        }
        finally
        {
            lock (_gate)
            {
                _listening.Remove(caller);
            }
        }
    }

    private async Task StreamAsync(S3Call call, BucketDescription bucket, EventListener listener, TimeSpan ping)
    {
        call.Response.ContentType = "text/event-stream";
        call.Response.Headers.CacheControl = "no-cache";
        call.Response.Headers["X-Accel-Buffering"] = "no";
        PipeWriter body = call.Response.BodyWriter;
        await body.FlushAsync(call.Cancellation);
        for (long sent = call.Time.GetTimestamp(); !serving.IsLeaving;)
        {
            IReadOnlyList<ObjectEvent>? events = await listener.ReadAsync(call.Cancellation);
            if (events?.Count > 0 || call.Time.GetElapsedTime(sent) >= ping)
            {
                if (!await IsAllowedAsync(call, bucket))
                {
                    return;
                }

                foreach (ObjectEvent? told in (events ?? []).DefaultIfEmpty())
                {
                    body.Write(told is null ? """{"Records":null}"""u8 : EventRecord.ForListener(told, call.Options.Region));
                    body.Write("\n"u8);
                }

                using CancellationTokenSource limit = new(WritePatience, call.Time);
                using CancellationTokenRegistration hangUp = limit.Token.Register(call.Http.Abort);
                await body.FlushAsync(call.Cancellation);
                sent = call.Time.GetTimestamp();
            }

            await Task.Delay(events is null ? Period : TimeSpan.Zero, call.Time, call.Cancellation);
        }
    }

    private async Task<bool> IsAllowedAsync(S3Call call, BucketDescription bucket)
    {
        if (call.Signature.Signer is { } former && identities is not null)
        {
            if (await identities.Of(former.Identity.Account).FindPresentAsync(former, call.Cancellation) is not ({ } signer, _))
            {
                return false;
            }

            call.Signature = call.Signature with { Identity = signer.Identity, Signer = signer };
        }

        call.BucketModel = await BucketLookup.LoadAsync(call, call.Bucket);
        return (await call.Store.GetBucketAsync(call.BucketRef, call.Cancellation)).Value?.Id == bucket.Id
            && OperationAuthorization.CheckRow(call, call.Operation) is null;
    }
}
