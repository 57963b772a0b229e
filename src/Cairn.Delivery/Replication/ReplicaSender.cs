using System.Buffers;
using System.IO.Pipelines;
using System.Net;
using System.Runtime.CompilerServices;
using System.Runtime.ExceptionServices;
using Cairn.Client.S3;
using Cairn.Objects;
using Cairn.Objects.Encryption;
using Cairn.Objects.Engine.Data;
using Cairn.Objects.Layout;
using Cairn.Objects.Store;
using Cairn.Objects.Versions;
using Cairn.Primitives.Clocks;
using Cairn.Primitives.Ids;
using Cairn.Primitives.Memory;
using Cairn.Primitives.Resources;
using Cairn.Telemetry;

namespace Cairn.Delivery.Replication;

/// <summary>Updates a key at a replication target to the state that the rules require.</summary>
/// <remarks>
/// Steps: (1) ask the target which version it has; (2) send the changed versions that are newer, oldest first; (3) if the key is
/// deleted here, or an older version is current again, make the same change at the target.
/// Invariants: the sender acts on the current state of the key, so changes can arrive twice and in any order. It deletes an object at
/// the target only if that object is a copy of this key. It leaves a key alone if SourceHistory finds the target's object newer.
/// Concurrency: several keys can be sent at once, but the caller must not send the same key concurrently.
/// </remarks>
internal sealed class ReplicaSender(ObjectStore store, RemoteTarget target, S3Client client, TimeProvider time)
{
    /// <summary>
    /// The keys that a small node has in flight for one target. Each takes two round trips, so 50 ms allow 640 a
    /// second.
    /// </summary>
    public const int MaxKeys = 64;

    /// <summary>The number of large objects that fill the memory of a sender on a small node.</summary>
    public const int MaxLargeKeys = 8;

    public const int ListedAtOnce = 200;

    /// <summary>Under a bandwidth limit, small objects are in flight only up to what the limit allows in this time.</summary>
    private const int MaxQueuedSeconds = 4;

    /// <summary>A part is held in memory, so that it can be signed and its ETag checked.</summary>
    private const int PartBytes = 8 << 20;

    private const int MaxReasonLength = 200;

    /// <summary>The timeout of a request is the time that its body needs at this rate, plus the response timeout.</summary>
    private const double SlowestBytesPerSecond = 16 << 10;

    private static readonly TimeSpan ResponseTimeout = TimeSpan.FromSeconds(30);

    /// <summary>After a longer wait for memory, the key, the rules or the responsible node may have changed.</summary>
    private static readonly TimeSpan MaxMemoryWait = TimeSpan.FromSeconds(5);

    private readonly MemoryShare _memory =
        new(ComputeMemoryBytes(target.BytesPerSecond, store.Sizing), int.MaxValue, time);

    /// <summary>The worker waits for its retries of quarantined keys, so they must not queue behind transfers that take hours.</summary>
    private readonly MemoryShare _retryMemory =
        new(ComputeMemoryBytes(target.BytesPerSecond, store.Sizing) / MaxLargeKeys, int.MaxValue, time);

    /// <summary>Cancellation means that the worker is stopping, which must not wait for the target.</summary>
    private readonly Transfer _transfer = new(client, target.TargetBucket, GetTimeout) { AbortsWhenCanceled = false };

    private readonly Lock _gate = new();
    private DateTimeOffset _paidUntil;
    private volatile bool _keepsEncryption;

    public static string Describe(Exception failure) => LiveText.Cut(
        failure is OperationCanceledException ? "it did not respond in time"
        : failure is HttpRequestException ? failure.GetBaseException().Message
        : failure.Message,
        MaxReasonLength)!;

    /// <summary>Whether a failure concerns only one object, which is unreadable or rejected. Other failures affect every key.</summary>
    public static bool IsAboutKey(Exception failure) => failure is DataUnavailableException
        or RecordFormatException
        or S3Exception
        {
            Status: HttpStatusCode.BadRequest or HttpStatusCode.RequestEntityTooLarge or HttpStatusCode.NotImplemented,
            IsTransient: false,
        };

