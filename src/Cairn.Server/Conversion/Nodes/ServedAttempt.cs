using System.Buffers;
using Cairn.Cluster.Transport;
using Cairn.Primitives.Codecs;
using Cairn.Server.Conversion.Files;

namespace Cairn.Server.Conversion.Nodes;

/// <summary>Carries out the worker's requests during one attempt, on the thread pool.</summary>
/// <param name="id">The ID of the attempt.</param>
/// <param name="files">MinIO's files on this node.</param>
/// <param name="checkSpace">Receives the versions and bytes to copy, and throws if this node lacks the free space.</param>
/// <param name="checkUnchanged">Throws if MinIO's files on this node have changed since it started.</param>
internal sealed class ServedAttempt(
    string id, FileRequests files, Action<long, long> checkSpace, Func<CancellationToken, Task> checkUnchanged)
{
    /// <summary>More than the worker sends at once. It limits the threads that a hanging drive can take.</summary>
    private const int MaxRunningRequests = 512;

    private int _runningRequests;

    public string Id => id;

    /// <summary>Whether a further request has to be repeated later.</summary>
    public bool IsBusy => Volatile.Read(ref _runningRequests) >= MaxRunningRequests;

    public Task ServeAsync(
        ConversionCall call, ReadOnlyMemory<byte> request, IBufferWriter<byte> response, CancellationToken cancellationToken)
    {
        Task work = call == ConversionCall.CheckUnchanged
            ? Task.Run(() => checkUnchanged(cancellationToken), cancellationToken)
            : Task.Run(() => Serve(call, request, response), cancellationToken);
        return work.WaitAsync(cancellationToken);
    }

    private void Serve(ConversionCall call, ReadOnlyMemory<byte> request, IBufferWriter<byte> response)
    {
        ByteReader reader = MessageFormat.Reader(request);
        ByteWriter writer = new(response);
        Interlocked.Increment(ref _runningRequests);
        try
        {
            if (call == ConversionCall.CheckSpace)
            {
                checkSpace(reader.Number(), reader.Number());
            }
            else
            {
                files.Serve(call, ref reader, ref writer);
            }
        }
        finally
        {
            Interlocked.Decrement(ref _runningRequests);
        }
    }
}
