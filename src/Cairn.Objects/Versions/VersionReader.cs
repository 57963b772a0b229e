using Cairn.Drives.Registers;
using Cairn.Objects.Buckets;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Engine.Data;
using Cairn.Objects.Records;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Versions;

/// <summary>Finds, describes and opens versions.</summary>
internal sealed class VersionReader(RegisterQuorum registers, DataStore data, BucketCatalog buckets, ObjectKeys keys)
{
    /// <summary>Times that a version may be superseded between its reading and the opening of its data.</summary>
    private const int MostOpenings = 8;

    public async ValueTask<ObjectResult<ObjectDescription>> DescribeAsync(
        BucketRef bucketRef, string key, VersionId? version, CancellationToken cancellationToken)
    {
        ObjectResult<BucketDescription> bucket = await buckets.FindAsync(bucketRef, cancellationToken);
        if (!bucket.IsOk)
        {
            return bucket.Error;
        }

        RegisterKey register = RegisterNames.OfObject(bucket.Value.Id, key);
        ObjectResult<FoundVersion> found = await FindAsync(
            register, version, withData: false, cancellationToken);
        return found.Value is not { } held
            ? found.Error
            : new ObjectResult<ObjectDescription>(
                found.Error, Descriptions.Of(key, held, bucket.Value.ShowsVersions()));
    }

    /// <summary>Finds a version and takes hold of its data. Dispose the reader.</summary>
    /// <remarks>
    /// A writer may supersede the version between the two, and drives then drop its data: what is current by now is
    /// found and opened instead. Data that cannot be had although its version stands is told by the first read.
    /// </remarks>
    /// <param name="bucketRef">The bucket.</param>
    /// <param name="key">The key.</param>
    /// <param name="version">The version, or null for the current one.</param>
    /// <param name="select">Chooses the bytes to hold. Without it, all are held.</param>
    /// <param name="known">The version as the same request has already found it, if it has.</param>
    /// <param name="cancellationToken">Leaves nothing open.</param>
    public async ValueTask<ObjectResult<ObjectReader>> OpenAsync(
        BucketRef bucketRef,
        string key,
        VersionId? version,
        RangeSelector? select,
        ObjectReader? known,
        CancellationToken cancellationToken)
    {
        ObjectResult<BucketDescription> bucket = await buckets.FindAsync(bucketRef, cancellationToken);
        if (!bucket.IsOk)
        {
            return bucket.Error;
        }

        RegisterKey register = RegisterNames.OfObject(bucket.Value.Id, key);
        ObjectResult<FoundVersion> found =
            known?.Register == register ? known.Version : await FindAsync(register, version, withData: true, cancellationToken);
        for (int opening = 1; found.Value is { } held; opening++)
        {
            // The reader gets its key through what it was opened with.
            ObjectDataReader? bytes =
                held.Record.Pieces.Count == 0 ? null : data.Open(register, held.Value, held.Record.Pieces, held.Encryption);
            ObjectReader reader = new(Descriptions.Of(key, held, bucket.Value.ShowsVersions()), register, held, bytes);
            bool isHandedOn = false;
            try
            {
                isHandedOn = !found.IsOk || await TryHoldAsync(reader, select, cancellationToken) || opening == MostOpenings;
                if (!isHandedOn)
                {
                    found = await FindAsync(register, version, withData: true, cancellationToken);
                    isHandedOn = found.IsOk && found.Value.Value.Ballot == held.Value.Ballot;
                }

                if (isHandedOn)
                {
                    return new ObjectResult<ObjectReader>(found.Error, reader);
                }
            }
            finally
            {
                if (!isHandedOn)
                {
                    await reader.DisposeAsync();
                }
            }
        }

        return found.Error;
    }

    /// <returns>
    /// The version; NoSuchKey or VersionIsDeleteMarker with the delete marker found in its place; or an error without.
    /// </returns>
    public async ValueTask<ObjectResult<FoundVersion>> FindAsync(
        RegisterKey register, VersionId? version, bool withData, CancellationToken cancellationToken)
    {
        ObjectResult<ResolvedRegister> read = await registers.ReadAsync(
            register, version, withInline: withData, cancellationToken);
        if (read.Error != ObjectError.None)
        {
            return read.Error;
        }

        RegisterValue? value = version is null ? read.Value!.Current : read.Value!.Slot;
        if (value is null)
        {
            return version is null ? ObjectError.NoSuchKey : ObjectError.NoSuchVersion;
        }

        VersionRecord record = VersionRecordCodec.Decode(value, withParts: false);
        FoundVersion found = new(value, record) { Encryption = keys.Find(register, record.Fields) };
        return !found.Record.IsDeleteMarker ? found : new ObjectResult<FoundVersion>(
            version is null ? ObjectError.NoSuchKey : ObjectError.VersionIsDeleteMarker, found);
    }

    private static async ValueTask<bool> TryHoldAsync(ObjectReader reader, RangeSelector? select, CancellationToken cancellationToken)
    {
        ReadRange? range = select is null ? null : await select(reader);
        return reader.Data is not { } bytes
            || await (range is { } some
                ? bytes.TryHoldAsync(some.Offset, some.Length, isReadNext: !some.IsScattered, cancellationToken)
                : bytes.TryHoldAsync(cancellationToken));
    }
}
