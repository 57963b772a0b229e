using Cairn.Objects.Buckets;
using Cairn.Objects.Records;
using Cairn.Objects.Versions;
using Cairn.Primitives.Clocks;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Writes;

/// <summary>Follows what another store changed about a version that it handed over: headers, tags, retention and legal hold.</summary>
/// <remarks>
/// The data and the place of the version stay. What locks it here is not loosened by more than a request to do so could:
/// the same rules hold as in VersionLocker.
/// </remarks>
internal sealed class OriginChanger(BucketWrites buckets, VersionChanger changer, TimeProvider time)
{
    /// <param name="request">Everything that the version has now in the other store; its origin says nothing here.</param>
    /// <param name="version">The version.</param>
    /// <param name="endsRetention">Where the request has no retention: the other store says that there is none.</param>
    /// <param name="bypassesGovernance">As for Retention.AllowsChange.</param>
    /// <param name="cancellationToken">The change may or may not take effect.</param>
    public async ValueTask<ObjectResult<ObjectDescription>> ChangeAsync(
        PutRequest request, VersionId version, bool endsRetention, bool bypassesGovernance, CancellationToken cancellationToken)
    {
        ObjectResult<BucketDescription> bucket = await buckets.FindAsync(request.Bucket, cancellationToken);
        bool isLocked = request.Retention is not null || request.LegalHold == true;
        return !bucket.IsOk ? bucket.Error
            : isLocked && bucket.Value.Lock is null ? ObjectError.NoObjectLock
            : isLocked && version.IsNull ? ObjectError.NullVersion
            : await changer.ChangeAsync(bucket.Value, request.Key, version, Apply, cancellationToken);

        ObjectResult<VersionRecord> Apply(FoundVersion found)
        {
            // A client may have replaced the null version since the migration looked at it. Its object must not get the mark.
            if (VersionOrigin.HasMigrationMark(request.Metadata) && !VersionOrigin.HasMigrationMark(found.Record.Metadata))
            {
                return ObjectError.PreconditionFailed;
            }

            RecordFields fields = found.Record.Fields;
            if (request.Retention is not null || endsRetention)
            {
                if (fields.Retention is { } present && !present.AllowsChange(request.Retention, time.GetExpiryTime(), bypassesGovernance))
                {
                    return ObjectError.VersionLocked;
                }

                fields = fields.WithRetention(request.Retention);
            }

            fields = request.LegalHold is null || version.IsNull ? fields : fields.WithLegalHold(request.LegalHold);
            return found.Record with { Metadata = request.Metadata, Tags = request.Tags, Fields = fields };
        }
    }
}
