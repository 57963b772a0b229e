using System.Net;
using System.Runtime.CompilerServices;
using Cairn.Client.S3;

namespace Cairn.Backup.Files;

/// <summary>A backup in a bucket of any S3 server, or in a folder of it.</summary>
/// <remarks>Failure: whatever the server causes is a <see cref="BackupException"/>, so nobody blames the store that is saved.</remarks>
public sealed class S3Files(S3Client client, Uri url, Action<string> warn) : IBackupFiles
{
    private readonly string[] _path = (Uri.UnescapeDataString(url.AbsolutePath).Trim('/') + "/").Split('/', 2);
    private bool _isProbed;
    private bool _isConditionRefused;

    public string Bucket => _path[0];

    /// <summary>The prefix of all files in the bucket. It is empty or ends in a slash.</summary>
    public string Prefix => _path[1];

    /// <summary>Parses the URL of a bucket with an optional prefix. Returns null for any other text, or if it has a password.</summary>
    public static Uri? TryParseUrl(string text) =>
        Uri.TryCreate(text, UriKind.Absolute, out Uri? parsed)
        && parsed is { Scheme: "http" or "https", UserInfo: "", Query: "", Fragment: "" }
        && parsed.AbsolutePath.Trim('/').Length > 0
            ? parsed
            : null;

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
                warn($"The backup server {(_isConditionRefused ? "refuses" : "ignores")} If-None-Match, so only its listings can reveal "
                    + "a concurrent run. Make sure that only one command writes to this backup at a time.");
            }
        }

        return true;
    }

    public Task PutAsync(string name, ReadOnlyMemory<byte> content, CancellationToken cancellationToken) =>
        AskAsync(token => client.PutObjectAsync(Bucket, Prefix + name, content, [], token), cancellationToken);

    public Task<byte[]?> ReadAsync(string name, long offset, int length, CancellationToken cancellationToken) => AskAsync<byte[]?>(
        async token =>
        {
            try
            {
                using S3Object file = await client.GetObjectAsync(
                    Bucket, Prefix + name, (offset, offset + length - 1), token);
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
        S3ListQuery query = new() { Prefix = Prefix + prefix };
        do
        {
            S3ObjectPage page = await AskAsync(token => client.ListObjectsAsync(Bucket, query, token), cancellationToken);
            foreach (S3ListedObject file in page.Objects)
            {
                yield return (file.Key[Prefix.Length..], file.Size);
            }

            query = query with { ContinuationToken = page.ContinuationToken };
        }
        while (!string.IsNullOrEmpty(query.ContinuationToken));
    }

    public Task DeleteAsync(string name, CancellationToken cancellationToken) => AskAsync(
        async token =>
        {
            await client.DeleteObjectAsync(Bucket, Prefix + name, token);
            return true;
        },
        cancellationToken);

    private Task<bool> TryPutAsync(string name, ReadOnlyMemory<byte> content, CancellationToken cancellationToken) => AskAsync(
        async token =>
        {
            if (!_isConditionRefused)
            {
                try
                {
                    await client.PutObjectAsync(Bucket, Prefix + name, content, [new("if-none-match", "*")], token);
                    return true;
                }
                catch (S3Exception taken) when (taken.Status == HttpStatusCode.PreconditionFailed)
                {
                    return false;
                }
                catch (S3Exception refused) when (refused.Status is HttpStatusCode.NotImplemented or HttpStatusCode.BadRequest
                    && !refused.IsTransient)
                {
                    // If the condition was not the cause, the next request fails too.
                }
            }

            await client.PutObjectAsync(Bucket, Prefix + name, content, [], token);
            _isConditionRefused = true;
            return true;
        },
        cancellationToken);

    private async Task<T> AskAsync<T>(Func<CancellationToken, Task<T>> request, CancellationToken cancellationToken)
    {
        try
        {
            return await request(cancellationToken);
        }
        catch (Exception failure) when (!cancellationToken.IsCancellationRequested)
        {
            throw new BackupException($"A request to the backup server for {Bucket}/{Prefix} failed: {failure.Message}");
        }
    }
}