    /// <summary>Sends one key, and adds what it does to the outcome even if it then fails.</summary>
    public async Task SendAsync(
        ReplicationRule[] rules, KeyChange change, SourceHistory history, ReplicaOutcome outcome, CancellationToken cancellationToken)
    {
        ObjectDescription? current = await FindAsync(change.Key, null, cancellationToken);
        List<ObjectDescription> versions = [];
        foreach (string name in change.Versions)
        {
            if (VersionId.TryParse(name, out VersionId id)
                && (id == current?.Version ? current : await FindAsync(change.Key, id, cancellationToken)) is { } version)
            {
                versions.Add(version);
            }
        }

        // An object is held twice while it is read: in the buffers of the store and in its part.
        long bytes = 2 * versions.Select(version => version.Size).Append(current?.Size ?? 0).Max();
        long asked = time.GetTimestamp();
        using MemoryLease? lease = await ReserveAsync(bytes, isRetry: change.Error is not null, cancellationToken);
        outcome.IsPostponed = time.GetElapsedTime(asked) > MaxMemoryWait;
        if (outcome.IsPostponed)
        {
            return;
        }

        // The current version may be a replica of the target's own object. Our older versions must not overwrite that object.
        Attempt attempt = new(rules, change, outcome, SparesOthers: current is not null && ReplicaMark.IsReplica(target.Bucket, current));
        outcome.IsHeld = !attempt.Overwrites
            && history.MayLag(change, current) && await HasNewerCopyAsync(attempt, history, current, cancellationToken);
        if (outcome.IsHeld || change.Purpose == KeyPurpose.Check)
        {
            return;
        }

        // Older versions do not hold a key, because the search for newer copies sees only the current one and would release it.
        if (!attempt.Overwrites && await WouldCoverNewerAsync(attempt, history, versions, current, cancellationToken))
        {
            attempt = attempt with { SparesOthers = true };
        }

        await UpdateAsync(attempt, versions, current, cancellationToken);
    }

    /// <summary>Lists a page of the target, without the objects that are dated before a time.</summary>
    /// <returns>The keys from which the rules would fill these places, and the target's key behind which more follow, or null.</returns>
    public async Task<(IEnumerable<string> Keys, string? Next)> ListAsync(
        ReplicationRule[] rules, string after, DateTimeOffset from, CancellationToken cancellationToken)
    {
        S3ObjectPage page = await ListAsync(after, cancellationToken);
        IEnumerable<string?> keys =
            page.Objects.Where(held => held.ModifiedAt >= from).SelectMany(held => rules.Select(rule => rule.FindKeyHere(held.Key)));
        return (
            keys.OfType<string>().Where(key => key.Length > 0).Distinct(),
            page is { ContinuationToken: not null, Objects: [.., var last] } && last.Key != after ? last.Key : null);
    }

    /// <returns>Null only if the store is certain that the version does not exist.</returns>
    public async ValueTask<ObjectDescription?> FindAsync(string key, VersionId? version, CancellationToken cancellationToken)
    {
        ObjectResult<ObjectDescription> found = await store.DescribeAsync(target.Bucket, key, version, cancellationToken);
        return IsAbsent(found.Error) ? found.Value : found.Demand();
    }

