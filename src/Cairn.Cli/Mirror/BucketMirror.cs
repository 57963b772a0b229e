using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Cairn.Cli.Output;
using Cairn.Cli.Remote;
using Cairn.Client.S3;
using Cairn.Primitives.Codecs;

namespace Cairn.Cli.Mirror;

/// <summary>Makes the target's objects equal to the current objects of the source.</summary>
/// <remarks>
/// Invariant: listings and changes only say which names to look at. What the source has at that moment decides, so neither their order
/// nor their age matters. Failure: an object that fails is named and left out; many failures end the call.
/// </remarks>
internal sealed class BucketMirror(S3Location source, S3Location target, bool mayRemove, TextWriter output)
{
    /// <summary>Each holds one part in memory.</summary>
    private const int Workers = 8;

    /// <summary>With more failures than this, the fault is not in single objects.</summary>
    public const int MostFailures = 1000;

    private readonly ObjectCopy _copy = new(source, target, warning => output.WriteLine($"note     {warning}"));

    /// <summary>Lists both sides, and brings over what differs.</summary>
    /// <returns>The keys of the source that failed.</returns>
    public Task<string[]> CompareAsync(CancellationToken cancellationToken) =>
        BringAsync(FindDifferencesAsync(cancellationToken), cancellationToken);

    /// <summary>Brings over keys of the source that have changed.</summary>
    /// <returns>The keys of the source that failed.</returns>
    public Task<string[]> ApplyAsync(IEnumerable<string> keys, CancellationToken cancellationToken) => BringAsync(
        keys.Where(key => key.StartsWith(source.Prefix, StringComparison.Ordinal))
            .Distinct()
            .Select(key => (key[source.Prefix.Length..], (string?)null))
            .ToAsyncEnumerable(),
        cancellationToken);

    /// <returns>With the source's ETag where the target may hold that content under another one.</returns>
    private async IAsyncEnumerable<(string Name, string? ETag)> FindDifferencesAsync(
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await using IAsyncEnumerator<S3ListedObject> left = source.ListAsync(cancellationToken).GetAsyncEnumerator(cancellationToken);
        await using IAsyncEnumerator<S3ListedObject> right = target.ListAsync(cancellationToken).GetAsyncEnumerator(cancellationToken);
        bool hasLeft = await left.MoveNextAsync();
        bool hasRight = await right.MoveNextAsync();
        while (hasLeft || (hasRight && mayRemove))
        {
            int order = !hasRight ? -1 : !hasLeft ? 1 : KeyOrder.Compare(left.Current.Key, right.Current.Key);
            if (order < 0 || (order == 0 && left.Current.ETag != right.Current.ETag))
            {
                yield return (left.Current.Key, order == 0 && left.Current.Size == right.Current.Size ? left.Current.ETag : null);
            }
            else if (order > 0 && mayRemove)
            {
                yield return (right.Current.Key, null);
            }

            hasLeft = order <= 0 ? await left.MoveNextAsync() : hasLeft;
            hasRight = order >= 0 ? await right.MoveNextAsync() : hasRight;
        }
    }

    private async Task<string[]> BringAsync(IAsyncEnumerable<(string Name, string? ETag)> objects, CancellationToken cancellationToken)
    {
        ConcurrentQueue<string> failed = [];
        ParallelOptions options = new() { MaxDegreeOfParallelism = Workers, CancellationToken = cancellationToken };

        // The object that stands for the folder itself has an empty name, and a request without a key would mean the bucket.
        await Parallel.ForEachAsync(objects.Where(one => one.Name.Length > 0), options, async (one, token) =>
        {
            try
            {
                if (one.ETag is null || !await _copy.IsCopyOfAsync(one.Name, one.ETag, token))
                {
                    await BringAsync(one.Name, token);
                }
            }
            catch (Exception failure) when (RemoteCall.IsServerFailure(failure) && !token.IsCancellationRequested
                && failed.Count < MostFailures
                && failure is not HttpRequestException { HttpRequestError: HttpRequestError.ConnectionError })
            {
                failed.Enqueue(source.Prefix + one.Name);
                await output.WriteLineAsync(SafeText.Of($"FAILED   {one.Name}: {failure.Message}"));
            }
        });
        return [.. failed];
    }

    private async Task BringAsync(string name, CancellationToken cancellationToken)
    {
        if (await _copy.TryCopyAsync(name, cancellationToken) is { } size)
        {
            await output.WriteLineAsync($"copied   {SafeText.Of(name)} ({ByteSize.Format(size)})");
        }
        else if (mayRemove)
        {
            await target.Client.DeleteObjectAsync(target.Bucket, target.Prefix + name, cancellationToken)
                .WaitAsync(RemoteCall.Timeout, cancellationToken);
            await output.WriteLineAsync($"removed  {SafeText.Of(name)}");
        }
    }
}
