using System.Net;
using Cairn.Cli.Remote;
using Cairn.Client.S3;
using Cairn.Tables.Backups;

namespace Cairn.Cli.Transfers.Buckets;

/// <summary>The objects below a prefix.</summary>
internal sealed class BucketTree : ITree
{
    private readonly TransferOptions _options;
    private readonly TransferReport _report;
    private readonly ParallelTransfer _uploads;
    private readonly CopyEncryption _encryption;
    private readonly ClosedInventories _inventories;
    private int _tableWarnings;

    /// <param name="location">The bucket and the prefix.</param>
    /// <param name="server">The text before the bucket in messages, such as "s3://".</param>
    /// <param name="options">The user's choices.</param>
    /// <param name="report">Receives progress and warnings.</param>
    public BucketTree(S3Location location, string server, TransferOptions options, TransferReport report)
    {
        (Location, Url, _options, _report) = (location, server + location, options, report);
        Transfer transfer = new(location.Client, location.Bucket) { AcceptsOtherETags = true, Warn = report.Warn };

        // A part of an upload is held in memory as a whole, but a part of a download only one chunk at a time.
        _uploads = new ParallelTransfer(transfer, Math.Max(1, options.Concurrency / 4), report.Advance)
        {
            ExpectedBytes = options.ExpectedBytes,
        };
        MaxPartDownloads = Math.Max(1, options.Concurrency / 2);
        PartDownloads = new SemaphoreSlim(MaxPartDownloads);
        Tags = options.KeepsTags ? new TagReader(location.Client, location.Bucket, report.Warn) : null;
        _encryption = new CopyEncryption(location, report.Warn);
        _inventories = new ClosedInventories(report.Warn);
    }

    public S3Location Location { get; }

    /// <summary>The text before the name of an entry in messages.</summary>
    public string Url { get; init; }

    /// <summary>Is set if each object that is written records the ETag of its source and its own digests in its metadata.</summary>
    public CopyDigests? Digests { get; private set; }

    /// <summary>Null if copies get no tags.</summary>
    public TagReader? Tags { get; }

    public int MaxPartDownloads { get; }

    /// <summary>Limits the parts that all downloads read at once.</summary>
    public SemaphoreSlim PartDownloads { get; }

    /// <summary>Whether a server refuses to send an object that may well be intact.</summary>
    public static bool IsWithheld(S3Exception refusal) => refusal.Code is "AccessDenied" or "InvalidObjectState"
        || refusal is { Status: HttpStatusCode.Forbidden, RejectsCredentials: false };

    public void RecordSourceETags() => Digests = new CopyDigests(Location, _encryption);

    public string Describe(string name) => Url + name;

    /// <inheritdoc cref="ClosedInventories.TrySkip"/>
    public bool TrySkipInventory(string name, S3Exception failure) =>
        _inventories.TrySkip(Location.Prefix + name, failure);

    /// <summary>Warns once if an entry of a source shows that it is a tables bucket, which cannot be copied key by key.</summary>
    public void WarnOfTables(string name)
    {
        if (ConsistentCopy.IsRoot(Location.Prefix + name) && Interlocked.Exchange(ref _tableWarnings, 1) == 0)
        {
            _report.Warn($"{Location.Bucket} holds SQL tables, and this command cannot make a consistent copy of tables that are "
                + "in use; use cairn backup or cairn migrate");
        }
    }

    public IAsyncEnumerable<TreeEntry> ListAsync(bool isSorted, CancellationToken cancellationToken) => Location
        .ListAsync(cancellationToken)
        .Where(listed => _options.Filter.Includes(listed.Key))
        .Select(listed => new TreeEntry(listed.Key, listed.Size, listed.ModifiedAt, listed.ETag.Trim('"')));

    public async Task<TreeEntry> StatAsync(string name, CancellationToken cancellationToken)
    {
        if (await Location.Client.DescribeObjectAsync(Location.Bucket, Location.Prefix + name, cancellationToken) is { } found)
        {
            return new TreeEntry(name, found.Length, found.ModifiedAt ?? DateTimeOffset.UtcNow, found.ETag.Trim('"'));
        }

        throw new FileNotFoundException(name.Contains('*', StringComparison.Ordinal)
            ? "there is no such object; to select objects by a pattern, use --recursive with --include"
            : "there is no such object; check the name with cairn ls");
    }

