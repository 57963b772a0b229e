using Cairn.Primitives.Resources;
using Microsoft.Extensions.Logging;

namespace Cairn.Telemetry.Audit;

/// <summary>The audit log of a node: one line for each request, to each destination that the options name.</summary>
/// <remarks>
/// Failure: a destination that fails at the start stops the node, since nobody would notice what is missing; later it costs
/// no request anything. See: <see cref="AuditWriter"/>.
/// </remarks>
public sealed class AuditLog : IAsyncDisposable
{
    private readonly List<AuditWriter> _writers = [];
    private AuditWriter? _fileWriter;
    private AnonymousOverflow? _overflow;
    private AuditQueue? _queue;
    private AuditWriter? _queueWriter;
    private AuditWebhook? _webhook;

    private AuditLog()
    {
    }

    /// <summary>Begins to write.</summary>
    /// <returns>Null where there are no options.</returns>
    /// <exception cref="IOException">A destination cannot be written to.</exception>
    public static AuditLog? Open(AuditOptions? options, TimeProvider time, ILogger logger, NodeResources? resources = null)
    {
        if (options is null)
        {
            return null;
        }

        var log = new AuditLog();
        if (options.File is not null)
        {
            var file = new AuditFile(options.File, options.Rotation, time);
            Check(file.Check, options.File);
            log.File = file;
            log._fileWriter = log.AddWriter(file, time, logger);
            if (options.Rotation is { } rotation)
            {
                log._overflow = new AnonymousOverflow(log.AddWriter(file.Overflow, time, logger), rotation, time);
            }
        }

        if (options.Webhook is { } webhook)
        {
            Check(() => log._queue = new AuditQueue(webhook.QueueFolder), webhook.QueueFolder);
            log._webhook = new AuditWebhook(webhook, log._queue!, time, logger);
            log._queueWriter = log.AddWriter(log._queue!, time, logger);
        }

        resources?.Add(log.FindShortage);
        return log;
    }

    /// <summary>Bytes that wait for the webhook; null: there is none.</summary>
    public long? QueuedBytes => _queue?.WaitingBytes;

    /// <summary>Null if records go only to a webhook.</summary>
    public AuditFile? File { get; private set; }

    /// <summary>Writes what waits; to be called when no request is under way any more.</summary>
    public async ValueTask DisposeAsync()
    {
        foreach (AuditWriter writer in _writers)
        {
            await writer.DisposeAsync();
        }

        if (_webhook is not null)
        {
            await _webhook.DisposeAsync();
            _queue!.Dispose();
        }
    }

    /// <summary>Takes one line with its end. The records of requests without credentials are the first to be dropped.</summary>
    public void Append(ReadOnlySpan<byte> line, bool isAnonymous = false)
    {
        if (!isAnonymous || _overflow?.TryAppend(line) != true)
        {
            _fileWriter?.Append(line, isAnonymous);
        }

        _queueWriter?.Append(line, isAnonymous);
    }

    private AuditWriter AddWriter(IAuditDestination destination, TimeProvider time, ILogger logger)
    {
        AuditWriter writer = new(destination, time, logger);
        _writers.Add(writer);
        return writer;
    }

    private ResourceShortage? FindShortage() =>
        _writers.Select(writer => writer.FindShortage()).OfType<ResourceShortage>().MaxBy(shortage => shortage.IsExhausted);

    private static void Check(Action open, string path)
    {
        try
        {
            open();
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw new IOException($"The audit log cannot be written to {path}: {failure.Message}", failure);
        }
    }
}
