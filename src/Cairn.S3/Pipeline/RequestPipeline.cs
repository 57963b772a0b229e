using System.IO.Pipelines;
using Cairn.Http.Bodies;
using Cairn.Http.Calls;
using Cairn.Http.Errors;
using Cairn.Http.Targets;
using Cairn.Http.Tracing;
using Cairn.Objects.Engine.Data;
using Cairn.S3.Requests;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Logging;

namespace Cairn.S3.Pipeline;

/// <summary>Serves requests of all protocols: every one that has a signature goes through here, and in this order.</summary>
/// <remarks>
/// Steps: (1) address and query from the raw target, and the operation; (2) the settings of the bucket, with which a browser's
/// preflight is answered; (3) signature; (4) authorisation by the operation's row, and whatever else stands against the request;
/// (5) the operation; (6) the answer to an error. Unless a policy has a condition on it, the body is not touched before (5). So a
/// client that waits for 100-continue is only told to go on when nothing stands against its request.
/// Failure: whatever happens ends in an error document of the protocol, or, when the answer has begun, in a broken connection,
/// which is the only way left to say that it is not whole.
/// Concurrency: any number of requests.
/// </remarks>
public sealed class RequestPipeline(S3Services services, ILogger<RequestPipeline> logger)
{
    /// <summary>A body up to this size is read and thrown away, so that the connection can go on.</summary>
    private const long MaxDrained = 256 << 10;

    private readonly RequestIds _ids = new();

    /// <summary>Answers one request.</summary>
    public async Task HandleAsync(HttpContext context, IRequestEndpoint endpoint)
    {
        using var call = new S3Call(services, context, _ids.Next());
        NoteArrival(endpoint);
        using RequestMeter.Use metered = services.Meter.Begin(call);
        using TracedCall? traced = services.Tracer?.Begin(call);
        call.ResetResponse();
        S3Error? error;
        try
        {
            error = ReadTarget(call) ?? endpoint.Route(call); // (1)
            if (error is null)
            {
                call.BucketModel = await BucketLookup.LoadAsync(call, call.Bucket); // (2)
                CorsAnswer.Write(call);
                error = CorsAnswer.IsPreflight(call) ? null : Prepare(call, endpoint);
                if (error is not null || VendedTable.IsUnread(call))
                {
                    error = await AccessInputs.CompleteAsync(call, services.Authenticator, error, endpoint, Prepare);
                }

                if (RequestLimits.MayApply(call) && !IsCallerUnknown(call))
                {
                    error = await RequestLimits.AdmitAsync(call, error);
                }

                traced?.NoteAuthorized();
                error ??= await endpoint.RunAsync(call); // (5)
            }
        }
        catch (S3Exception exception)
        {
            error = exception.Error;
        }
        catch (BadHttpRequestException exception)
        {
            error = exception.StatusCode == StatusCodes.Status413PayloadTooLarge
                ? S3Error.EntityTooLarge
                : S3Error.IncompleteBody;
        }
        catch (DataUnavailableException exception)
        {
            Log.DataUnavailable(logger, exception, call.RequestId);
            error = S3Error.ServiceUnavailable.Because("Too few intact shards of the object are available. Try again.");
        }
        catch (OutOfMemoryException exception)
        {
            Log.RequestFailed(logger, exception, call.RequestId, call.OperationName ?? "");
            error = S3Error.OutOfMemory;
        }
        catch (Exception exception) when (
            context.RequestAborted.IsCancellationRequested || exception.GetBaseException() is ConnectionAbortedException)
        {
            // The client went away or was disconnected: there is nobody to tell, and what failed because of it is no failure.
            call.Error = S3Error.ClientDisconnected;
            context.Abort();
            return;
        }
        catch (Exception exception)
        {
            Log.RequestFailed(logger, exception, call.RequestId, call.OperationName ?? "");
            error = S3Error.InternalError;
        }

        if (error is not null)
        {
            call.Error = error;
            await AnswerAsync(call, endpoint, error); // (6)
        }
    }