    public async Task<bool> ContainsAsync(string name, CancellationToken cancellationToken)
    {
        try
        {
            string key = Location.Prefix + name;
            return await Location.Client.DescribeObjectAsync(Location.Bucket, key, cancellationToken) is not null;
        }
        catch (S3Exception unreadable) when (unreadable.Status is HttpStatusCode.Forbidden or HttpStatusCode.BadRequest)
        {
            return false;
        }
    }

    public ValueTask<ContentReader> OpenAsync(TreeEntry entry, CancellationToken cancellationToken) =>
        OpenAsync(
            entry, _options.VerifiesDownloads ? Verification.ChecksumOrETag : Verification.None, cancellationToken);

    /// <summary>Opens an object without trusting its ETag. A stored checksum is still verified.</summary>
    public ValueTask<ContentReader> OpenForComparisonAsync(TreeEntry entry, CancellationToken cancellationToken) =>
        OpenAsync(entry, _options.VerifiesDownloads ? Verification.Checksum : Verification.None, cancellationToken);

    public Task<S3Checksum?> FindChecksumAsync(TreeEntry entry, CancellationToken cancellationToken) =>
        new ObjectSource(Location.Client, Location.Bucket, Location.Prefix + entry.Name).FindChecksumAsync(cancellationToken);

    /// <summary>Reads an object to its end, and returns why that failed. An object that is withheld has no known problem.</summary>
    public async Task<string?> FindReadProblemAsync(TreeEntry entry, CancellationToken cancellationToken)
    {
        try
        {
            using ContentReader content = await OpenForComparisonAsync(entry, cancellationToken);
            await content.CopyInOrderAsync(static (_, _) => { }, cancellationToken);
            return null;
        }
        catch (Exception failure) when (failure is S3Exception or IOException or InvalidDataException)
        {
            return failure is S3Exception refusal && IsWithheld(refusal) ? null : failure.Message;
        }
    }

    public async ValueTask<ContentReader> OpenAsync(
        TreeEntry entry, Verification verification, CancellationToken cancellationToken)
    {
        ObjectSource source = new(Location.Client, Location.Bucket, Location.Prefix + entry.Name)
        {
            AllowsRanges = true,
            Verification = verification,
            NoteForeignETag = _report.CountUnverified,
        };
        ObjectParts parts = await ObjectParts.OpenAsync(source, entry.Size, entry.ETag, cancellationToken);
        if (verification == Verification.ChecksumOrETag && !parts.Check.IsActive)
        {
            _report.CountUnverified();
        }

        return new ObjectDownload(this, parts, entry);
    }

    public async Task WriteAsync(string name, ContentReader content, CancellationToken cancellationToken)
    {
        string key = Location.Prefix + name;
        if (content is ObjectDownload download)
        {
            download.EndsOriginal = download.IsOf(Location, key) || _options.IsMove;
        }

        Dictionary<string, string> headers = await content.ReadHeadersAsync(name, cancellationToken);
        if (content is ObjectDownload ? _options.Metadata == MetadataRule.Replace : !_options.GuessesContentType)
        {
            headers = headers.Where(header => !ContentHeaders.IsStored(header.Key)).ToDictionary();
        }

        Dictionary<string, string> encryption =
            headers.Where(header => ContentHeaders.EncryptionNames.Contains(header.Key)).ToDictionary();
        headers = headers.Except(encryption).ToDictionary();
        foreach ((string header, string value) in _options.Headers)
        {
            headers[header] = value;
        }

        if (content is ObjectDownload { DigestsOfCopy: { } digests })
        {
            SourceETag.AddTo(headers, content.ETag, digests);
        }

        if (_options.KeepsEncryption && encryption.ContainsKey(ContentHeaders.Encryption)
            && !ContentHeaders.EncryptionNames.Any(headers.ContainsKey))
        {
            await _encryption.SendAsync(key, encryption, UploadAsync, cancellationToken);
        }
        else
        {
            await UploadAsync([]);
        }

        Task UploadAsync(Dictionary<string, string> more) =>
            _uploads.SendAsync(key, [.. headers, .. more], content.Size, content.FillAsync, cancellationToken);
    }

