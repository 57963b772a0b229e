using Cairn.Client.S3;
using Cairn.Tables;

namespace Cairn.TablesApi.Stores;

/// <summary>Identifies a tables bucket that is reached over S3, so that a copy of it can be told from the original.</summary>
/// <remarks>
/// Purpose: Cairn reports the ID of the bucket, which the nodes of the store use too. Other servers report none.
/// Concurrency: one caller.
/// </remarks>
internal sealed class RemoteBucketId(S3Client client, string bucket, TimeProvider time)
{
    // During a rolling update, only some nodes of the store report it.
    private string _reported = "";

    /// <inheritdoc cref="Tables.Storage.TableEnvironment.IdentifyBucketAsync"/>
    public async Task<string> ReadAsync(CancellationToken cancellationToken)
    {
        using CancellationTokenSource limit = new(TimeSpan.FromSeconds(WatchedStore.TimeoutSeconds), time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        try
        {
            _reported = await client.FindBucketIdAsync(bucket, either.Token) ?? _reported;
        }
        catch (Exception failure) when (failure is S3Exception or HttpRequestException or IOException
            or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw new TableException(TableError.Unavailable, $"The store cannot be used: {failure.Message}", failure);
        }

        return _reported;
    }
}
