using System.Net;
using System.Runtime.CompilerServices;
using Cairn.Cli.Remote;
using Cairn.Client.S3;

namespace Cairn.Cli.Backup.Files;

/// <summary>A backup in a bucket of any S3 server, or in a folder of it.</summary>
/// <remarks>Failure: whatever the server causes is a <see cref="BackupException"/>, so nobody blames the store that is saved.</remarks>
internal sealed class S3Files(S3Location side, Action<string> warn) : IBackupFiles
{
    private bool _isProbed;

    public async Task<bool> TryCreateAsync(string name, ReadOnlyMemory<byte> content, CancellationToken cancellationToken)
    {
        if (!await TryPutAsync(name, content, cancellationToken))
        {
            // An earlier attempt may have created the file, and its response been lost.
            return await ReadAsync(name, 0, content.Length + 1, cancellationToken) is { } present && content.Span.SequenceEqual(present);
        }

        // The same bytes once more do no harm, and show whether the server honors the condition.
        if (!_isProbed && name.StartsWith("runs/", StringComparison.Ordinal))
        {
            _isProbed = true;
            if (await TryPutAsync(name, content, cancellationToken))
            {
                warn("The backup server ignores If-None-Match, so concurrent runs can overwrite each other. "
                    + "Make sure that only one command writes to this backup at a time.");
            }
        }

        return true;
    }

    public Task<byte[]?> ReadAsync(string name, long offset, int length, CancellationToken cancellationToken) => AskAsync<byte[]?>(
        async token =>
        {
            try
            {
                using S3Object file = await side.Client.GetObjectAsync(
                    side.Bucket, side.Prefix + name, (offset, offset + length - 1), token);
                byte[] content = new byte[Math.Min(length, file.Description.Length)];
                await file.Content.ReadExactlyAsync(content, token);
                return content;
            }
            catch (S3Exception missing) when (missing.Code is "NoSuchKey" or "InvalidRange")
            {
                return missing.Code == "NoSuchKey" ? null : [];
            }
        },
        cancellationToken);

    public async IAsyncEnumerable<(string Name, long Size)> ListAsync(
        string prefix, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await using IAsyncEnumerator<S3ListedObject> files =
            (side with { Prefix = side.Prefix + prefix }).ListAsync(cancellationToken).GetAsyncEnumerator(cancellationToken);
        while (await AskAsync(_ => files.MoveNextAsync().AsTask(), cancellationToken))
        {
            yield return (prefix + files.Current.Key, files.Current.Size);
        }
    }

    public Task DeleteAsync(string name, CancellationToken cancellationToken) => AskAsync(
        async token =>
        {
            await side.Client.DeleteObjectAsync(side.Bucket, side.Prefix + name, token);
            return true;
        },
        cancellationToken);

    private Task<bool> TryPutAsync(string name, ReadOnlyMemory<byte> content, CancellationToken cancellationToken) => AskAsync(
        async token =>
        {
            try
            {
                await side.Client.PutObjectAsync(side.Bucket, side.Prefix + name, content, [new("if-none-match", "*")], token);
                return true;
            }
            catch (S3Exception taken) when (taken.Status == HttpStatusCode.PreconditionFailed)
            {
                return false;
            }
        },
        cancellationToken);

    private async Task<T> AskAsync<T>(Func<CancellationToken, Task<T>> request, CancellationToken cancellationToken)
    {
        using CancellationTokenSource limit = RemoteCall.StartTimeout(cancellationToken);
        try
        {
            return await request(limit.Token);
        }
        catch (Exception failure) when (RemoteCall.IsServerFailure(failure) && !cancellationToken.IsCancellationRequested)
        {
            throw new BackupException($"A request to the backup server for {side} failed: {failure.Message}");
        }
    }
}