    /// <returns>False if the content has to pass through this process.</returns>
    public async Task<bool> TryCopyOnServerAsync(BucketTree source, TreeEntry entry, string name, CancellationToken cancellationToken)
    {
        // CopyObject can keep or replace all metadata, but it cannot change one header.
        if (source.Location.Client != Location.Client || entry.Size > S3Client.MaxCopyBytes
            || (_options.Metadata == MetadataRule.Merge && _options.Headers.Keys.Any(ContentHeaders.IsStored)))
        {
            return false;
        }

        // CopyObject keeps the encryption, and it refuses a copy in place that changes nothing.
        (string Bucket, string Key) from = (source.Location.Bucket, source.Location.Prefix + entry.Name);
        (string Bucket, string Key) to = (Location.Bucket, Location.Prefix + name);
        if (!_options.KeepsEncryption && (from == to
            || await Location.Client.DescribeObjectAsync(from.Bucket, from.Key, cancellationToken)
                is { IsEncrypted: true }))
        {
            return false;
        }

        Dictionary<string, string> headers = new(_options.Headers);
        if (_options.Metadata == MetadataRule.Replace)
        {
            headers["x-amz-metadata-directive"] = "REPLACE";
        }

        if (!_options.KeepsTags)
        {
            headers["x-amz-tagging-directive"] = "REPLACE";
        }

        await Location.Client.CopyObjectAsync(from, to, headers, cancellationToken);
        _report.Advance(entry.Size);
        return true;
    }

    public async Task DeleteUnchangedAsync(TreeEntry entry, CancellationToken cancellationToken)
    {
        // This check protects the objects of servers that ignore the condition of the DELETE.
        if ((await StatAsync(entry.Name, cancellationToken)).ETag != entry.ETag)
        {
            throw new IOException("the object was replaced in the meantime, so it was kept; run the command again");
        }

        try
        {
            await Location.Client.DeleteIfMatchAsync(
                Location.Bucket, Location.Prefix + entry.Name, $"\"{entry.ETag}\"", cancellationToken);
        }
        catch (S3Exception unsupported) when (unsupported.Status == HttpStatusCode.NotImplemented)
        {
            await Location.Client.DeleteObjectAsync(Location.Bucket, Location.Prefix + entry.Name, cancellationToken);
        }
    }

    public async Task DeleteAsync(IReadOnlyList<TreeEntry> entries, CancellationToken cancellationToken)
    {
        string[] batch = [.. entries.Select(entry => Location.Prefix + entry.Name).Where(IsSafeInXml)];
        ILookup<string, string> refusals =
            (batch.Length == 0 ? [] : await Location.Client.DeleteObjectsAsync(Location.Bucket, batch, cancellationToken))
            .ToLookup(refusal => refusal.Key, refusal => refusal.Value);
        foreach (TreeEntry entry in entries)
        {
            string key = Location.Prefix + entry.Name;
            string? code = IsSafeInXml(key) ? refusals[key].FirstOrDefault() : await TryDeleteAsync(key, cancellationToken);
            if (code is not null)
            {
                _report.Fail(Describe(entry.Name), $"the server refused to delete the object ({code})");
            }
            else
            {
                _report.Add(TreeDeletion.Action, Describe(entry.Name), entry.Size);
            }
        }
    }

    public void CheckWritable(string name, long size)
    {
        // Only the server can tell whether it accepts an object.
    }

    public void Flush()
    {
        // An object is durable when the server has acknowledged it.
    }

    public void Dispose()
    {
        _uploads.Dispose();
        PartDownloads.Dispose();
    }

    /// <summary>XML parsers reject or rewrite control characters, and some trim spaces. A batch could then delete another key.</summary>
    private static bool IsSafeInXml(string key) =>
        key.AsSpan().Trim().Length == key.Length && !key.Any(unit => char.IsControl(unit) || unit >= '\ufffe');

    /// <returns>The server's error code, or null on success.</returns>
    private async Task<string?> TryDeleteAsync(string key, CancellationToken cancellationToken)
    {
        try
        {
            await Location.Client.DeleteObjectAsync(Location.Bucket, key, cancellationToken);
            return null;
        }
        catch (S3Exception refused)
        {
            return refused.Code;
        }
    }
}