    private void NoteArrival(IRequestEndpoint endpoint)
    {
        if (endpoint.UsesDrives)
        {
            services.Store.Pace.NoteRequest();
        }
    }

    /// <summary>Reads the rest of a body and throws it away.</summary>
    /// <remarks>
    /// Most clients read the response only after they have sent the whole body. Kestrel would wait five seconds for it and then reset
    /// the connection, and on a busy node the client would see that reset and not the request to slow down.
    /// </remarks>
    private static async Task DiscardBodyAsync(S3Call call)
    {
        call.Memory.Dispose();
        using BodyPipe body = new(call);
        try
        {
            await call.Response.CompleteAsync();
            ReadResult read;
            do
            {
                read = await body.ReadAsync(call.Cancellation);
                body.AdvanceTo(read.Buffer.End, read.Buffer.Length);
            }
            while (!read.IsCompleted);
        }
        catch (Exception failure) when (failure is S3Exception or IOException or OperationCanceledException)
        {
            // The client has seen the response and stopped sending, or it is gone.
        }
    }

    private S3Error? Prepare(S3Call call, IRequestEndpoint endpoint)
    {
        if (endpoint.IsSignedInBody)
        {
            return endpoint.Authorize(call);
        }

        S3Error? error = services.Authenticator.Authenticate(call, out RequestSignature signature); // (3)
        call.Signature = signature;
        return error ?? endpoint.Authorize(call); // (4)
    }

    /// <summary>A preflight has no caller, and an upload form is counted after its fields have been verified.</summary>
    private static bool IsCallerUnknown(S3Call call) =>
        call.Signature.Signer is null && (CorsAnswer.IsPreflight(call) || call.Operation is { Name: "PostObject" });

    private static S3Error? ReadTarget(S3Call call)
    {
        string text = call.Http.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget;
        if (!RawTarget.TryParse(text, out RawTarget target) || !S3Query.TryParse(target.Query, out S3Query query))
        {
            return S3Error.InvalidUri;
        }

        call.Target = target;
        call.Query = query;
        return null;
    }

    private static async Task AnswerAsync(S3Call call, IRequestEndpoint endpoint, S3Error error)
    {
        error = endpoint.Complete(call, error);
        HttpResponse response = call.Response;
        if (response.HasStarted)
        {
            // What is on its way promised to be whole. Only a broken connection takes that back.
            call.Http.Abort();
            return;
        }

        if (error != S3Error.NotModified)
        {
            // What was said about an object is not true of its error.
            call.ResetResponse();
        }

        response.StatusCode = error.Status;
        foreach (KeyValuePair<string, string> header in error.Headers)
        {
            response.Headers[header.Key] = header.Value;
        }

        if (HttpMethods.IsHead(call.Request.Method) && error.Status >= StatusCodes.Status400BadRequest)
        {
            // There is no body to name the error. MinIO's clients read this header.
            response.Headers["x-minio-error-code"] = error.Code;
        }

        if (MustClose(call, error))
        {
            response.Headers.Connection = "close";
        }

        if (error.Status != StatusCodes.Status304NotModified && !HttpMethods.IsHead(call.Request.Method))
        {
            await endpoint.WriteErrorAsync(call, error);
        }

        // Also after "Expect: 100-continue": most clients wait only a second for the response before they send the body.
        if (error.Code == S3Error.SlowDown.Code && !call.IsBodyRead)
        {
            await DiscardBodyAsync(call);
        }
    }

    // A client that waits for 100-continue must not be left waiting, and its body may come or not; a long body is not
    // worth reading for a request that failed.
    private static bool MustClose(S3Call call, S3Error error)
    {
        HttpRequest request = call.Request;
        bool hasBody = request.ContentLength > 0 || request.Headers.TransferEncoding.Count > 0;
        return hasBody
            && !call.IsBodyRead
            && (request.Headers.Expect.Count > 0
                || request.ContentLength is null or > MaxDrained
                || error == S3Error.RequestTimeout
                || error == S3Error.IncompleteBody);
    }
}
