using System.Buffers;
using System.Collections.Concurrent;
using System.IO.Pipelines;
using System.Net;
using System.Runtime.ExceptionServices;
using Cairn.Client.S3;
using Cairn.Objects;
using Cairn.Objects.Encryption;
using Cairn.Objects.Engine.Data;
using Cairn.Objects.Store;
using Cairn.Objects.Versions;
using Cairn.Primitives.Ids;
using Cairn.Telemetry;

namespace Cairn.Delivery.Replication;

/// <summary>Brings a key of a target to what the rules say of it.</summary>
/// <remarks>
/// Steps: (1) ask the target which version it has; (2) send the changed versions that are newer, the oldest first; (3) if the key is
/// deleted here, or an older version is current again, have the target follow.
/// Invariants: it acts on what is so now, so changes may come twice and in any order. It deletes only what came from this key.
/// Concurrency: several keys at once, never one twice.
/// </remarks>
internal sealed class ReplicaSender(ObjectStore store, RemoteTarget target, S3Client client, TimeProvider time)
{
    /// <summary>A part is held in memory, so that it can be signed and its ETag checked.</summary>
    private const int PartBytes = 8 << 20;

    private const int MostParts = 10_000;
    private const int LongestReason = 200;

    /// <summary>A request may take as long as its body needs at this rate, beside the time for the answer.</summary>
    private const double SlowestBytesPerSecond = 16 << 10;

    private static readonly TimeSpan AnswerTime = TimeSpan.FromSeconds(30);

    private readonly Lock _gate = new();
    private DateTimeOffset _paidUntil;
    private volatile bool _keepsEncryption;

    /// <summary>What the target is known to have: the id of a mark, and the bytes sent for it; null where none had to be.</summary>
    public ConcurrentQueue<(ulong Id, long? Bytes)> Arrived { get; } = new();

    /// <summary>The keys that were deleted there.</summary>
    public ConcurrentQueue<string> Deleted { get; } = new();

    public static string Describe(Exception failure) => LiveText.Cut(
        failure is OperationCanceledException ? "it did not respond in time"
        : failure is HttpRequestException ? failure.GetBaseException().Message
        : failure.Message,
        LongestReason)!;

    /// <summary>A request that the target finds wrong is wrong by its object; all else would happen to every key.</summary>
    public static bool IsAboutKey(Exception failure) => failure is DataUnavailableException
        or S3Exception
        {
            Status: HttpStatusCode.BadRequest or HttpStatusCode.RequestEntityTooLarge or HttpStatusCode.NotImplemented,
            IsTransient: false,
        };

    public async Task SendAsync(ReplicationRule[] rules, KeyChange change, CancellationToken cancellationToken)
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

        // The current version may be a copy of the target's own object, which older versions of ours must not cover.
        bool sparesOthers = current is not null && ReplicaMark.IsReplica(target.Bucket, current);
        ExceptionDispatchInfo? refusal = null;
        foreach (ObjectDescription version in versions.OrderBy(ReplicaMark.StampOf, StringComparer.Ordinal)) // (2)
        {
            try
            {
                await CopyAsync(rules, version, mayGoBack: false, sparesOthers, cancellationToken);
            }
            catch (Exception failure) when (IsAboutKey(failure))
            {
                refusal = ExceptionDispatchInfo.Capture(failure);
            }
        }

        if (current is not { IsDeleteMarker: false }) // (3)
        {
            await DeleteAsync(rules, change.Key, isMarked: current is not null, cancellationToken);
        }
        else if (change.HasRemoval || (current.Version.IsNull && versions.Contains(current)))
        {
            // A new null version has the stamp of its clock alone, which may be behind that of the one it replaced.
            await CopyAsync(rules, current, mayGoBack: true, sparesOthers, cancellationToken);
        }