    private async Task<bool> HasNewerCopyAsync(
        Attempt attempt, SourceHistory history, ObjectDescription? current, CancellationToken cancellationToken)
    {
        string from = attempt.Change.Key;
        ReplicationRule? sending = current is { IsDeleteMarker: false } && !attempt.SparesOthers
            ? Array.Find(attempt.Rules, rule => rule.Wants(current))
            : null;
        foreach (string key in attempt.Rules.Where(rule => rule.Covers(from)).Select(rule => rule.KeyAtTarget(from)).Distinct())
        {
            TargetObject copy = attempt.Answers[key] = await AskAsync(key, from, cancellationToken);
            ReplicaMark? wanted = sending?.KeyAtTarget(from) == key ? ReplicaMark.Of(target, sending, current!) : null;
            if (history.IsNewer(copy, attempt.Change, current, wanted, time.GetUtcNow()))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>If the current version is a delete marker or is not sent, an older one would cover the target's object.</summary>
    private async Task<bool> WouldCoverNewerAsync(
        Attempt attempt,
        SourceHistory history,
        List<ObjectDescription> versions,
        ObjectDescription? current,
        CancellationToken cancellationToken)
    {
        ReplicationRule? FindRule(ObjectDescription? version) =>
            version is { IsDeleteMarker: false } && !ReplicaMark.IsReplica(target.Bucket, version)
                ? Array.Find(attempt.Rules, rule => rule.Wants(version))
                : null;

        ObjectDescription? top =
            versions.Where(version => FindRule(version) is not null).MaxBy(ReplicaMark.StampOf, StringComparer.Ordinal);
        if (attempt.SparesOthers || FindRule(current) is not null || top is null || !history.MayLag(attempt.Change, top))
        {
            return false;
        }

        // The stamps already keep an older version from replacing a replica that this target has received.
        ReplicationRule sending = FindRule(top)!;
        string key = sending.KeyAtTarget(top.Key);
        TargetObject copy = attempt.Answers[key] = await AskAsync(attempt, key, cancellationToken);
        return copy.OwnMark is null
            && history.IsNewer(copy, attempt.Change, top, ReplicaMark.Of(target, sending, top), time.GetUtcNow());
    }

    private async Task UpdateAsync(
        Attempt attempt, List<ObjectDescription> versions, ObjectDescription? current, CancellationToken cancellationToken)
    {
        // Step (3) sends a current null version. Sending it in step (2) as well would cost a third round trip.
        bool hasCurrentNull = current is { Version.IsNull: true } && versions.Remove(current);
        ExceptionDispatchInfo? refusal = null;
        List<string> failed = [];
        foreach (ObjectDescription version in versions.OrderBy(ReplicaMark.StampOf, StringComparer.Ordinal)) // (2)
        {
            try
            {
                await CopyAsync(attempt, version, mayGoBack: false, cancellationToken, isCurrent: ReferenceEquals(version, current));
            }
            catch (Exception failure) when (IsAboutKey(failure))
            {
                refusal = ExceptionDispatchInfo.Capture(failure);
                failed.Add(version.Version.ToString());
            }
        }

        try
        {
            if (current is not { IsDeleteMarker: false }) // (3)
            {
                await DeleteAsync(attempt, isMarked: current is not null, cancellationToken);
            }
            else if (attempt.Change.HasRemoval || attempt.Overwrites || hasCurrentNull || IsOvertaken(attempt, versions, current))
            {
                // The stamp of a null version is only a time, which can be earlier than the stamp of the version that it replaced.
                await CopyAsync(attempt, current, mayGoBack: true, cancellationToken);
            }
        }
        catch (Exception failure) when (IsAboutKey(failure))
        {
            // As after a removal, the retry must bring the current version whatever else it sends.
            failed.AddRange(hasCurrentNull ? [current!.Version.ToString()] : []);
            attempt.Outcome.Rest = attempt.Change with { Versions = [.. failed], HasRemoval = true };
            throw;
        }

        attempt.Outcome.Rest = refusal is null ? null : attempt.Change with { Versions = [.. failed], HasRemoval = false };
        refusal?.Throw();
    }

    private async Task<S3ObjectPage> ListAsync(string after, CancellationToken cancellationToken)
    {
        S3ListQuery query = new() { StartAfter = after.Length == 0 ? null : after, MaxKeys = ListedAtOnce };
        while (true)
        {
            using CancellationTokenSource limit = StartTimeout(cancellationToken);
            S3ObjectPage page = await client.ListObjectsAsync(target.TargetBucket, query, limit.Token);
            if (page.Objects.Count > 0 || string.IsNullOrEmpty(page.ContinuationToken))
            {
                return page;
            }

            // Delete markers can leave a page empty although keys follow, and the caller continues after the last key.
            query = query with { ContinuationToken = page.ContinuationToken };
        }
    }

    /// <summary>Whether an older version is now on top at the target, and no later change will send the current one.</summary>
    /// <remarks>
    /// The older version has changed its tags, was quarantined, or has come late from another site or a migration. A date in the
    /// future shows a wrong clock, and thus not that a change follows.
    /// </remarks>
    private bool IsOvertaken(Attempt attempt, List<ObjectDescription> sent, ObjectDescription current) =>
        attempt.Outcome.Arrived.Count > 0 && !sent.Contains(current)
        && (current.WrittenByClient < attempt.Change.WrittenAt
            || (attempt.Change is { IsListed: true } or { Error: not null } && !attempt.Change.Precedes(current.WrittenByClient))
            || current.WrittenByClient.IsAheadOf(time.GetUtcNow(), ReplicationWorker.LogDelay));

    private static long ComputeMemoryBytes(long bytesPerSecond, NodeSizing sizing)
    {
        long full = (long)sizing.ScaleWorkers(MaxLargeKeys) * PartBytes;
        return bytesPerSecond > 0 && bytesPerSecond < full / MaxQueuedSeconds
            ? bytesPerSecond * MaxQueuedSeconds
            : full;
    }

    private static bool IsAbsent(ObjectError error) =>
        error is ObjectError.NoSuchKey or ObjectError.NoSuchVersion or ObjectError.VersionIsDeleteMarker;

    private static TimeSpan GetTimeout(long bytes) => ResponseTimeout + TimeSpan.FromSeconds(bytes / SlowestBytesPerSecond);

    private static CancellationTokenSource StartTimeout(CancellationToken cancellationToken)
    {
        var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(ResponseTimeout);
        return limit;
    }

    private async ValueTask<MemoryLease?> ReserveAsync(long bytes, bool isRetry, CancellationToken cancellationToken)
    {
        bytes = Math.Min(bytes, _memory.CapacityBytes / MaxLargeKeys);
        MemoryShare fallback = isRetry ? _retryMemory : _memory;
        return _memory.TryReserve(bytes) ?? await fallback.TryReserveAsync(bytes, Timeout.InfiniteTimeSpan, cancellationToken);
    }

    private async Task DeleteAsync(Attempt attempt, bool isMarked, CancellationToken cancellationToken)
    {
        // The rules are sorted by priority. For each key at the target, the first matching rule applies.
        string from = attempt.Change.Key;
        IEnumerable<ReplicationRule> deciding = attempt.Rules.Where(rule => rule.Covers(from)).DistinctBy(rule => rule.KeyAtTarget(from));
        foreach (ReplicationRule rule in deciding.Where(rule => isMarked ? rule.SendsMarkers : rule.SendsRemovals))
        {
            string key = rule.KeyAtTarget(from);

            // If this node stalls while it asks, another node may replicate a new object. So the key is read again before the delete.
            if (await AskAsync(attempt, key, cancellationToken) is { OwnMark: not null, IsWhole: true }
                && await FindAsync(from, null, cancellationToken) is not { IsDeleteMarker: false })
            {
                using CancellationTokenSource limit = StartTimeout(cancellationToken);
                await client.DeleteObjectAsync(target.TargetBucket, key, limit.Token);
                attempt.Outcome.SentDeletes++;
            }
        }
    }

    /// <summary>(1) Asks the target for the object in the place of a replica.</summary>
    private async Task<TargetObject> AskAsync(string key, string from, CancellationToken cancellationToken)
    {
        using CancellationTokenSource limit = StartTimeout(cancellationToken);
        try
        {
            return new(await client.DescribeObjectAsync(target.TargetBucket, key, limit.Token), ReplicaMark.SourceOf(target, from));
        }
        catch (S3Exception refusal) when (refusal is { Status: HttpStatusCode.BadRequest, IsTransient: false })
        {
            // The response to a HEAD has no body that would name the cause.
            throw new DataUnavailableException(
                "the target refuses a HEAD for this key with 400; if it has an object with SSE-C there, move or delete that object");
        }
    }

    private async Task<TargetObject> AskAsync(Attempt attempt, string key, CancellationToken cancellationToken) =>
        attempt.Answers.Remove(key, out TargetObject? known) ? known : await AskAsync(key, attempt.Change.Key, cancellationToken);

    private async Task CopyAsync(
        Attempt attempt, ObjectDescription version, bool mayGoBack, CancellationToken cancellationToken, bool isCurrent = false)
    {
        ReplicaOutcome outcome = attempt.Outcome;
        if (version.IsDeleteMarker
            || ReplicaMark.IsReplica(target.Bucket, version)
            || Array.Find(attempt.Rules, rule => rule.Wants(version)) is not { } rule)
        {
            return;
        }

        var mark = ReplicaMark.Of(target, rule, version);
        TargetObject copy = await AskAsync(attempt, rule.KeyAtTarget(version.Key), cancellationToken);
        ReplicaMark? held = copy.OwnMark;
        if (held?.Id == mark.Id && copy.Found!.Length == version.Size && copy.IsWhole
            && (!attempt.Change.IsListed || version.Size == 0 || await IsReadableAsync(rule.KeyAtTarget(version.Key), cancellationToken)))
        {
            await CheckEncryptionAsync(rule, version, cancellationToken);
            outcome.Arrived.Add(mark.Id);
            return;
        }

        // After a restore, a client's new version can have a lower stamp than a replica that was written under a wrong clock.
        bool isMisdated = isCurrent && !attempt.Change.IsListed && held?.Birth?.IsAheadOf(time.GetUtcNow()) == true;
        if (held is null
            ? attempt.SparesOthers && copy.Found is not null
            : held.IsAfter(mark.Stamp) && !isMisdated
                && !(mayGoBack && (rule.SendsRemovals || attempt.Overwrites || version.Version.IsNull)))
        {
            return;
        }

        ObjectResult<ObjectReader> opened = await store.OpenAsync(target.Bucket, version.Key, version.Version, cancellationToken);
        await using ObjectReader? reader = opened.Value;

        // If the version was removed or replaced in the meantime, a later change reports that.
        if (!IsAbsent(opened.Error) && ReplicaMark.Of(target, rule, opened.Demand().Description) == mark)
        {
            if (ObjectEncryption.Open(reader!.Description.Encryption, customerKey: null) is not ObjectError.None and var error)
            {
                throw new DataUnavailableException($"the object cannot be decrypted at the source: {error}");
            }

            await UploadAsync(reader, rule, mark, cancellationToken);
            await CheckEncryptionAsync(rule, version, cancellationToken);
            outcome.Arrived.Add(mark.Id);
            outcome.SentVersions++;
            outcome.SentBytes += version.Size;
        }
    }

    /// <summary>Reads the last byte of a copy, because its record can outlive its data.</summary>
    private async Task<bool> IsReadableAsync(string key, CancellationToken cancellationToken)
    {
        using CancellationTokenSource limit = StartTimeout(cancellationToken);
        S3Request request = new S3Request(HttpMethod.Get, target.TargetBucket, key)
            .WithHeaders([new("range", "bytes=-1"), new(ReplicaHeaders.Probe, "true")]);
        try
        {
            using S3Object read = await client.OpenObjectAsync(request, limit.Token);
            await read.Content.ReadExactlyAsync(new byte[1], limit.Token);
            return true;
        }
        catch (S3Exception refusal) when (refusal.Code != "SlowDown")
        {
            // Other refusals say nothing about the data. For example, a copy in an archive class cannot be read.
            return refusal.Status is not (HttpStatusCode.InternalServerError or HttpStatusCode.ServiceUnavailable);
        }
    }

    /// <summary>Some servers accept the header for encryption and ignore it. Such a target fails until it encrypts.</summary>
    private async Task CheckEncryptionAsync(ReplicationRule rule, ObjectDescription version, CancellationToken cancellationToken)
    {
        if (version.Encryption is null || _keepsEncryption)
        {
            return;
        }

        using CancellationTokenSource limit = StartTimeout(cancellationToken);
        string key = rule.KeyAtTarget(version.Key);
        S3ObjectDescription? copy = await client.DescribeObjectAsync(target.TargetBucket, key, limit.Token);
        _keepsEncryption = copy is { IsEncrypted: false }
            ? throw new InvalidDataException(
                $"the target ignores x-amz-server-side-encryption and has stored {key} unencrypted; delete that copy")
            : copy is not null;
    }

    /// <remarks>The label of the class is not in the mark, or each transition would send the object again.</remarks>
    private async Task UploadAsync(ObjectReader reader, ReplicationRule rule, ReplicaMark mark, CancellationToken cancellationToken)
    {
        string storageClass = reader.Description.StorageClass;
        if (rule.StorageClass is null && StorageClasses.IsLabel(storageClass))
        {
            try
            {
                await TransferAsync(reader, rule with { StorageClass = storageClass }, mark, cancellationToken);
                return;
            }
            catch (S3Exception refusal) when (refusal.Code == "InvalidStorageClass")
            {
                // A copy in the target's default class protects the data just as well.
            }
        }

        await TransferAsync(reader, rule, mark, cancellationToken);
    }

    private async Task TransferAsync(
        ObjectReader reader, ReplicationRule rule, ReplicaMark mark, CancellationToken cancellationToken)
    {
        (long size, string key) = (reader.Description.Size, rule.KeyAtTarget(reader.Description.Key));
        IAsyncEnumerable<ReadOnlyMemory<byte>> parts = ReadPartsAsync(reader, cancellationToken);
        bool isSinglePart = size <= PartBytes;
        if (isSinglePart)
        {
            // The mark of such a copy includes its ETag, so the content has to be read before the headers can be built.
            ReadOnlyMemory<byte>[] content = await parts.ToArrayAsync(cancellationToken);
            mark = mark with { ETag = S3Client.ComputeETag(content[0].Span) };
            parts = content.ToAsyncEnumerable();
        }

        List<KeyValuePair<string, string>> headers = rule.Describe(reader.Description);
        headers.Add(new(ReplicaMark.Header, mark.ToString()));
        headers.Add(new(ReplicaHeaders.Kind, ReplicaHeaders.Delivery));
        await _transfer.SendAsync(key, headers, size, parts, cancellationToken);
        if (isSinglePart)
        {
            return;
        }

        // The ETags of the parts do not prove that the target has joined them into the object.
        TargetObject copy = await AskAsync(key, reader.Description.Key, cancellationToken);
        if (copy.OwnMark is not { } held || (held.Id == mark.Id && copy.Found!.Length != size))
        {
            throw new InvalidDataException("the target confirmed an upload, but the object it reports differs from the one that was sent");
        }
    }

    /// <summary>Reads all parts into the same buffer, one after another. An empty object has one empty part.</summary>
    private async IAsyncEnumerable<ReadOnlyMemory<byte>> ReadPartsAsync(
        ObjectReader reader, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        // The buffer is not pooled, because a request that was abandoned may still read it.
        byte[] buffer = GC.AllocateUninitializedArray<byte>(Transfer.ComputePartBytes(reader.Description.Size, PartBytes));
        long offset = 0;
        do
        {
            yield return await ReadAsync(reader, offset, buffer, cancellationToken);
            offset += buffer.Length;
        }
        while (offset < reader.Description.Size);
    }

    /// <summary>Waits until the bandwidth limit allows another part, and then reads it.</summary>
    private async Task<ReadOnlyMemory<byte>> ReadAsync(ObjectReader reader, long offset, byte[] buffer, CancellationToken cancellationToken)
    {
        int length = (int)Math.Min(buffer.Length, reader.Description.Size - offset);
        if (target.BytesPerSecond > 0)
        {
            TimeSpan wait;
            lock (_gate)
            {
                DateTimeOffset now = time.GetUtcNow();
                wait = _paidUntil > now ? _paidUntil - now : TimeSpan.Zero;
                _paidUntil = now + wait + TimeSpan.FromSeconds((double)length / target.BytesPerSecond);
            }

            await Task.Delay(wait, time, cancellationToken);
        }

        using MemoryStream stream = new(buffer);
        var writer = PipeWriter.Create(stream, new StreamPipeWriterOptions(MemoryPool<byte>.Shared, leaveOpen: true));
        reader.CheckReads();
        await reader.CopyToAsync(writer, offset, length, cancellationToken);
        await writer.CompleteAsync();
        return stream.Position == length
            ? buffer.AsMemory(0, length)
            : throw new DataUnavailableException("the object could not be read completely at the source");
    }

    private sealed record Attempt(ReplicationRule[] Rules, KeyChange Change, ReplicaOutcome Outcome, bool SparesOthers)
    {
        /// <summary>What the search for a newer copy has learned. Each answer saves the next request for its key.</summary>
        public Dictionary<string, TargetObject> Answers { get; } = [];

        public bool Overwrites => Change.Purpose == KeyPurpose.Overwrite;
    }
}
