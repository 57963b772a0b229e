using Cairn.Cluster.Transport;
using Cairn.Objects.Buckets;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Records;
using Cairn.Objects.Sites;
using Cairn.Objects.Versions;
using Cairn.Primitives.Clocks;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Writes;

/// <summary>Stores versions that were made in another store under their own ids and dates, and finds them by these ids.</summary>
/// <remarks>
/// Purpose: a store that replicates into this one names versions by the ids that it gave them, whatever happens to them later.
/// Invariants: such a version is written by a read-modify-write, once, and never replaces another one; only the null version gives
/// way to a younger null version. Its birth is its date, and the ballot it is accepted under is above that: so whatever is written
/// here later is younger.
/// See: VersionOrigin for where a version stands, docs/formats/records.md for how its id is kept.
/// </remarks>
internal sealed class OriginWriter(
    RegisterQuorum registers,
    ObjectWrites writes,
    KeyVersions versions,
    BucketWrites buckets,
    VersionRequirement requirement,
    HybridClock clock,
    TimeProvider time)
{
    /// <summary>
    /// How long a version waits until its date has come: clocks that are synchronized differ by less. Taken before, it would be
    /// younger than what is written here next.
    /// </summary>
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(5);

    /// <summary>Whether the version can be taken, asked before its bytes are read.</summary>
    /// <returns>None; PreconditionFailed: it is here; VersioningRequired, NodesOutdated, DateAhead or a quorum error.</returns>
    public async ValueTask<ObjectError> CheckAsync(
        BucketDescription bucket, string key, VersionOrigin origin, CancellationToken cancellationToken)
    {
        ObjectError error = await AllowAsync(bucket, origin, cancellationToken);
        error = error == ObjectError.None ? await AwaitDateAsync(origin, cancellationToken) : error;
        if (error != ObjectError.None)
        {
            return error;
        }

        ObjectResult<ResolvedRegister> read = await registers.ReadAsync(
            RegisterNames.OfObject(bucket.Id, key), origin.Slot, withInline: false, cancellationToken);
        error = read.Error != ObjectError.None ? read.Error : Judge(read.Value!, origin.RaiseAbove(read.Value!.Current, time));

        // The same id with another date would have another slot.
        return error == ObjectError.None ? await CheckIdAsync(bucket, key, origin, cancellationToken) : error;
    }

    /// <summary>Checks a single upload of a version. The request must have an origin.</summary>
    /// <returns>As CheckAsync.</returns>
    public async ValueTask<ObjectError> CheckPutAsync(BucketDescription bucket, PutRequest request, CancellationToken cancellationToken) =>
        await AllowsMarkAsync(request, cancellationToken)
            ? await CheckAsync(bucket, request.Key, request.Origin!, cancellationToken)
            : ObjectError.NodesOutdated;

    /// <summary>Checks a multipart upload before its parts are sent. The date of its origin is not known yet.</summary>
    /// <returns>As CheckAsync.</returns>
    public async ValueTask<ObjectError> CheckUploadAsync(BucketDescription bucket, PutRequest request, CancellationToken cancellationToken)
    {
        if (!await AllowsMarkAsync(request, cancellationToken))
        {
            return ObjectError.NodesOutdated;
        }

        ObjectError error = await AllowAsync(bucket, request.Origin!, cancellationToken);
        return error == ObjectError.None ? await CheckIdAsync(bucket, request.Key, request.Origin!, cancellationToken) : error;
    }

    /// <summary>Commits a version that was checked.</summary>
    /// <param name="bucket">The bucket.</param>
    /// <param name="key">The object.</param>
    /// <param name="draft">Record and data; its place is set here.</param>
    /// <param name="origin">What the other store says.</param>
    /// <returns>The value; PreconditionFailed: it is here already; or a quorum error.</returns>
    public async ValueTask<ObjectResult<RegisterValue>> WriteAsync(
        BucketDescription bucket, string key, RegisterDraft draft, VersionOrigin origin)
    {
        RegisterDraft dated = RecordDates.AddCreated(draft with { Slot = origin.Slot, OwnBirth = origin.Birth }, origin.RecordedDate);
        VersionOrigin placed = origin;
        ObjectResult<RegisterValue?> written = await writes.MutateAsync(
            bucket,
            key,
            origin.Slot,
            condition: null,
            state =>
            {
                placed = origin.RaiseAbove(state.Current, time);
                ObjectError error = Judge(state, placed);
                return error != ObjectError.None ? MutationDecision.Stop(error)
                    : placed != origin ? MutationDecision.Stop(ObjectError.Conflict)
                    : MutationDecision.Accept(dated);
            },
            CancellationToken.None);
        if (written.Error == ObjectError.Conflict && placed != origin)
        {
            // The raised version needs another slot and a ballot above its birth. It is not raised again.
            clock.Observe(placed.Birth);
            return await WriteAsync(bucket, key, draft, placed);
        }

        return new ObjectResult<RegisterValue>(written.Error, written.Value);
    }

    /// <summary>Puts a delete marker that was made in another store.</summary>
    /// <returns>As CheckAsync; a marker that is here already is a success.</returns>
    public async ValueTask<ObjectResult<DeleteReceipt>> PutMarkerAsync(
        BucketRef bucketRef, string key, VersionOrigin origin, CancellationToken cancellationToken)
    {
        ObjectResult<BucketDescription> bucket = await buckets.FindAsync(bucketRef, cancellationToken);
        if (!bucket.IsOk)
        {
            return bucket.Error;
        }

        ObjectError error = bucket.Value.ShowsVersions()
            ? await CheckAsync(bucket.Value, key, origin, cancellationToken)
            : ObjectError.VersioningRequired;
        VersionId slot = origin.Slot;
        if (error == ObjectError.None)
        {
            VersionRecord marker = VersionRecord.DeleteMarker with { Fields = RecordFields.None.WithOrigin(origin.Id) };
            ObjectResult<RegisterValue> written = await WriteAsync(
                bucket.Value, key, new RegisterDraft { Body = VersionRecordCodec.Encode(marker) }, origin);
            slot = written.Value?.Slot ?? slot;
            error = await buckets.ExplainAsync(bucket.Value, written.Error, cancellationToken);
        }

        return error is ObjectError.None or ObjectError.PreconditionFailed
            ? new DeleteReceipt(slot, IsDeleteMarker: true, IsVersioned: true)
            : error;
    }

    /// <summary>The version that has this id from another store.</summary>
    /// <returns>Its id here; NoSuchVersion, NoSuchBucket or ReadQuorumLost.</returns>
    public async ValueTask<ObjectResult<VersionId>> FindAsync(
        BucketRef bucketRef, string key, Guid id, CancellationToken cancellationToken)
    {
        ObjectResult<BucketDescription> bucket = await buckets.FindAsync(bucketRef, cancellationToken);
        if (!bucket.IsOk)
        {
            return bucket.Error;
        }

        // The current version is asked for most, and takes one round trip.
        ulong incarnation = VersionOrigin.IncarnationOf(id);
        ObjectResult<ResolvedRegister> read = await registers.ReadAsync(
            RegisterNames.OfObject(bucket.Value.Id, key), slot: null, withInline: false, cancellationToken);
        if (read.Error != ObjectError.None || (read.Value!.Current is { } current && IsWanted(current)))
        {
            return read.Error != ObjectError.None ? read.Error : read.Value!.Current!.Slot;
        }

        ObjectResult<RegisterValue?> found = await versions.FindAsync(
            bucket.Value.Id, key, IsWanted, oldest: Ballot.Zero, cancellationToken);
        return found.Error != ObjectError.None ? found.Error
            : found.Value is null ? ObjectError.NoSuchVersion
            : found.Value.Slot;

        bool IsWanted(RegisterValue value) =>
            value.Slot.Birth.Incarnation == incarnation && VersionRecordCodec.DecodeHead(value.Body.Span).Origin == id;
    }

    /// <summary>Whether a version can have its slot: PreconditionFailed when it, or a younger null version, is there.</summary>
    public static ObjectError Judge(RegisterValue? present, VersionId slot, Ballot birth) =>
        present is null || (slot.IsNull && present.Birth < birth) ? ObjectError.None : ObjectError.PreconditionFailed;

    /// <summary>Returns the place of a version whose upload is being completed, once its date has come.</summary>
    /// <returns>The origin with its final birth, or DateAhead.</returns>
    public async ValueTask<ObjectResult<VersionOrigin>> PlaceAsync(
        VersionOrigin origin, RegisterValue? current, CancellationToken cancellationToken)
    {
        ObjectError error = await AwaitDateAsync(origin, cancellationToken);
        VersionOrigin placed = origin.RaiseAbove(current, time);
        if (error != ObjectError.None || IsOrderUnknown(placed, current))
        {
            return ObjectError.DateAhead;
        }

        clock.Observe(placed.Birth);
        return placed;
    }

    private ObjectError Judge(ResolvedRegister state, VersionOrigin origin) =>
        IsOrderUnknown(origin, state.Slot) ? ObjectError.DateAhead : Judge(state.Slot, origin.Slot, origin.Birth);

    // A null version with a date in the future may be the older one. The source would take PreconditionFailed for success.
    private bool IsOrderUnknown(VersionOrigin origin, RegisterValue? present) =>
        origin.IsNullVersion && present is { Slot.IsNull: true } && RecordDates.GetCreated(present).IsAheadOf(time.GetUtcNow())
        && origin.Birth < present.Birth;

    /// <summary>Waits until the date of a version has come, so that what is written from then on is younger.</summary>
    /// <returns>None, or DateAhead: that takes too long.</returns>
    private async ValueTask<ObjectError> AwaitDateAsync(VersionOrigin origin, CancellationToken cancellationToken)
    {
        TimeSpan lead = clock.LeadOf(origin.Birth);
        if (lead > MaxWait)
        {
            return ObjectError.DateAhead;
        }

        if (lead > TimeSpan.Zero)
        {
            await Task.Delay(lead, time, cancellationToken);
        }

        // What is left is the count within a millisecond.
        clock.Observe(origin.Birth);
        return ObjectError.None;
    }

    // An older node would show the mark of a migration to every client.
    private async ValueTask<bool> AllowsMarkAsync(PutRequest request, CancellationToken cancellationToken) =>
        !VersionOrigin.HasMigrationMark(request.Metadata)
        || await requirement.EnsureAsync(ProtocolRange.WithMigrationMarks, cancellationToken) is null;

    /// <summary>Whether the bucket and all nodes can store the version. Only the null version needs no versioning.</summary>
    /// <returns>None, VersioningRequired or NodesOutdated.</returns>
    private async ValueTask<ObjectError> AllowAsync(BucketDescription bucket, VersionOrigin origin, CancellationToken cancellationToken) =>
        !bucket.ShowsVersions() && !origin.IsNullVersion ? ObjectError.VersioningRequired
        : await requirement.EnsureAsync(ProtocolRange.WithOrigins, cancellationToken) is not null ? ObjectError.NodesOutdated
        : ObjectError.None;

    private async ValueTask<ObjectError> CheckIdAsync(
        BucketDescription bucket, string key, VersionOrigin origin, CancellationToken cancellationToken)
    {
        if (origin.IsNullVersion)
        {
            return ObjectError.None;
        }

        ObjectResult<VersionId> present = await FindAsync(bucket.Name, key, origin.Id, cancellationToken);
        return present.IsOk ? ObjectError.PreconditionFailed
            : present.Error == ObjectError.NoSuchVersion ? ObjectError.None
            : present.Error;
    }
}