        refusal?.Throw();
    }

    public async Task<S3ObjectPage> ListAsync(string after, int count, CancellationToken cancellationToken)
    {
        using CancellationTokenSource limit = Limit(0, cancellationToken);
        S3ListQuery query = new() { StartAfter = after.Length == 0 ? null : after, MaxKeys = count };
        return await client.ListObjectsAsync(target.TargetBucket, query, limit.Token);
    }

    /// <returns>Null only when the store is certain that there is none.</returns>
    public async ValueTask<ObjectDescription?> FindAsync(string key, VersionId? version, CancellationToken cancellationToken)
    {
        ObjectResult<ObjectDescription> found = await store.DescribeAsync(target.Bucket, key, version, cancellationToken);
        return IsAbsent(found.Error) ? found.Value : found.Demand();
    }

    private static bool IsAbsent(ObjectError error) =>
        error is ObjectError.NoSuchKey or ObjectError.NoSuchVersion or ObjectError.VersionIsDeleteMarker;

    private static CancellationTokenSource Limit(long bytes, CancellationToken cancellationToken)
    {
        var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(AnswerTime + TimeSpan.FromSeconds(bytes / SlowestBytesPerSecond));
        return limit;
    }

    private async Task DeleteAsync(ReplicationRule[] rules, string from, bool isMarked, CancellationToken cancellationToken)
    {
        // The rules come by priority, and the first for a key at the target decides.
        IEnumerable<ReplicationRule> deciding = rules.Where(rule => rule.Covers(from)).DistinctBy(rule => rule.KeyAtTarget(from));
        foreach (ReplicationRule rule in deciding.Where(rule => isMarked ? rule.SendsMarkers : rule.SendsRemovals))
        {
            string key = rule.KeyAtTarget(from);
            if ((await AskAsync(key, from, cancellationToken)).Mark is not null)
            {
                using CancellationTokenSource limit = Limit(0, cancellationToken);
                await client.DeleteObjectAsync(target.TargetBucket, key, limit.Token);
                Deleted.Enqueue(key);
            }
        }
    }

    /// <summary>(1) The mark of the target's object, if that came from a key here, and whether its bytes are as the mark says.</summary>
    /// <returns>No size where the target has no such object.</returns>
    private async Task<(ReplicaMark? Mark, long? Size, bool IsWhole)> AskAsync(string key, string from, CancellationToken cancellationToken)
    {
        using CancellationTokenSource limit = Limit(0, cancellationToken);
        S3ObjectDescription? held = await client.DescribeObjectAsync(target.TargetBucket, key, limit.Token);
        return ReplicaMark.Parse(held?.Metadata.GetValueOrDefault(ReplicaMark.Name)) is { } mark
            && mark.Source == ReplicaMark.SourceOf(target, from)
                ? (mark, held!.Length, mark.ETag.Length == 0 || held.HasOpaqueETag
                    || mark.ETag.Equals(held.ETag.Trim('"'), StringComparison.OrdinalIgnoreCase))
                : (null, held?.Length, false);
    }

    private async Task CopyAsync(
        ReplicationRule[] rules, ObjectDescription version, bool mayGoBack, bool sparesOthers, CancellationToken cancellationToken)
    {
        if (version.IsDeleteMarker
            || ReplicaMark.IsReplica(target.Bucket, version)
            || Array.Find(rules, rule => rule.Wants(version)) is not { } rule)
        {
            return;
        }

        var mark = ReplicaMark.Of(target, rule, version);
        (ReplicaMark? held, long? size, bool isWhole) = await AskAsync(rule.KeyAtTarget(version.Key), version.Key, cancellationToken);
        if (held?.Id == mark.Id && size == version.Size && isWhole)
        {
            await CheckEncryptionAsync(rule, version, cancellationToken);
            Arrived.Enqueue((mark.Id, null));
            return;
        }

        if (held is null
            ? sparesOthers && size is not null
            : held.IsAfter(mark.Stamp) && !(mayGoBack && (rule.SendsRemovals || version.Version.IsNull)))
        {
            return;
        }

        ObjectResult<ObjectReader> opened = await store.OpenAsync(target.Bucket, version.Key, version.Version, cancellationToken);
        await using ObjectReader? reader = opened.Value;

        // What was removed or replaced since is told by a later change.
        if (!IsAbsent(opened.Error) && ReplicaMark.Of(target, rule, opened.Demand().Description) == mark)
        {
            if (ObjectEncryption.Open(reader!.Description.Encryption, customerKey: null) is not ObjectError.None and var error)
            {
                throw new DataUnavailableException($"the object cannot be decrypted at the source: {error}");
            }

            await UploadAsync(reader, rule, mark, cancellationToken);
            await CheckEncryptionAsync(rule, version, cancellationToken);
            Arrived.Enqueue((mark.Id, version.Size));
        }
    }

    /// <summary>Some servers accept the header for encryption and ignore it. Such a target fails until it encrypts.</summary>
    private async Task CheckEncryptionAsync(ReplicationRule rule, ObjectDescription version, CancellationToken cancellationToken)
    {
        if (version.Encryption is null || _keepsEncryption)
        {
            return;
        }

        using CancellationTokenSource limit = Limit(0, cancellationToken);
        string key = rule.KeyAtTarget(version.Key);
        S3ObjectDescription? copy = await client.DescribeObjectAsync(target.TargetBucket, key, limit.Token);
        _keepsEncryption = copy is { IsEncrypted: false }
            ? throw new InvalidDataException(
                $"the target ignores x-amz-server-side-encryption and has stored {key} unencrypted; delete that copy")
            : copy is not null;
    }

    private async Task UploadAsync(ObjectReader reader, ReplicationRule rule, ReplicaMark mark, CancellationToken cancellationToken)
    {
        (long size, string key) = (reader.Description.Size, rule.KeyAtTarget(reader.Description.Key));
        int partBytes = (int)Math.Min(size, Math.Max(PartBytes, (size / MostParts) + 1));
        List<KeyValuePair<string, string>> headers = rule.Describe(reader.Description);

        // Not from a pool: a request that was given up may still read it.
        byte[] buffer = GC.AllocateUninitializedArray<byte>(partBytes);
        if (size <= PartBytes)
        {
            ReadOnlyMemory<byte> whole = await ReadAsync(reader, 0, buffer, cancellationToken);
            headers.Add(new(ReplicaMark.Header, (mark with { ETag = S3Client.ComputeETag(whole.Span) }).ToString()));
            using CancellationTokenSource limit = Limit(size, cancellationToken);
            await client.PutVerifiedAsync(target.TargetBucket, key, whole, headers, limit.Token);
            return;
        }

        headers.Add(new(ReplicaMark.Header, mark.ToString()));
        using CancellationTokenSource begin = Limit(0, cancellationToken);
        S3Upload upload = await client.CreateUploadAsync(target.TargetBucket, key, headers, begin.Token);
        try
        {
            List<string> tags = [];
            for (long offset = 0; offset < size; offset += partBytes)
            {
                ReadOnlyMemory<byte> part = await ReadAsync(reader, offset, buffer, cancellationToken);
                using CancellationTokenSource limit = Limit(part.Length, cancellationToken);
                tags.Add(await client.UploadVerifiedAsync(upload, tags.Count + 1, part, limit.Token));
            }

            using CancellationTokenSource end = Limit(partBytes, cancellationToken);
            await client.CompleteUploadAsync(upload, tags, end.Token);
        }
        catch (Exception) when (!cancellationToken.IsCancellationRequested)
        {
            // The first failure is the one to tell of.
            using CancellationTokenSource limit = Limit(0, cancellationToken);
            await Task.WhenAny(client.AbortUploadAsync(upload, limit.Token));
            throw;
        }

        (ReplicaMark? held, long? heldSize, _) = await AskAsync(key, reader.Description.Key, cancellationToken);
        if (held is null || (held.Id == mark.Id && heldSize != size))
        {
            throw new InvalidDataException("the target confirmed an upload, but does not show the object as it was sent");
        }
    }

    /// <summary>Reads the next part, when the limit of bandwidth lets it go.</summary>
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
}
